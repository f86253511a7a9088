internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The recipes that wait for other clients.
extension RecipeCallWorkload {
    private static let barrier = "recipes/barrier"
    private static let services = ["recipes/service-0", "recipes/service-1"]
    private static let registrationTime = Duration.milliseconds(3_500)

    // MARK: Barriers

    func changeBarrier(_ observed: ObservedClient) async throws {
        let (worker, start, key) = (observed.worker, observed.start(), Array(Self.barrier.utf8))
        let barrier = observed.client.barrier(observed.relative(Self.barrier))
        guard worker.happens(oneIn: 2) else {
            try await barrier.open()
            return observed.check(since: start) { _ in start.window.lacks(key) ? nil : "a barrier has not opened" }
        }
        let lease = drawLease(worker)
        try await barrier.close(lease: lease)
        observed.check(since: start) { history in
            let changes = history.changes(of: key, in: start.window.revisions)
            guard !changes.contains(where: { $0.previous?.lease == MVCC.LeaseID.none && $0.current.lease != .none })
            else {
                return "a barrier that was closed without a lease has got one"
            }
            return start.window.revisions.contains {
                [0, lease?.number ?? 0].contains(history.keys[key, at: $0]?.lease.rawValue)
            }
                ? nil : "a barrier is not closed with the lease \(lease, default: "none")"
        }
    }

    func waitAtBarrier(_ observed: ObservedClient) async throws {
        let key = Array(Self.barrier.utf8)
        try await observed.worker.cancel(after: .seconds(observed.worker.pick([1, 8]))) {
            let start = observed.start()
            // The waiter may miss an opening of the barrier that happens before its first read.
            async let _ = { () async -> Void in
                guard (try? await observed.client.clock.sleep(for: .milliseconds(400))) != nil else { return }
                let later = observed.start()
                await observed.watchOut(.goesOn, for: .seconds(2), since: start) { _ in
                    observed.isUndisturbed(since: start) && later.window.lacks(key)
                        ? "a wait at an open barrier goes on" : nil
                }
            }()
            try await observed.client.barrier(Key(observed.relative(Self.barrier))).waitUntilOpen()
            observed.check(since: start) { _ in start.window.lacks(key) ? nil : "a closed barrier lets a client pass" }
        }
    }

    /// One session goes to many double barriers, and to some of them again.
    func meet(in session: Session, since origin: ObservedClient.Start, _ observed: ObservedClient) async throws {
        let worker = observed.worker
        while observed.goesOn, !worker.happens(oneIn: 6) {
            let round = Int(observed.host.now / .seconds(3))
            // A barrier must not count the keys of another one whose name starts with its own.
            let name = "recipes/meeting-\(round)" + (worker.happens(oneIn: 5) ? "/places" : "")
            try await worker.cancel(after: worker.happens(oneIn: 3) ? worker.drawMoment() : .seconds(3)) {
                await self.pass(name, count: 2 + round % 2, in: session, since: origin, observed)
            }
            guard worker.happens(oneIn: 3) else { continue }
            try await observed.waitOut(.leftBehind, for: ObservedClient.cleaningTime, since: origin) {
                $0.current(Array("\(name)/places/\(session.lease)".utf8)).map { "a session has left \($0.text)" }
            }
            try await worker.pause(upTo: .seconds(3))
        }
    }

