internal import Coordination
internal import MVCC
internal import Raft

/// Checks L1 to L3 after a run: compares the log with the responses to holders and their times.
extension LeaseWorkload {
    func check(against reference: ReferenceState) {
        world.counters[.leasesExpired] += model.ends.count
        world.counters[.leasesRevoked] += model.revocations
        for mark in model.marks.all { world.marks.hit(mark) }
        if let finding = model.finding { return violate(finding.invariant, finding.text) }
        checkRenewals()
        for end in model.ends where world.violations.isEmpty && clocksKeepTheBound { checkEarlyExpiry(of: end) }
        for missed in model.missed where world.violations.isEmpty { checkRenewalOrder(missed, model.ends[missed.end]) }
    }

    /// L1: each acknowledged renewal is in the log.
    private func checkRenewals() {
        for (number, call) in calls.enumerated() {
            guard case .batch(let batched) = call.kind, !model.batches.contains(number) else { continue }
            for call in batched {
                guard case .done = calls[call].status else { continue }
                let client = calls[call].client ?? 0
                return violate(.l1, "client \(client + 1) was notified of a renewal that was never committed")
            }
        }
    }

    /// L1: no lease ends before its TTL has passed since the last acknowledged renewal was sent. This uses simulated time and allows for the drift
    /// of the run's clocks.
    private func checkEarlyExpiry(of end: LeaseModel.End) {
        let ttl = end.held.milliseconds * 1_000_000
        let fast = ttl * UInt64(world.options.driftMax) / 1_000_000
        let ended = world.consensus.commitMoments[Int(end.index)]
        for batch in end.held.batches {
            guard case .batch(let batched) = calls[batch].kind else { continue }
            for number in batched {
                let call = calls[number]
                guard let client = call.client, clients[client].id == end.lease, case .done = call.status else {
                    continue
                }
                guard ended + fast < call.sentAt + ttl else { continue }
                return violate(
                    .l1,
                    "lease \(end.lease.rawValue) ends by entry \(end.index), \((call.sentAt + ttl - ended) / 1_000_000) ms before \(end.held.milliseconds) ms have passed since an acknowledged renewal was sent"
                )
            }
        }
        checkGrant(of: end, ended, fast)
    }

    /// Maximum drift in parts per million at which two clocks diverge by at most a hundredth. With more drift, the cluster time of a new leader may
    /// be behind that of the previous one, and there are no guarantees.
    private static let driftMax = 5_000

    private var clocksKeepTheBound: Bool { world.options.driftMax <= Self.driftMax }

    private func checkGrant(of end: LeaseModel.End, _ ended: UInt64, _ fast: UInt64) {
        let ttl = end.held.milliseconds
        let granted = world.consensus.commitMoments[Int(end.held.grantedAt)]
        // The latest such request before the grant is the one that was acknowledged.
        let grant = calls.last { call in
            guard let client = call.client, clients[client].id == end.lease, case .done = call.status,
                case .grant(let milliseconds) = call.kind
            else { return false }
            return milliseconds == ttl && call.sentAt <= granted
        }
        guard let grant, ended + fast < grant.sentAt + ttl * 1_000_000 else { return }
        violate(
            .l1,
            "lease \(end.lease.rawValue) ends by entry \(end.index), before \(ttl) ms have passed since its grant was sent"
        )
    }

    /// L1: if a renewal reaches the leader before the lease is due, the leader does not expire the lease first, even if it stalled in between or had
    /// no room for the request.
    private func checkRenewalOrder(_ missed: LeaseModel.Missed, _ end: LeaseModel.End) {
        guard options.batchNanoseconds == 0, case .batch(let batched) = calls[missed.batch].kind else {
            return
        }
        for number in batched {
            let call = calls[number]
            guard let client = call.client, clients[client].id == end.lease, let arrival = call.arrival,
                arrival.isAtLeader, arrival.term == end.term, arrival.time < end.held.deadline
            else { continue }
            return violate(
                .l1,
                "entry \(end.index) ends lease \(end.lease.rawValue), although a renewal had come to m\(call.member + 1), which led, \((end.held.deadline - arrival.time) / 1_000_000) ms before it was due"
            )
        }
    }
}
