internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Long-lived programs that take locks and campaign in elections, each in one session for as long as that session
/// lasts. An operator removes entries and leases.
final class HoldWorkload: ModelWorkload {
    /// The resource of each token whose entry or lease the workload has tried to remove.
    let evictions = Guarded<[Int64: String]>([:])
    private let running = Guarded(0)

    init(_ host: WorkloadHost) {}

    func work(_ worker: Worker) async throws {
        running.change { $0 += 1 }
        defer { running.change { $0 -= 1 } }
        try await ObservedClient.run(worker, prefix: HoldRequest.prefix) { observed in
            let states = ConnectionStateChecker(observed)
            async let _ = states.follow()
            async let _ = observeLeaders(observed)
            try await together([
                {
                    try await observed.repeatStep(every: .milliseconds(200)) {
                        try await self.useSession(observed, states)
                    }
                },
                { try await observed.repeatStep(every: .seconds(3)) { try await self.operate(observed) } },
            ])
        }
    }

    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        running.value == 0 ? nil : (.goesOn, "a call for a lock or a leadership has not returned")
    }

    /// Some programs run in a task beside the session's body, so that only their own calls stop them when the session ends.
    private func useSession(_ observed: ObservedClient, _ states: ConnectionStateChecker) async throws {
        guard observed.worker.happens(oneIn: 3) else {
            return try await observed.withCheckedSession(states) {
                try await HoldProgram(self, observed, $0, isBeside: false, since: $1).run()
            }
        }
        let (programs, begin) = AsyncStream.makeStream(of: HoldProgram.self)
        try await together([
            {
                defer { begin.finish() }
                try await observed.withCheckedSession(states) {
                    begin.yield(HoldProgram(self, observed, $0, isBeside: true, since: $1))
                    try await observed.worker.pause(upTo: .seconds(12))
                }
            },
            { for await program in programs { try await program.run() } },
        ])
    }

    /// Deletes an entry, whether it holds or waits.
    func evict(_ entry: MVCC.KeyValue, from name: String, _ worker: Worker) async throws {
        evictions.change { $0[entry.created.number] = name }
        guard let (queue, token) = FencedLockQueue.place(ofKey: entry.key) else {
            let (key, created) = (Key(entry.key), Holdfast.Revision(entry.created.number))
            _ = try await worker.client.transaction {
                $0.when(.comparison(.init(key, .equal, .created(created))))
                $0.then { $0.delete(.key(key)) }
            }
            return
        }
        var request = PlaceRequest()
        (request.name, request.token) = (String(decoding: queue.name, as: UTF8.self), token)
        _ = try await worker.client.change(.locksRelease, request)
    }

    private func operate(_ observed: ObservedClient) async throws {
        let (worker, start) = (observed.worker, observed.start())
        switch worker.draw(below: 8) {
        case 0..<3:
            let name = worker.pick(HoldRequest.locks + [HoldRequest.semaphore])
            let status = try await observed.client.lockStatus(observed.relative(name))
            check(status, of: name, observed, since: start)
        case 3..<6:
            let name = worker.pick(HoldRequest.elections)
            let leader = try await observed.client.leader(of: observed.relative(name))
            observed.check(since: start) { history in
                history.hasLeader(leader, of: name, in: start.window.moments)
                    ? nil : "the leader of \(name) is \(leader, default: "nobody")"
            }
        default:
            let entries = HoldRequest.resources.flatMap { name in
                (start.window.history.map { HoldRequest.entries(of: name, in: $0) } ?? []).map { (name, $0) }
            }.filter { name, entry in !HoldRequest.elections.contains(name) || !KeyVersions.isOfRegistry(entry.key) }
            guard !entries.isEmpty else { return }
            let (name, entry) = worker.pick(entries)
            guard worker.happens(oneIn: 3) else { return try await evict(entry, from: name, worker) }
            evictions.change { $0[entry.created.number] = name }
            try await worker.client.revoke(Holdfast.LeaseID(entry.lease.rawValue))
        }
    }

    /// Checks a lock's status. A member may respond from an earlier state, so the queue may be an old one.
    private func check(
        _ status: LockStatus, of name: String, _ observed: ObservedClient, since start: ObservedClient.Start
    ) {
        observed.check(since: start) { history in
            let (all, listed) = (status.holders + status.waiters, (status.holders + status.waiters).map(\.token))
            guard listed.allSatisfy({ $0 > history.keys.first }) else { return nil }
            let areAsAsked = all.allSatisfy { shown in
                history.acquisition(of: shown.token, in: name).map {
                    $0.lease.rawValue == shown.lease.number
                        && $0.label == Array(shown.label.utf8)
                } == true
            }
            let earliest = listed.last ?? max(history.keys.first, start.window.revisions.lowerBound - 200)
            let states = history.states(of: FencedLockQueue.places + Array(name.utf8), in: earliest...history.keys.last)
            let isQueue =
                listed.isEmpty && !observed.isUndisturbed(since: start)
                || states.reversed().contains {
                    history.entries(ofLock: name, at: $0).map(\.created.number) == listed
                }
            return areAsAsked && isQueue && status.holders.allSatisfy { history.hasReachedFront($0.token) }
                ? nil : "the status of \(name) is \(status)"
        }
    }

    /// Checks that each observed winner was the winner at some revision since the previous one, and that the last is
    /// the current winner.
    private func observeLeaders(_ observed: ObservedClient) async {
        let name = observed.worker.pick(HoldRequest.elections)
        while (try? await observed.worker.pause(upTo: .seconds(4))) != nil {
            let (start, last) = (observed.start(), Guarded(Leader??.none))
            async let _ = observed.watchOut(.goesOn, for: ObservedClient.noticingTime, since: start) { history in
                last.value.map { history.hasLeader($0, of: name, in: history.now..<history.now + 1) } == true
                    ? nil : "an observer of \(name) stays at \(last.value, default: "its start")"
            }
            let result = await attempt {
                try await observed.client.withLeaders(of: observed.relative(name)) { leaders in
                    var asked = start
                    for try await leader in leaders {
                        observed.check(since: asked) { history in
                            last.value != .some(leader)
                                && history.hasLeader(leader, of: name, in: asked.window.moments)
                                ? nil : "an observer of \(name) gets \(leader, default: "nobody")"
                        }
                        last.change { $0 = .some(leader) }
                        asked = observed.start()
                    }
                }
            }
            if let error = result.error { observed.host.logFailure(error) }
        }
    }
}
