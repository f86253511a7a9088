internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// A rolling upgrade during the faults. A member that gets an entry which its release does not know stops, and that fails the run.
extension Operator {
    func upgrade(within time: Duration) async throws {
        let (names, level) = (world.memberNames, world.options.levelBeforeUpgrade)
        // The first member goes back once.
        let steps = [(names[0], false), (names[0], true)] + names.dropLast().map { ($0, false) }
        async let faults: Void = world.injectFaults(for: time / 2)
        for (name, isPrevious) in steps {
            try await sleep(for: part(of: time / steps.count / 2))
            world.restart(name) { $0.olderLevel = isPrevious ? level : nil }
        }
        try await faults
        try await expectLevel(of: .before(level: level + 1), after: .upgradeFinish, "a member has the previous release")
        world.restart(names[names.count - 1]) { $0.olderLevel = nil }
        try await world.injectFaults(for: time / 4)
        try await expectLevel(of: .before(level: level + 1), after: .upgradeStatus, "the upgrade was not finished")
        try await expectLevel(of: .current, after: .upgradeFinish, "the upgrade was finished")
        try await world.injectFaults(for: time / 4)
    }

    private func expectLevel(
        of release: CommandSet, after method: Method<UpgradeRequest, UpgradeResponse>, _ situation: String
    ) async throws {
        let end = world.elapsed + .seconds(60)
        try await world.withRecoveredCluster { client in
            while true {
                _ = try? await client.ask(method, UpgradeRequest()) as UpgradeResponse
                let level = (try? await client.ask(.upgradeStatus, UpgradeRequest()) as UpgradeResponse)?.featureLevel
                if level == UInt64(release.level) { return }
                if level ?? 0 > release.level || world.elapsed > end {
                    let invariant: Invariant = release == .current ? .e2 : .e1
                    return world.violate(invariant, "the feature level is \(level ?? 0), although \(situation)")
                }
                try await sleep(for: .milliseconds(500))
            }
        }
    }
}

extension RunOptions {
    /// That of the second 0.1.0, or of a later release.
    var levelBeforeUpgrade: UInt32 {
        var random = stream(named: "release")
        return random.pick(Array(4..<Command.featureLevel))
    }
}
