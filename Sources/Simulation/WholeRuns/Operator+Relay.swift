internal import Holdfast
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// Runs ``RelayedTransfers`` between the cluster and a second one, which loses power. If that is the payees' cluster, it is restored once.
extension Operator {
    /// The time limit for the relays to catch up after the faults.
    private static let catchUpTime = Duration.seconds(120)

    func relayTransfers(within time: Duration) async throws {
        let second = try world.startSecondSite()
        world.disturbsSecondSite = true
        let (transfers, paysSecond) = (RelayedTransfers(run), run.choose(below: 3) > 0)
        @Sendable func withClusters(_ first: HoldfastClient, _ body: (RelayedTransfers.Clusters) async throws -> Void)
            async throws
        {
            try await HoldfastClient.connected(with: second) { try await body(paysSecond ? (first, $0) : ($0, first)) }
        }
        try await world.withClient { try await withClusters($0, transfers.prepare) }
        for name in ["r1", "r2"] { world.addClient(name) { try await withClusters($0, transfers.work) } }
        async let faults: Void = world.injectFaults(for: time)
        try await interruptSecondSite(for: part(of: time / 2))
        let backup = paysSecond ? try await commands.saveBackup(of: second, world.historyOfSecondSite) : nil
        try await interruptSecondSite(for: part(of: time / 3))
        // An idle relay has to notice the restore too.
        if run.choose(below: 2) == 0 { transfers.stopSending() }
        if let backup {
            try await sleep(for: part(of: .seconds(5)))
            transfers.noteRestore()
            world.setSecondSite(isUp: false)
            try await sleep(for: second.requestTimeout + .seconds(2))
            if let settings = world.wipeSecondSite() { try await commands.restore(RestoreSource(backup), as: settings) }
            world.setSecondSite(isUp: true)
        }
        try await faults
        transfers.stopSending()
        try await world.withRecoveredCluster { client in
            try await withClusters(client) { try await transfers.checkEnd(of: $0, within: Self.catchUpTime) }
        }
    }

    private func interruptSecondSite(for time: Duration) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await interruptSecondSite() }
            defer { group.cancelAll() }
            try await sleep(for: time)
        }
        world.setSecondSite(isUp: true)
    }
}