    private func pass(
        _ name: String, count: Int, in session: Session, since origin: ObservedClient.Start, _ observed: ObservedClient
    ) async {
        let (start, finished) = (observed.start(), Guarded(ObservedClient.Start?.none))
        let own = Array("\(name)/places/\(session.lease)".utf8)
        func places(at revision: Int64, _ history: CommittedHistory) -> [MVCC.KeyValue] {
            history.candidates(in: "\(name)/places", at: revision).filter { $0.lease != .none }
        }
        let result = await attempt {
            try await session.withDoubleBarrier(count: count, at: Key(observed.relative(name))) {
                observed.check(.linearizable, since: origin) { history in
                    let keys = history.keys.keysEver(in: .prefix(Array("\(name)/places/".utf8)))
                    let arrivals = keys.compactMap(history.keys.lastPut).map(\.created.number) + [history.keys.last]
                    let isNew =
                        history.current(Array("\(name)/start".utf8))?.created.number ?? .max > history.keys.first
                    guard history.current(own) != nil || !history.has(session.lease) else {
                        return "\(name) lacks a place"
                    }
                    let first = max(history.keys.first, (arrivals.min() ?? 0) - 600)
                    return isNew
                        && !history.states(of: name.utf8, in: first...history.keys.last).reversed()
                            .contains { places(at: $0, history).count >= count }
                        ? "\(name) has begun with fewer than \(count) participants" : nil
                }
                try await observed.worker.pause(upTo: .milliseconds(700))
                if observed.worker.happens(oneIn: 6) { throw HoldfastError.ofBody(count) }
                finished.change { $0 = observed.start() }
                return count
            }
        }
        observed.check(.linearizable, since: origin) { history in
            guard let failure = result.error else {
                let revisions = finished.value.map { history.states(of: name.utf8, in: $0.window.revisions) } ?? []
                return revisions.contains { places(at: $0, history).isEmpty }
                    ? nil : "\(name) has ended before all have finished"
            }
            let error = result.holdfastError
            if let error, error.kind == .lost || error.kind == .notFound {
                return session.remaining == .zero || !history.has(session.lease) ? nil : "\(name) ends with \(error)"
            }
            let hidesWork = finished.value != nil && error?.outcome == .notApplied
            return !hidesWork && (error?.isOfBody == true || observed.isExcused(failure, since: start))
                ? nil : "\(name) ends with \(failure)"
        }
    }

    // MARK: Registrations

    /// Deletes a key, or replaces it by one without a lease.
    func disturbRegistration(_ observed: ObservedClient) async throws {
        let (client, key) = (observed.worker.client, observed.worker.pick(Self.services))
        if observed.worker.happens(oneIn: 2) { try await client.delete(key) } else { try await client.put(key, "") }
    }

    /// The processes compete for two keys.
    func register(_ observed: ObservedClient) async throws {
        let (worker, name, number) = (observed.worker, observed.worker.pick(Self.services), lastNumber.next())
        let (key, value, start, fails) = (
            Array(name.utf8), "address-\(number)", observed.start(), worker.happens(oneIn: 3)
        )
        let time = worker.happens(oneIn: 3) ? worker.drawMoment() : .milliseconds(worker.draw(below: 9_000))
        try await worker.cancelSometimes(oneIn: 4) {
            let result = await attempt {
                try await observed.client.withRegistration(
                    of: observed.relative(name), as: value, timeToLive: Self.registrationTime
                ) {
                    // The client watches its key only after a pause, and without a watch reads it once a second.
                    async let _ = observed.watchOut(.goesOn, for: .milliseconds(2_500), since: start) { history in
                        let current = history.current(key)
                        return observed.isUndisturbed(since: start) && current?.lease.rawValue ?? 0 == 0
                            ? "\(name) is \(current.text) while \(value) runs" : nil
                    }
                    try? await observed.client.clock.sleep(for: time)
                    if fails { throw HoldfastError.ofBody(number) }
                    return number
                }
            }
            observed.check(since: start) { history in
                let isOfBody = fails ? result.holdfastError?.current == Int64(-number) : (try? result.get()) == number
                let isRejected = result.holdfastError.map { $0.isOfCluster && !$0.isPassing } == true
                guard isOfBody || isRejected && !observed.isUndisturbed(since: start) else {
                    return "the registration of \(value) ends with \(result)"
                }
                let puts = history.changes(of: key, in: start.window.revisions).filter {
                    $0.current.value == Array(value.utf8)
                }
                for put in puts {
                    guard put.previous?.lease.rawValue ?? 0 == 0,
                        history.timeToLive(of: put.current.lease, at: put.current.modified.number)
                            == Self.registrationTime
                    else { return "a registration has replaced \(put.previous.text) by \(put.current.text)" }
                }
                return history.current(key)?.value == Array(value.utf8) && observed.isUndisturbed(since: start)
                    ? "\(value) is registered after its call" : nil
            }
        }
    }
}
