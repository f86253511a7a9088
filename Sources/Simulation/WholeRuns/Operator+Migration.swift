internal import ClientCommands
internal import Holdfast
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// Migrates the cluster, which stands in for etcd, to a second one. Client faults hit the command, which is run again
/// until it succeeds.
extension Operator {
    /// How long the migration may take after the faults.
    private static let finishingTimeMax = Duration.seconds(90)
    private static let lockName = "held-in-etcd"

    func migrate(within time: Duration) async throws {
        let holder = try await world.withRecoveredCluster { try await takeEtcdLock($0) }
        let (second, switchesAt) = (try world.startSecondSite(), world.elapsed + part(of: time))
        let finished = Guarded<Int64?>(nil)
        world.addClient("migrate") { source in
            let flags = source.configuration.flags(as: "from") + second.flags(as: "to")
            while finished.value == nil {
                let revision = try await runOnce(flags, switchingAt: switchesAt)
                finished.change { $0 = revision }
            }
        }
        try await withThrowingTaskGroup(of: Void.self) { group in
            if run.choose(below: 2) == 0 { group.addTask { try await interruptSecondSite() } }
            defer { group.cancelAll() }
            try await world.injectFaults(for: time)
        }
        world.setSecondSite(isUp: true)
        let end = world.elapsed + Self.finishingTimeMax
        while finished.value == nil, world.elapsed < end { try await sleep(for: .milliseconds(500)) }
        guard let revision = finished.value else { return run.violate(.goesOn, "the migration does not finish") }
        try await loseCluster()
        var copy = RecoveredCopy(of: 0, at: Holdfast.Revision(revision), keys: [:])
        copy.keepsBefore = world.elapsed
        world.restartClients(atSecondSite: true)
        try await goOn(with: copy, from: [world.history])
        try await world.withRecoveredCluster { try await takeFencedLock(behind: holder, $0) }
    }

    private func takeEtcdLock(_ client: HoldfastClient) async throws -> Key {
        let lease = try await client.grantLease(timeToLive: .seconds(3_600)).id
        let key = Key("\(Self.lockName)/\(String(lease.number, radix: 16))")
        try await client.put(key, "", lease: lease)
        return key
    }

    /// L6: the fenced lock of that name is granted when the holder from etcd leaves, and not before.
    private func takeFencedLock(behind holder: Key, _ client: HoldfastClient) async throws {
        async let isHeldTwice = client.withLock(Self.lockName, timeToLive: .seconds(60)) { _ in
            try await client.get(holder).content != nil
        }
        try await sleep(for: .seconds(4))
        if try await client.lockStatus(Self.lockName).holders.count != 1 {
            run.violate(.response, "the status of a lock does not show its holder from etcd")
        }
        _ = try await client.delete(holder)
        if try await isHeldTwice { run.violate(.oneHolder, "a fenced lock is granted beside its holder from etcd") }
    }

    /// One run of the command: with `--follow-only` until the time of the switch, with `--abort`, or without a flag.
    ///
    /// - Returns: the revision that it has printed, if the migration is finished.
    private func runOnce(_ flags: [String], switchingAt time: Duration) async throws -> Int64? {
        var commands = commands
        commands.instruments.standsInForEtcd = true
        let switches = world.elapsed >= time
        let result: CommandOutput
        if switches || commands.happens(oneIn: 4) {
            result = try await commands.execute("migrate", flags + [switches ? "--lease-grace=10s" : "--abort"])
        } else {
            let end = world.elapsed + part(of: .seconds(10))
            result = try await commands.running("migrate", flags + ["--follow-only"]) { command in
                repeat { try await sleep(for: .milliseconds(100)) } while !command.hasEnded && world.elapsed < end
            }
        }
        if ["differ, so the copy was dropped", "lacks the writes since"].contains(where: { result.errors.contains($0) })
        {
            run.violate(.oneState, "the migration failed: \(result.errors)")
        }
        let revision = result.number(after: "at revision ")
        commands.require(
            (revision != nil) == (switches && result.code == 0), "only a switch prints its revision", result)
        if result.code == 1 { try await sleep(for: .seconds(1)) }
        return revision
    }
}
