internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem
internal import Protobuf
internal import Synchronization

/// What earlier attempts to take an item have found out. No guarantee depends on it.
final class QueueHints: Sendable {
    /// Whether no further item was free when a member last handed one to this worker.
    let isDrained = Atomic(false)
    let hasReportedOtherKey = Atomic(false)
}

/// Takes items. The member finds them.
extension WorkQueue {
    /// Waits for an item, and takes it. Nil if the worker has to look again.
    ///
    /// Once the request to take has begun it continues after a cancellation, so that the worker knows whether it has
    /// used an attempt.
    ///
    /// - Parameter isWorker: whether the session takes items until it ends.
    func take(in session: Session, isWorker: Bool) async throws -> QueueItem? {
        try checkName()
        if hints.isDrained.load(ordering: .relaxed) {
            if isWorker { await register(session) }
            try await waitAtMember()
        }
        while true {
            do throws(HoldfastError) {
                return try await HoldfastClient.finishingRequests(!Task.isCancelled) { () throws(HoldfastError) in
                    try await takeAtMember(session)
                }
            } catch {
                // The cluster waits for the workers from before a restore or a takeover.
                guard error.code == .busy, error.outcome == .notApplied else { throw error }
                try await client.pause(for: .seconds(1))
            }
        }
    }

    /// Registers the worker as an entry of a shared lock, which `queue list` counts. The entry ends with the session,
    /// and nothing else depends on it.
    private func register(_ session: Session) async {
        guard (try? session.names.take("lock \(lockName)")) != nil else { return }
        var request = AcquireRequest()
        (request.name, request.lease) = (lockName, session.lease.number)
        (request.mode, request.label) = (.shared, Acquisition.processLabel)
        do throws(HoldfastError) { _ = try await client.write(.locksAcquire, request) } catch {
            if error.kind == .unavailable, error.outcome == .notApplied { session.names.release("lock \(lockName)") }
        }
    }

    private func waitAtMember() async throws {
        var (request, backoff) = (WaitForItemRequest(), Backoff())
        (request.queue, request.ownIDs) = (client.absolute(name).bytes, hasOwnIDs)
        request.reportOtherKey = !hints.hasReportedOtherKey.load(ordering: .relaxed)
        while true {
            do throws(HoldfastError) {
                let response = try await client.read(
                    .queuesWait, request, attemptFor: .seconds(5), within: .seconds(1 << 30))
                return report(leftAlone: response.otherKey)
            } catch {
                guard error.isOutage else { throw error }
                try await backoff.pause(after: error)
            }
        }
    }

    private static func newMark() -> [UInt8] {
        let text = "\(QueueLayout.digits(SystemRandom.seed())) \(Acquisition.processLabel)"
        return Array(text.utf8.prefix(QueueLayout.markBytes.upperBound))
    }

    private func takeAtMember(_ session: Session) async throws(HoldfastError) -> QueueItem? {
        var (request, release) = (TakeItemRequest(), FinishItemRequest())
        (request.queue, request.ownIDs) = (client.absolute(name).bytes, hasOwnIDs)
        (request.lease, request.mark) = (session.lease.number, Self.newMark())
        (release.queue, release.lease, release.mark) = (request.queue, request.lease, request.mark)
        let subject = QueueItem.subject(of: name, client)
        let undo: Session.Cleanup = { [release] () throws(HoldfastError) in
            try await session.writeInCleanup(.queuesFinish, release)
        }
        try await session.awaitCleanups(of: subject)
        let taken: TakeItemResponse
        do throws(HoldfastError) { taken = try await client.write(.queuesTake, request) } catch {
            await session.settle(subject, after: error, undo: undo)
            session.repeatIfUnsettled(subject, after: error, undo)
            throw error
        }
        hints.isDrained.store(!taken.more, ordering: .relaxed)
        report(leftAlone: taken.otherKey)
        guard taken.token > 0 else { return nil }
        guard let token = FencingToken(taken.fence) else {
            await session.cleanUp(subject, undo)
            throw HoldfastError(.failed, .notApplied, "invalid response from the member: it lacks a fencing token")
        }
        return QueueItem(taken, of: self, mark: Value(request.mark), token: token)
    }

    /// Logs the first key that workers leave alone.
    private func report(leftAlone key: [UInt8]) {
        guard !key.isEmpty, !hints.hasReportedOtherKey.exchange(true, ordering: .relaxed) else { return }
        let key = relativeKey(key)
        guard hasOwnIDs else {
            return client.configuration.log(
                .warning,
                "a key that was not put into the queue is left alone. If such keys are items, use --own-ids, or withOwnIDs() in Swift",
                ["queue": "\(name)", "key": ItemID.text(of: key.bytes)])
        }
        let id = key.bytes.dropFirst(items.bytes.count)
        client.configuration.log(
            .warning,
            "workers skip items whose escaped keys have more than \(QueueLayout.keyBytesMax) bytes: delete those keys",
            ["queue": "\(name)", "id_prefix": ItemID.text(of: Array(id.prefix(40)))])
    }
}
