internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// A worker makes many attempts in one session. Its closure returns, throws, completes the item itself, loses it, or is cancelled.
extension QueueCallWorkload {
    private typealias Attempt = QueueHistory.Attempt

    func consume(_ program: Program) async throws {
        let worker = program.worker
        try await worker.keepCalling {
            guard !worker.happens(oneIn: 3) else {
                return try await worker.runShift(upTo: .seconds(6)) { try await self.workUntilCancelled(program) }
            }
            try await program.scope.client.withSession(timeToLive: worker.pick([.seconds(3), .seconds(7)])) { session in
                var turns = 0
                while turns < 10 || self.host.isStopping {
                    turns += 1
                    try Task.checkCancellation()
                    if worker.happens(oneIn: 3) { try await worker.pause(upTo: .seconds(2)) }
                    do {
                        try await self.workOnce(in: session, program)
                    } catch let error as HoldfastError {
                        self.host.logFailure(error)
                        if error.code != .cancelled { try await worker.pause(upTo: .milliseconds(500)) }
                    }
                }
            }
        }
    }

    private func workOnce(in session: Session, _ program: Program) async throws {
        let (worker, window, delay) = (program.worker, program.worker.beginWindow(), drawDelay(program.worker))
        var (attempt, wasCancelled) = (Attempt?.none, false)
        let result: Result<Bool, any Error>
        do {
            result = .success(
                try await worker.runCancellable { cancelSoon in
                    if !host.isStopping, worker.happens(oneIn: 4) { cancelSoon() }
                    defer { wasCancelled = Task.isCancelled }
                    return try await program.queue.workOnce(
                        in: session, .init(attempts: model.attemptsMax, delay: delay)
                    ) {
                        attempt = begin($0, delay: delay, program)
                        check($0, isTakenIn: session, window, worker)
                        try await process(attempt, cancelSoon, program)
                    }
                })
        } catch {
            result = .failure(error)
        }
        model.advance(worker.client)
        if let attempt {
            worker.expect(
                .itemsOnce, in: window,
                "attempt \(attempt.item.attempt) of \(attempt.item.id) returns \(result), after \(attempt.end as Any) and \(attempt.ending as Any)"
            ) { _ in isTrue(result, of: attempt, wasCancelled: wasCancelled, window) }
        }
        if case .failure(let error) = result, !(error is PlannedFailure) { throw error }
    }

    private func isTrue(_ result: Result<Bool, any Error>, of attempt: Attempt, wasCancelled: Bool, _ window: Window)
        -> Bool
    {
        let isReleased = if case .released = attempt.ending?.kind { !attempt.isReplaced } else { false }
        // With `workOnce`, a released item must count this attempt.
        if isReleased, attempt.ending?.kind != .released(attempts: Int64(attempt.item.attempt)) { return false }
        switch result {
        case .success(true): return attempt.isCompleted
        case .success(false):
            guard isReleased, !attempt.isEvicted else {
                return attempt.ending != nil && (attempt.ending?.kind != .completed || attempt.isUndecided)
            }
            // The lease for the retry delay may have ended before the write that uses it.
            let isDue =
                attempt.delay == .zero || window.applied.contains { $0.outcome.result == .failure(.leaseNotFound) }
            return attempt.end?.error != nil && attempt.item.attempt < model.attemptsMax && isDue
        case .failure(let error):
            // An error of the closure is thrown only after a cancellation.
            guard let error = error as? HoldfastError else { return wasCancelled }
            let isLost = error.code == .staleToken && error.outcome == .notApplied && !attempt.isUndecided
            return !isLost || (attempt.ending != nil && attempt.ending?.kind != .completed)
        }
    }

    /// The attempt that a cancellation interrupts does not count, unless the client warns that it could not take it back.
    private func workUntilCancelled(_ program: Program) async throws {
        let (worker, delay, last) = (program.worker, drawDelay(program.worker), Guarded<(Attempt, Window)?>(nil))
        do {
            try await worker.runCancellable { cancelSoon in
                try await program.queue.work(.init(attempts: model.attemptsMax, delay: delay), timeToLive: .seconds(5))
                {
                    let attempt = self.begin($0, delay: delay, program)
                    last.change { $0 = attempt.map { ($0, worker.beginWindow()) } }
                    try await self.process(attempt, cancelSoon, program)
                }
            }
        } catch let error as HoldfastError where error.kind != .cancelled && error.kind != .lost && !error.isPassing {
            if !Task.isCancelled { host.violate(.goesOn, "a worker of \(worker.name) ends: \(error)") }
        } catch {}
        model.advance(worker.client)
        guard let (attempt, window) = last.value, attempt.end?.error is CancellationError,
            attempt.holding?.isLost == false, !attempt.isReplaced, !attempt.isEvicted,
            !program.warnings.value.contains(where: { $0["item"] == attempt.item.id && $0["error"] != nil }),
            let ending = attempt.ending?.kind, ending != .expired
        else { return }
        worker.expect(.ownAttempts, in: window, "the stopped attempt \(attempt.item.attempt) has \(ending)") { _ in
            ending == .released(attempts: Int64(attempt.item.attempt - 1))
        }
    }

    private func drawDelay(_ worker: Worker) -> Duration? {
        worker.pick([nil, .zero, .zero, .seconds(1), .seconds(3)])
    }

