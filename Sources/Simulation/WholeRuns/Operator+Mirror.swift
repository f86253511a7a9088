internal import ClientCommands
internal import Holdfast
internal import HoldfastAPI
internal import Mirroring
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// Runs a mirror as a service that client faults hit, and takes over when the faults end.
extension Operator {
    func takeOver(after time: Duration, rebuildsFirstSite: Bool) async throws {
        var site = try world.startSecondSite()
        site.user = try world.configuration().user
        let second = site
        let firstHistory = world.history
        let forcesSecondSite = world.options.has(.forcedCluster)
        let (mayEnd, stepBytes) = (Guarded(false), [200, 1_000, 8_000][run.choose(below: 3)])
        let beginning = world.elapsed + (run.choose(below: 2) == 0 ? .zero : part(of: time))
        let firstCopy = !rebuildsFirstSite && world.options.has(.busyFirstCopy) ? try await BusyFirstCopy(run) : nil
        world.addClient("mirror") { source in
            // Starts late in some runs, so that the first copy has existing keys and concurrent changes to handle.
            try await sleep(for: max(beginning - world.elapsed, .zero))
            try await HoldfastClient.connected(with: second) { target in
                let mirror: @Sendable () async throws -> Void = {
                    try await follow(source, to: second, stepBytes: stepBytes, mayEnd: mayEnd)
                }
                guard let firstCopy else { return try await mirror() }
                try await firstCopy.copy(from: source, to: SecondSite(target), by: mirror)
            }
        }
        world.addClient("verifier") { source in
            while !run.isStopping, !mayEnd.value {
                try await sleep(for: .seconds(3) + part(of: .seconds(6)))
                let flags = source.configuration.flags(as: "from") + second.flags(as: "to").prefix(1)
                let result = try await commands.execute("mirror verify", flags)
                commands.require(result.code < 2 && result.differences.isEmpty, "a mirror has no difference", result)
            }
        }
        try await withThrowingTaskGroup(of: Void.self) { group in
            if run.choose(below: 3) > 0 { group.addTask { try await interruptSecondSite() } }
            defer { group.cancelAll() }
            let first = rebuildsFirstSite ? part(of: time / 2) : time
            try await world.injectFaults(for: first)
            guard rebuildsFirstSite else { return }
            mayEnd.change { $0 = true }
            try await rebuildFirstSite(thenFaultsFor: time - first)
        }
        mayEnd.change { $0 = true }
        run.setRecovering(true)
        world.stopCluster()
        world.setSecondSite(isUp: true)
        if forcesSecondSite { try await force(second) }
        guard let done = try await takeOver(at: second) else {
            world.startCluster()
            return run.setRecovering(false)
        }
        let (kept, lag) = (done.number(at: "kept_through") ?? 0, done.number(at: "lag_milliseconds") ?? 0)
        var copy = RecoveredCopy(of: rebuildsFirstSite ? nil : 0, at: Revision(kept), keys: [:])
        copy.keepsBefore = world.elapsed - Duration.milliseconds(lag) * 1.02
        if !done.has(["authenticates": "\(world.user != nil)"]) {
            run.violate(.permission, "the takeover has changed authentication")
        }
        world.restartClients(atSecondSite: true)
        try await goOn(with: copy, from: [firstHistory, world.history], isTakeover: true)
        try await firstCopy?.check()
        try await sleep(for: .seconds(8))
    }

    private func rebuildFirstSite(thenFaultsFor time: Duration) async throws {
        try await loseCluster()
        world.wipeCluster(token: nil)
        world.restartClients()
        world.startCluster()
        try await world.withRecoveredCluster { _ in workloads.goOn(with: nil) }
        run.setRecovering(false)
        try await world.injectFaults(for: time)
    }

    private func follow(
        _ source: HoldfastClient, to second: HoldfastClient.Configuration, stepBytes: Int, mayEnd: Guarded<Bool>
    ) async throws {
        var commands = commands
        commands.instruments.mirrorStepBytes = stepBytes
        while !run.isStopping {
            let result = try await commands.execute(
                "mirror start", source.configuration.flags(as: "from") + second.flags(as: "to").prefix(1))
            if !mayEnd.value { run.violate(.goesOn, "the mirror ended: \(result.errors)") }
            try await sleep(for: .seconds(1))
        }
    }

    func interruptSecondSite() async throws {
        while true {
            try await sleep(for: part(of: .seconds(12)))
            world.setSecondSite(isUp: false)
            try await sleep(for: part(of: .seconds(10)))
            world.setSecondSite(isUp: true)
        }
    }

    private func force(_ second: HoldfastClient.Configuration) async throws {
        try await HoldfastClient.connected(with: second) { target in
            let before = (try? await SecondSite(target).status())?.revision ?? 0
            world.forceSecondSite()
            guard before > 0, (try? await SecondSite(target).status()) == nil else { return }
            run.violate(.keptAsSaid, "--force-new-cluster has dropped the copy at revision \(before)")
        }
    }

    /// Returns the output of the command in JSON; nil if the second site has no complete copy.
    private func takeOver(at second: HoldfastClient.Configuration) async throws -> CommandOutput? {
        try await HoldfastClient.connected(with: second) { target in
            func hasCopy() async -> Bool { (try? await SecondSite(target).status())?.revision ?? 0 > 0 }
            guard await hasCopy() else { return nil }
            let flags =
                try world.configuration().flags(as: "from") + second.flags(as: "to").prefix(1) + ["--timeout=2s"]
            let result = try await commands.execute("mirror takeover", flags, in: .json)
            guard result.code != 0 else { return result }
            // A late step of the mirror may have begun a new copy.
            commands.require(await !hasCopy(), "a takeover must succeed when the first site is stopped", result)
            return nil
        }
    }
}
