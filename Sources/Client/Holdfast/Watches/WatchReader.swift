internal import ClientCore
internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf
internal import Synchronization

/// Reads one watch.
final class WatchReader: Sendable {
    /// What a response means for the reader.
    private enum Reading {
        case batch(WatchEventBatch)
        /// The watch has moved to another connection.
        case resumed
        case failed(HoldfastError)
    }

    /// No further response is added to a joined batch once it has this many events or bytes.
    private static let joinedMax = (events: 10_000, bytes: 4 << 20)

    let stream: ResumingStream<WatchProgress>
    private let awaitsProgress = Atomic(false)
    private let hasUser: Bool
    /// See ``SpareWatches``.
    private let isSpare: Bool
    private let prefix: KeyPrefix?
    /// How often in a row the watch was rejected because of its auth token.
    private let staleTokens = Atomic(0)
    /// The reading that ended the last joined batch. It is returned next.
    private let pending = Mutex<Reading?>(nil)

    init(_ client: HoldfastClient, _ course: WatchProgress, fields: [(name: String, value: String)], isSpare: Bool) {
        self.isSpare = isSpare
        stream = ResumingStream(.watch, course, of: client, fields: fields)
        hasUser = client.configuration.user != nil
        prefix = client.prefix.isEmpty ? nil : KeyPrefix(client.prefix)
    }

    /// Starts the watch, and waits until a member has accepted it.
    func begin() async throws(HoldfastError) {
        try await stream.begin()
        do throws(HoldfastError) {
            while try await step() != .begun {}
        } catch {
            guard error.code == .compacted else { throw error }
            // Defer the error, because readers handle a gap in their loop and not at the start.
            return pending.withLock { $0 = .failed(error) }
        }
        // The reader of a spare watch reads the keys again whenever it resumes.
        guard !isSpare, stream.cursor.isOwn else { return }
        let isOrdered = try await stream.client.whenAvailable(stream.client.etcdOrdersProgress)
        stream.changeCourse { ($0.trustsRequestedProgress, $0.resumesEarlier) = (isOrdered, true) }
    }

    var trustsRequestedProgress: Bool { stream.course.trustsRequestedProgress }

    func next(joining: Bool = false) async throws(HoldfastError) -> WatchEventBatch {
        while true { if let batch = try await nextUnlessResumed(joining: joining) { return batch } }
    }

    /// Nil when the watch has moved to another connection.
    ///
    /// - Parameter joining: whether to add the responses that have arrived behind the first one. A member sends one for each revision while
    ///   the watch is current, so a reader that needs time for each batch could never catch up otherwise.
    func nextUnlessResumed(joining: Bool = false) async throws(HoldfastError) -> WatchEventBatch? {
        var reading = pending.withLock { $0.take() }
        while reading == nil { reading = await read() }
        switch reading {
        case .batch(let batch): return joining ? await addingArrived(to: batch) : batch
        case .failed(let error): throw error
        case .resumed, nil: return nil
        }
    }

    private func addingArrived(to first: WatchEventBatch) async -> WatchEventBatch {
        var (joined, bytes) = (first, first.bytes)
        while joined.events.count < Self.joinedMax.events, bytes < Self.joinedMax.bytes, stream.hasResponse {
            guard let reading = await read() else { continue }
            guard case .batch(let next) = reading else {
                pending.withLock { $0 = reading }
                break
            }
            joined.events += next.events
            (joined.revision, bytes) = (next.revision, bytes + next.bytes)
        }
        return joined
    }

    /// Waits for one response. Nil if it contains nothing new.
    private func read() async -> Reading? {
        do throws(HoldfastError) {
            switch try await step() {
            case .begun: return .resumed
            case .changes(var events, let revision):
                if let prefix {
                    for index in events.indices {
                        prefix.remove(from: &events[index].kv)
                        prefix.remove(from: &events[index].prevKV)
                    }
                }
                if events.isEmpty { awaitsProgress.store(false, ordering: .relaxed) }
                return .batch(WatchEventBatch(events: events.compactMap(WatchEvent.init), revision: Revision(revision)))
            // Return this only after a request: otherwise the batch would contain nothing new.
            case .unchanged(let revision) where awaitsProgress.exchange(false, ordering: .relaxed):
                return .batch(WatchEventBatch(events: [], revision: Revision(revision)))
            default: return nil
            }
        } catch {
            return .failed(error)
        }
    }