    /// Records the start of an attempt. Nil if the item is from before a restore or takeover.
    private func begin(_ item: QueueItem, delay: Duration?, _ program: Program) -> Attempt? {
        guard let keys = program.worker.beginWindow().history?.keys, item.token.number > keys.first,
            let mark = keys[QueueHistory.taken + item.id.utf8, at: item.token.number],
            mark.modified.number == item.token.number
        else { return nil }
        let attempt = Attempt(item, delay: delay ?? .seconds(1 << max(0, min(item.attempt - 1, 4))))
        if model.attempts.updateValue(attempt, forKey: mark.value) != nil {
            host.violate(.itemsOnce, "two closures have the mark \(mark.text)")
        }
        model.advance(program.worker.client)
        // Another process may have checked the deletion of the mark before this attempt was recorded.
        if attempt.ending == nil, keys[mark.key, at: keys.last] != mark { return nil }
        return attempt
    }

    /// The item must be one that this session has taken, and no older one may have been free during the whole call.
    private func check(_ item: QueueItem, isTakenIn session: Session, _ window: Window, _ worker: Worker) {
        let (id, token) = (Array(item.id.utf8), item.token.number)
        worker.expect(.itemsOnce, in: window, "attempt \(item.attempt) gets \(item.id)=\(item.value) at \(token)") {
            history in
            let (keys, first) = (history.keys, window.revisions.lowerBound)
            guard token > first, let mark = keys[QueueHistory.taken + id, at: token], mark.modified.number == token,
                mark.lease.rawValue == session.lease.number, let stored = keys[QueueHistory.items + id, at: token],
                let count = keys[QueueHistory.attempts + id, at: token]
            else { return false }
            let hasPassedOne = keys.list(.init(key: QueueHistory.items, end: stored.key), at: token).contains { older in
                let id = older.key.dropFirst(QueueHistory.items.count)
                return older.modified.number <= first && keys[QueueHistory.failed + id, at: first] == nil
                    && (first...token).allSatisfy { keys[QueueHistory.taken + id, at: $0] == nil }
            }
            // The item is read after it was taken.
            let isLost = keys[mark.key, at: keys.last] != mark
            return !hasPassedOne && (token...keys.last).contains { keys[stored.key, at: $0]?.value == item.value.bytes }
                && (isLost
                    || (count.version == item.attempt && (item.attempt == 1 || count.created >= stored.modified)))
        }
    }

    private func process(_ attempt: Attempt?, _ cancelSoon: () -> Void, _ program: Program) async throws {
        guard let attempt else { throw PlannedFailure() }
        var failure: (any Error)?
        do {
            if !host.isStopping { try await act(in: attempt, cancelSoon, program) }
            attempt.mayComplete = true
        } catch {
            failure = error
        }
        attempt.end = (program.worker.beginWindow().revisions.upperBound, failure)
        if let failure { throw failure }
    }

    private func act(in attempt: Attempt, _ cancelSoon: () -> Void, _ program: Program) async throws {
        let worker = program.worker
        if worker.happens(oneIn: 4) { cancelSoon() }
        if worker.happens(oneIn: 2) {
            try await worker.pause(upTo: worker.pick([.milliseconds(10), .milliseconds(400)]))
        }
        if worker.happens(oneIn: 8) { try await evict(attempt, program) }
        if worker.happens(oneIn: 4) { try await write(in: attempt, program) }
        if worker.happens(oneIn: 3) { try await complete(attempt, program) }
        if worker.happens(oneIn: 3) { throw PlannedFailure(description: "failure of \(attempt.item.token.number)") }
    }

    /// Deletes the item's mark, as an operator may. Then either returns before the client can notice, or waits to be
    /// cancelled.
    private func evict(_ attempt: Attempt, _ program: Program) async throws {
        attempt.isEvicted = true
        try await program.scope.client.delete(.key(program.key("q.taken/\(attempt.item.id)")))
        guard program.worker.happens(oneIn: 3) else { return }
        evicted.change { $0 += 1 }
        defer { evicted.change { $0 -= 1 } }
        try await program.worker.client.clock.sleep(for: .seconds(1_000))
    }

    /// A write succeeds only while the attempt has its item.
    private func write(in attempt: Attempt, _ program: Program) async throws {
        let (worker, window, item) = (program.worker, program.worker.beginWindow(), attempt.item)
        let id = worker.happens(oneIn: 2) ? RequestID("work-\(item.id)-\(item.token.number)") : nil
        let revision = try await program.scope.client.put(program.key("effect"), Value(item.id), id: id).number
        worker.expect(.fencing, in: window, "attempt \(item.token) writes at revision \(revision)") {
            $0.keys[QueueHistory.taken + item.id.utf8, at: revision]?.modified.number == item.token.number
                && $0.keys[Array("work/effect".utf8), at: revision]?.modified.number == revision
        }
    }

    /// The operations take effect in the revision that completes the item, and a second completion is rejected.
    private func complete(_ attempt: Attempt, _ program: Program) async throws {
        let (worker, window, value) = (program.worker, program.worker.beginWindow(), "\(attempt.item.token.number)")
        var results: [HoldfastError?] = []
        attempt.mayComplete = true
        for _ in 0..<worker.pick([1, 1, 2]) {
            do throws(HoldfastError) {
                try await attempt.item.complete { $0.put(program.key("done"), Value(value)) }
                results.append(nil)
            } catch {
                if error.outcome == .unknown { attempt.isUndecided = true }
                results.append(error)
            }
        }
        model.advance(worker.client)
        worker.expect(.itemsOnce, in: window, "completing \(attempt.item.token) returns \(results)") { history in
            let written = window.revisions.dropFirst().filter { revision in
                history.keys.changes(at: revision).contains {
                    $0.current.key.string == "work/done" && $0.current.value.string == value
                }
            }
            let successes = results.count { $0 == nil }
            return written == (attempt.isCompleted ? [attempt.ending?.revision ?? 0] : [])
                && (successes == written.count || (successes == 0 && attempt.isUndecided))
        }
        if !results.contains(where: { $0 == nil }), let error = results[0] { throw error }
    }
}
