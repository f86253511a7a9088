internal import Simulation
internal import WholeSimulation
internal import Workloads

/// How the clients of a minority run reach the members, and how soon they must have another leader.
extension WholeRun {
    static func addSharedEndpoint(to world: WholeWorld) -> SharedEndpoint? {
        guard world.options.profile == .minority else { return nil }
        let ways: [RunFeature] = [.oneName, .changingName, .balancer]
        switch world.options.focus.named(RunFeature.self).first(where: ways.contains)
            ?? ways.first(where: world.options.has)
        {
        case .oneName: return SharedEndpoint(world.addNameOfMembers(isChanging: false), listsMembers: true)
        case .changingName: return SharedEndpoint(world.addNameOfMembers(isChanging: true), listsMembers: false)
        case .balancer: return SharedEndpoint(world.addBalancer(), listsMembers: false)
        default: return nil
        }
    }

    package var leaderSilentSince: Duration? {
        guard world.options.profile == .minority,
            !world.features.flags.contains("--leader-lease-reads"),
            let phase = world.phases.last, phase.fault?.silencesLeader == true
        else { return nil }
        // Other faults can make members suspect a healthy leader, after which they wait longer.
        return world.phases.allSatisfy { $0.fault?.silencesLeader ?? true } ? phase.began : nil
    }
}

extension FaultKind {
    fileprivate var silencesLeader: Bool { [.pause(.leader), .losePower(.leader), .cut(.leader)].contains(self) }
}
