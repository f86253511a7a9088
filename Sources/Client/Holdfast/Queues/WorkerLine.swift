internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf
internal import Synchronization

/// For clusters without the queue service: the place of an idle worker in the lock `holdfast/queues/NAME`. Only the
/// holder watches the queue, so a new item wakes only one worker.
///
/// No guarantee depends on the lock. So a waiter may remove a holder that has failed, without waiting for the end of
/// its lease.
struct WorkerLine {
    private let queue: WorkQueue
    private let entry: AcquiredEntry

    /// The holder counts as failed if it keeps the lock for this long although items are free.
    private static let stall = Duration.milliseconds(500)

    /// Runs `body` as the first of the idle workers. Returns nil if this worker has lost its place, and runs `otherwise` if it cannot get one.
    ///
    /// - Parameter body: leaves the line with ``leave(with:)``.
    static func whenFirst(
        of queue: WorkQueue, _ session: Session, _ body: (WorkerLine) async throws -> QueueItem?,
        otherwise: () async throws -> Void
    ) async throws -> QueueItem? {
        let name = queue.lockName
        // A lease has one entry in a lock, and several tasks may work in one session.
        let mayEnter =
            !queue.hints.lacksLine.load(ordering: .relaxed) && (try? session.names.take("lock \(name)")) != nil
        defer { if mayEnter { session.names.release("lock \(name)") } }
        guard mayEnter, let line = try await enter(name, queue, session) else {
            try await otherwise()
            return nil
        }
        do {
            return try await line.waitForTurn() ? try await body(line) : nil
        } catch {
            await line.entry.leave(beginsDelay: false)
            throw error
        }
    }

    private static func enter(_ name: String, _ queue: WorkQueue, _ session: Session) async throws(HoldfastError)
        -> WorkerLine?
    {
        var request = AcquireRequest()
        (request.name, request.lease, request.label) = (name, session.lease.number, Acquisition.processLabel)
        do throws(HoldfastError) {
            return WorkerLine(queue: queue, entry: try await AcquiredEntry.enter(request, session.withoutPrefix))
        } catch {
            guard [.limit, .invalid, .permissionDenied].contains(error.kind) else { throw error }
            if error.kind != .limit { queue.hints.lacksLine.store(true, ordering: .relaxed) }
            return nil
        }
    }

    /// Returns false if another worker has removed this one, or the member does not let it wait.
    private func waitForTurn() async throws -> Bool {
        guard !entry.isHeld else { return true }
        do {
            try await queue.client.run({ try await entry.wait(within: nil) }, until: { await removeFailedHolders() })
                .get()
            return true
        } catch let error as HoldfastError {
            guard error.code == .staleToken || error.kind == .limit || error.kind == .permissionDenied else {
                throw error
            }
            guard error.code != .staleToken else { return false }
            await entry.leave(beginsDelay: false)
            try await queue.client.pause(for: Self.stall)
            return false
        }
    }

    /// Removes holders that have stalled, until the task is cancelled. However many workers wait, together they check
    /// about a hundred times a second.
    private func removeFailedHolders() async -> HoldfastError? {
        let patience = Duration.seconds(1) + .milliseconds(10) * entry.behind
        var (suspect, count) = (Int64?.none, 1)
        while (try? await queue.client.clock.sleep(for: suspect == nil ? patience : Self.stall)) != nil {
            let hasItems = (try? await queue.freeItems().content.isEmpty) == false
            // Read one more token than will be removed: it is the next suspect.
            let ahead = hasItems ? (try? await tokensAhead(atMost: count + 1)) ?? [] : []
            guard ahead.first != nil, ahead.first == suspect else {
                (suspect, count) = (suspect == nil ? ahead.first : nil, 1)
                continue
            }
            for token in ahead.prefix(count) {
                var release = entry.place
                release.token = token
                let _: PlaceResponse? = try? await entry.session.client.write(.locksRelease, release)
            }
            // Many workers may have failed together.
            (suspect, count) = (ahead.dropFirst(count).first, min(count * 2, 1_000))
        }
        return nil
    }

    private func tokensAhead(atMost count: Int) async throws(HoldfastError) -> [Int64] {
        let keys = [0, entry.place.token].map { AcquiredEntry.key(ofLock: entry.place.name, token: $0) }
        let entries = try await entry.session.client.list(.range(keys[0]..<keys[1]), limit: count, withValues: false)
        return entries.content.map { $0.key.bytes.suffix(8).reduce(0) { $0 << 8 | Int64($1) } }
    }

    /// Executes the transaction in the entry that releases the lock. Nil if another worker has removed this one.
    func leave(with transaction: TxnRequest) async throws(HoldfastError) -> (response: TxnResponse, fence: String?)? {
        // The release happens only if the outer transaction succeeds.
        var outer = TxnRequest()
        outer.success = [RequestOp(request: .txn(queue.client.addingPrefix(to: transaction)))]
        var release = entry.place
        release.transaction = outer.encoded()
        let (response, fence): (PlaceResponse, String?)
        do throws(HoldfastError) {
            (response, fence) = try await entry.session.client.changeWithFence(.locksRelease, release)
        } catch {
            guard error.code == .staleToken, error.outcome == .notApplied else { throw error }
            // The stale token may be that of an enclosing lock.
            await entry.leave(beginsDelay: false)
            return nil
        }
        guard case .txn(var result)? = try TxnResponse(attached: response.transaction).responses.first?.response
        else {
            throw HoldfastError(.failed, .unknown, "invalid response from the member")
        }
        result.header = response.header
        return (result, fence)
    }
}