    /// Continues a watch that has ended with ``HoldfastError/Code/compacted``, after the revision of a new read.
    func resume(after revision: Revision) async throws(HoldfastError) {
        stream.cursor.clear()
        stream.changeCourse { $0.skip(through: revision.number) }
        try await stream.beginAgain()
    }

    func end() { stream.end() }

    func requestProgress() {
        awaitsProgress.store(true, ordering: .relaxed)
        stream.send(WatchRequest(request: .progress(WatchProgressRequest())))
    }

    /// The header of the last response.
    var header: ResponseHeader? { stream.course.header }

    /// Call this when a server without cursors has created the watch at a lower revision than was already delivered. A
    /// linearizable read shows whether the member lags or the cluster has lost data.
    private func checkLag() async throws(HoldfastError) {
        var course = stream.course
        guard case .create(let create)? = course.begin().request else { return }
        var request = RangeRequest(key: create.key.isEmpty ? [0] : create.key)
        request.countOnly = true
        let client = stream.client.withoutPrefix.reading(stream.cursor.copy())
        do throws(HoldfastError) {
            _ = try await client.whenAvailable { () throws(HoldfastError) in try await client.read(.kvRange, request) }
        } catch {
            throw error.isOfOtherHistory ? error.forReader(of: .watch) : error
        }
    }

    private func step() async throws(HoldfastError) -> WatchProgress.Step {
        let step = try await stream.next()
        switch step {
        case .nothing, .changes, .unchanged: return step
        case .begun:
            staleTokens.store(0, ordering: .relaxed)
            if stream.cursor.isOwn, header?.revision ?? 0 < stream.cursor.revision { try await checkLag() }
            // Request it again, because the first request may have been lost with the previous connection.
            if awaitsProgress.load(ordering: .relaxed) { requestProgress() }
            return step
        case .compacted(let revision):
            var error = HoldfastError(
                .compacted, .notApplied,
                "changes before revision \(revision) were compacted: read the keys again, and watch from the revision of that read"
            )
            error.restartAt = Revision(revision)
            throw error
        // A watch is rejected in a response and not with a status, so the engine sees no error.
        case .ended(let reason, let isPassing):
            var error = HoldfastError(cancelReason: reason)
            if hasUser, error.errorClass == .logIn, staleTokens.add(1, ordering: .relaxed).newValue <= Login.renewalsMax
            {
                try await stream.logInAgain()
                return .nothing
            }
            guard isPassing else {
                var course = stream.course
                if error.code == .permissionDenied {
                    error.denied = DeniedRequest(method: .watch, message: course.begin().encoded())
                }
                if error.isQuota, !isSpare { stream.client.runtime.spareWatches.close(after: error) }
                throw error
            }
            try await stream.beginAgain()
            return .nothing
        }
    }
}

extension WatchEventBatch {
    /// The size of the keys and the new values.
    fileprivate var bytes: Int {
        events.reduce(0) { sum, event in
            guard case .put(let new, _) = event else { return sum + event.key.bytes.count }
            return sum + new.key.bytes.count + new.value.bytes.count
        }
    }
}

extension HoldfastClient {
    /// Before 3.4.31 and 3.5.13 etcd responds to a progress request ahead of the events, or not at all (its issues 15220 and 17507).
    package func etcdOrdersProgress() async throws(HoldfastError) -> Bool {
        let status: StatusResponse? = try await unlessRejected { () throws(HoldfastError) in
            try await read(.status, StatusRequest())
        }
        // If the status is denied, assume a later release, because only those restrict that call.
        guard let version = status?.version.split(separator: ".").map({ Int($0) ?? 0 }) else { return true }
        return !version.lexicographicallyPrecedes(version.starts(with: [3, 4]) ? [3, 4, 31] : [3, 5, 13])
    }
}
