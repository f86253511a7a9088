internal import Determinism
internal import Replica

/// Scenarios in which a leader that reads by its lease is replaced. It has to stop such reads in time.
package enum LeaderLeaseScenario: UInt8, CaseIterable, Hashable {
    /// Messages to the leader take most of an election timeout. Later its own messages are lost.
    case lateAnswers
    /// The leader transfers leadership, and messages from the new leader reach it late.
    case handOver
    /// The leader's machine is suspended, and resumes without messages from other members.
    case sleep
    /// One follower is cut off from the leader for long. Then the other followers restart, and the leader is cut off from them too.
    case restart
    /// The leader is cut off, and a follower receives a TimeoutNow request that this leader sent in an earlier term.
    case oldRequest
}

extension LeaderLeaseScenario {
    /// Several of these faults, if the run's leaders read by leases.
    static func plan(for options: RunOptions) -> [PlannedFault] {
        guard options.replica.pledgesVote else { return [] }
        var random = SplitMix64.stream(.leaseScenarios, of: options.seed)
        func fault(among scenarios: [LeaderLeaseScenario]) -> PlannedFault {
            let begins =
                beginning + options.faultNanoseconds / 20 + random.draw(below: options.faultNanoseconds * 8 / 10)
            let length = options.electionNanoseconds * random.within(4...8)
            return PlannedFault(
                kind: .leaseScenario(random.pick(scenarios)), begins: begins, ends: begins + length, seed: random.next()
            )
        }
        let common = allCases.filter { $0 != .oldRequest }
        let faults = (0..<random.within(2...5)).map { _ in fault(among: common) }
        return random.draw(below: 2) == 0 ? faults : faults + (0..<2).map { _ in fault(among: [.oldRequest]) }
    }

    /// Late enough for the first leader to be elected.
    private static let beginning: UInt64 = 2_000_000_000
}
