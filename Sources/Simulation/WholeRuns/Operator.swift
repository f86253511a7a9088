internal import Holdfast
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// Lets the faults happen, and meanwhile recovers, moves or upgrades the cluster with the code of the commands.
struct Operator: Sendable {
    let run: WholeRun
    let workloads: WorkloadMix

    var world: WholeWorld { run.world }

    var commands: CommandRunner { CommandRunner(run: run) }

    func play(_ plan: OperatorPlan, for time: Duration) async throws {
        let scenarios = OperatorScenario.draw(for: world.options)
        try await withThrowingTaskGroup(of: Void.self) { group in
            for scenario in scenarios { group.addTask { try await scenario.play(in: run) } }
            group.addTask { try await follow(plan, for: time) }
            for try await _ in group {}
        }
    }

    private func follow(_ plan: OperatorPlan, for time: Duration) async throws {
        switch plan {
        case .nothing: try await world.injectFaults(for: time)
        case .makeMirror: try await makeMirror(within: time)
        case .backup: try await restoreBackups(within: time)
        case .archive: try await restoreMoment(within: time)
        case .mirror: try await takeOver(after: time, rebuildsFirstSite: false)
        case .mirrorOfRebuiltSite: try await takeOver(after: time, rebuildsFirstSite: true)
        case .migration: try await migrate(within: time)
        case .upgrade: try await upgrade(within: time)
        case .relay: try await relayTransfers(within: time)
        case .setBack: try await setBackSecondSite(within: time)
        case .fullStore:
            try await world.injectFaults(for: time * 3 / 4)
            for name in world.memberNames { world.restart(name) { $0.quotaBytes = nil } }
            try await world.injectFaults(for: time / 4)
        }
    }

    /// A random part of a time.
    func part(of time: Duration) -> Duration { time * run.choose(below: 1_000) / 1_000 }

    func sleep(for time: Duration) async throws { try await HoldfastClock().sleep(for: time) }

    /// Stops the members. When this returns, all requests that clients have sent, and their sessions, have ended.
    func loseCluster() async throws {
        try await run.stopClientsAtPoints()
        run.setRecovering(true)
        world.recoveries += 1
        world.stopCluster()
        try await sleep(for: try world.configuration().requestTimeout + .seconds(2))
    }

    /// D1: the recovered state must equal at least one of its possible sources.
    func expectOne(of sources: [CommittedHistory?], _ subject: String, _ difference: (CommittedHistory) -> String?) {
        let differences = sources.compactMap { $0 }.map(difference)
        guard !differences.isEmpty, !differences.contains(nil) else { return }
        run.violate(.oneState, "\(subject) \(differences.compactMap { $0 }.joined(separator: "; or "))")
    }

    /// Reads the cluster that serves now, and lets the clients go on with it.
    ///
    /// - Parameter sources: the cluster must begin with the whole state of one of them, at the revision of the copy.
    func goOn(with named: RecoveredCopy, from sources: [CommittedHistory?], isTakeover: Bool = false) async throws {
        var copy = named
        let all = try await world.withRecoveredCluster { try await $0.list(.all, withValues: false) }
        if let successor = world.history(at: try world.configuration().endpoints) {
            expectOne(of: sources, "the cluster from revision \(copy.revision)") {
                $0.difference(ofSuccessor: successor, from: copy.revision.number, isTakeover: isTakeover)
            }
        }
        copy.keys = Dictionary(uniqueKeysWithValues: all.content.map { ($0.key, $0.modified) })
        world.log("goes on at revision \(all.revision) with the data of revision \(copy.revision)")
        workloads.check(copy)
        workloads.goOn(with: copy)
        run.setRecovering(false)
    }
}
