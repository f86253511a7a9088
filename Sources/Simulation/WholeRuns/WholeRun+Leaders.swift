internal import Holdfast
internal import Simulation
internal import WholeSimulation

/// V12, in runs whose faults are far apart.
extension WholeRun {
    /// A phase may have an election, a transfer if a member with priority 0 wins it, and a return to the preferred
    /// leader.
    private static let leadersPerPhaseMax = 3
    /// A preferred leader that has failed twice waits for 60 election timeouts, and twice as long after a failed
    /// transfer.
    private static let returnTimeouts = 130

    func checkLeaders() async throws {
        let priorities = world.memberNames.indices.map(world.features.priority)
        let favourites = zip(world.memberNames, priorities).filter { $1 == priorities.max() }.map(\.0)
        var leader = ""
        for phase in world.phases {
            let isForPriority = !favourites.contains(leader) && phase.leaders.allSatisfy(favourites.contains)
            let allowed = phase.fault?.slowsAllDisks == true ? (isForPriority ? 1 : 0) : Self.leadersPerPhaseMax
            guard phase.leaders.count <= allowed else {
                return world.violate(.v12, "\(phase.leaders) became leaders in the phase from \(phase.began)")
            }
            leader = phase.leaders.last ?? leader
        }
        let end = now + .nanoseconds(world.options.electionNanoseconds) * Self.returnTimeouts
        while let leader = world.phases.flatMap(\.leaders).last, !favourites.contains(leader) {
            guard now < end else { return world.violate(.v12, "\(leader) leads, and not one of \(favourites)") }
            try await HoldfastClock().sleep(for: .seconds(1))
        }
    }
}
