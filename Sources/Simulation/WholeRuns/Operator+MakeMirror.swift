internal import Holdfast
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// Runs `make-mirror` to a second cluster, which loses power. Client faults hit the command, which is restarted each
/// time.
extension Operator {
    /// The time limit for the copy to catch up after the faults.
    private static let copyingTimeMax = Duration.seconds(90)

    /// What the operator knows between two runs of the command.
    private struct Copying {
        var needsNewCopy = false
        var lastCompaction = Duration.zero
        var isCatchingUp = false
        var isOver = false
    }

    func makeMirror(within time: Duration) async throws {
        let second = try world.startSecondSite()
        world.disturbsSecondSite = true
        let prefix = commands.pick(["", "copied/", "copied/"])
        let route = KeyRoute(prefix: prefix, newPrefix: commands.pick([prefix, "eu/", ""]))
        let state = Guarded(Copying())
        world.addClient("make-mirror") { client in
            try await together([
                { while !state.value.isOver { try await copyOnce(route, from: client, to: second, state) } },
                {
                    while !state.value.isOver {
                        try await sleep(for: part(of: .milliseconds(600)))
                        try await ignoringOutage { try await commands.changeKeys(below: "copied/", client) }
                    }
                },
            ])
        }
        try await withThrowingTaskGroup(of: Void.self) { group in
            if commands.happens(oneIn: 2) { group.addTask { try await interruptSecondSite() } }
            defer { group.cancelAll() }
            try await world.injectFaults(for: time)
        }
        world.setSecondSite(isUp: true)
        state.change { $0.isCatchingUp = true }
        defer { state.change { $0.isOver = true } }
        let (revision, began) = (world.history?.keys.last ?? 0, world.elapsed)
        while let finding = difference(of: route, through: revision) {
            guard world.elapsed < began + Self.copyingTimeMax else {
                // A workload may compact faster than all keys can be copied.
                if state.value.lastCompaction < began { run.violate(.oneState, "after the faults, \(finding)") }
                return
            }
            try await sleep(for: .seconds(1))
        }
    }

    private func difference(of route: KeyRoute, through revision: Int64) -> String? {
        guard let source = world.history?.keys, let copy = world.historyOfSecondSite?.keys else { return nil }
        return route.difference(of: KeyRoute.contents(of: copy, at: copy.last), from: source, through: revision)
    }

    private func copyOnce(
        _ route: KeyRoute, from source: HoldfastClient, to second: HoldfastClient.Configuration,
        _ state: Guarded<Copying>
    ) async throws {
        try await sleep(for: part(of: .seconds(2)))
        try await ignoringOutage {
            if state.value.needsNewCopy {
                _ = try await HoldfastClient.connected(with: second) { try await $0.delete(.all) }
                state.change { $0.needsNewCopy = false }
            }
            let flags =
                second.endpoints + route.flags + source.configuration.flags()
                + (world.user == nil ? [] : ["--allow-no-auth"]) + commands.some(of: ["--max-txn-ops=16"])
            let end = world.elapsed + part(of: .seconds(20))
            let result = try await commands.running("make-mirror", flags) { command in
                while !command.hasEnded, !state.value.isOver, world.elapsed < end || state.value.isCatchingUp {
                    try await sleep(for: .milliseconds(250))
                }
            }
            let losses = ["restored", "rebuilt", "no position", "opposite direction", "the same cluster"]
            commands.require(
                [1, CommandRunner.interrupted].contains(result.code) && !losses.contains { result.errors.contains($0) },
                "only an outage, a compaction or Ctrl-C may end `make-mirror`", result)
            if let copy = world.historyOfSecondSite?.keys, let copied = KeyRoute.copiedRevision(of: copy, at: copy.last)
            {
                let finding = difference(of: route, through: copied)
                commands.require(finding == nil, finding ?? "", result)
            }
            if (world.history?.moments.last?.compacted.users ?? 0) > 1, result.errors.contains("has compacted them") {
                state.change { [now = world.elapsed] in ($0.needsNewCopy, $0.lastCompaction) = (true, now) }
            }
        }
    }

    private func ignoringOutage(_ step: () async throws -> Void) async throws {
        do { try await step() } catch let error as HoldfastError where error.isExplainedByFaults {
            run.logFailure(error)
        }
    }
}
