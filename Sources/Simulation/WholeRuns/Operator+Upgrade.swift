internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// A rolling upgrade during the faults. A member that gets an entry which its release does not know stops, and that fails the run.
///
/// This release has the same feature level as the one before it. So the run upgrades to `CommandSet.next`.
extension Operator {
    /// The previous release may have left the cluster below the minimum feature level. One member of this release must
    /// raise the level, whichever member is the leader.
    func riseToFloor() async throws {
        let level = world.options.levelBeforeUpgrade
        guard level < CommandSet.floor else { return }
        try await waitForLevel(level, "all members have the previous release")
        // This write must wait for the level. E3 fails if it is applied too early.
        async let write = world.withClient { try await $0.grantLease(timeToLive: .seconds(10)) }
        try await sleep(for: .milliseconds(500))
        world.restart(world.memberNames[0]) { $0.commandSet = .next }
        try await waitForLevel(CommandSet.floor, "a member has this release")
        _ = try? await write
    }

    private func waitForLevel(_ wanted: UInt32, _ situation: String) async throws {
        let end = world.elapsed + .seconds(60)
        while case let level = committedLevel, level != wanted {
            if level > wanted || world.elapsed > end {
                return world.violate(.e2, "the feature level is \(level), although \(situation)")
            }
            try await sleep(for: .milliseconds(100))
        }
    }

    func upgrade(within time: Duration) async throws {
        let (names, level) = (world.memberNames, world.options.levelBeforeUpgrade)
        // `riseToFloor` has already upgraded the first member.
        if names.count > 1, level < CommandSet.floor { try await checkCommands(finishes: false, advice: nil) }
        // The first member is downgraded once.
        let steps = [(names[0], false), (names[0], true)] + names.dropLast().map { ($0, false) }
        async let faults: Void = world.injectFaults(for: time / 2)
        for (name, isPrevious) in steps {
            try await sleep(for: part(of: time / steps.count / 2))
            world.restart(name) { $0.commandSet = isPrevious ? world.options.previousRelease : .next }
        }
        try await faults
        try await expectLevel(CommandSet.floor, after: .upgradeFinish, "a member has the previous release")
        if names.count > 1 { try await checkCommands(finishes: false, advice: "left to upgrade: ") }
        world.restart(names[names.count - 1]) { $0.commandSet = .next }
        try await world.injectFaults(for: time / 4)
        try await expectLevel(CommandSet.floor, after: .upgradeStatus, "the upgrade was not finished")
        try await waitForStatus(with: "all members are upgraded")
        try await checkCommands(finishes: true, advice: "no upgrade is in progress")
        try await expectLevel(CommandSet.next.level, after: .upgradeStatus, "the upgrade was finished")
        try await world.injectFaults(for: time / 4)
    }

    private var committedLevel: UInt32 { world.history?.moments.last?.featureLevel ?? 0 }

    /// `upgrade finish` succeeds if, and only if, it has raised the level.
    ///
    /// - Parameter advice: what `upgrade status` must print afterwards.
    private func checkCommands(finishes: Bool, advice: String?) async throws {
        let end = world.elapsed + .seconds(60)
        while true {
            let result = try await commands.execute("upgrade finish", world.configuration().flags())
            let isRaised = committedLevel == CommandSet.next.level
            commands.require(finishes || !isRaised, "a member has the previous release", result)
            commands.require(isRaised || result.code == 1, "the feature level is \(committedLevel)", result)
            guard finishes, result.code != 0 else { break }
            guard world.elapsed < end else { return world.violate(.e2, "`upgrade finish` fails: \(result.errors)") }
            try await sleep(for: .milliseconds(500))
        }
        if let advice { try await waitForStatus(with: advice) }
    }

    /// The leader learns a member's release only when that member reaches it.
    private func waitForStatus(with advice: String) async throws {
        try await commands.waitUntilNil {
            let result = try await commands.execute("upgrade status", world.configuration().flags())
            let line = "feature level \(committedLevel): \(advice)"
            return result.output.hasPrefix(line)
                ? nil : "`upgrade status` lacks `\(line)`: \(result.output)\(result.errors)"
        }
    }

    private func expectLevel(
        _ wanted: UInt32, after method: Method<UpgradeRequest, UpgradeResponse>, _ situation: String
    ) async throws {
        let end = world.elapsed + .seconds(60)
        try await world.withRecoveredCluster { client in
            while true {
                _ = try? await client.ask(method, UpgradeRequest()) as UpgradeResponse
                let level = (try? await client.ask(.upgradeStatus, UpgradeRequest()) as UpgradeResponse)?.featureLevel
                if level == UInt64(wanted) { return }
                if level ?? 0 > wanted || world.elapsed > end {
                    let invariant: Invariant = wanted == CommandSet.next.level ? .e2 : .e1
                    return world.violate(invariant, "the feature level is \(level ?? 0), although \(situation)")
                }
                try await sleep(for: .milliseconds(500))
            }
        }
    }
}

extension RunOptions {
    /// The level of a cluster that runs the previous release. An earlier upgrade may not have been finished.
    var levelBeforeUpgrade: UInt32 {
        var random = stream(named: "release")
        return random.pick([CommandSet.floor - 1, CommandSet.floor])
    }

    var previousRelease: CommandSet { .earlier(level: CommandSet.floor, clusterLevel: levelBeforeUpgrade) }
}
