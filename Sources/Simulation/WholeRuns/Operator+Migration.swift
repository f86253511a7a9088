internal import EtcdAPI
internal import Holdfast
internal import LiveMigration
internal import MVCC
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// Moves the cluster, which stands in for etcd, to a second one. The command has the faults of clients, and is run again until it succeeds.
extension Operator {
    /// How long the migration may take after the faults.
    private static let finishingTimeMax = Duration.seconds(90)
    private static let lockName = "held-in-etcd"

    func migrate(within time: Duration) async throws {
        let holder = try await world.withRecoveredCluster { try await takeEtcdLock($0) }
        let (second, switchesAt) = (try world.startSecondSite(), world.elapsed + part(of: time))
        let finished = Guarded<Int64?>(nil)
        world.addClient("migrate") { source in
            try await HoldfastClient.connected(with: second) { target in
                let etcd = EtcdSource(source, timeout: .seconds(5), alarm: .noSpace)
                let migrator = Migrator(from: etcd, to: HoldfastTarget(target)) { event in
                    if case .following = event { return }
                    world.log("migration: \(event)")
                    if case .finished(let summary) = event { finished.change { $0 = summary.revision.number } }
                }
                while finished.value == nil { try await runOnce(migrator, switchingAt: switchesAt) }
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
    private func runOnce(_ migrator: Migrator, switchingAt time: Duration) async throws {
        do {
            if world.elapsed >= time {
                return try await migrator.move(leaseGraceMilliseconds: 10_000)
            } else if run.choose(below: 4) == 0 {
                return try await migrator.abort()
            }
            try await withThrowingTaskGroup(of: Void.self) { race in
                race.addTask { try await migrator.follow(every: .milliseconds(500)) }
                race.addTask { try await sleep(for: part(of: .seconds(10))) }
                defer { race.cancelAll() }
                try await race.next()
            }
        } catch {
            try Task.checkCancellation()
            switch error as? MigrationError {
            case .different, .sourceChanged: run.violate(.oneState, "the migration failed: \(error)")
            default: world.log("the migration failed: \(error)")
            }
            try await sleep(for: .seconds(1))
        }
    }
}
