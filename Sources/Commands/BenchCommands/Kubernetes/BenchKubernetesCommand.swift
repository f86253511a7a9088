package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import LinuxSystem
internal import Synchronization

/// `bench kubernetes`: loads a cluster as the API servers of a Kubernetes cluster do.
package struct BenchKubernetesCommand: CheckingCommand {
    private static let nodes = Flag("nodes", .number(in: 1...1_000_000), "number of nodes (default: 5000)")
    private static let servers = Flag("api-servers", .number(in: 1...20), "number of API servers (default: 3)")
    private static let time = Flag("time", .duration, "duration of the measurement (default: 30s)")

    static let entry = CommandEntry(
        "kubernetes", [], "make the calls that Kubernetes makes for a number of nodes",
        details:
            "Each node renews its lease every 10 seconds; every 5 minutes it reports its status and has a pod come and go. Needs 2.6 KB for each node, and deletes its keys at the end; it does not compact. Ends with code 1 if the cluster does not keep up. Works with etcd too.",
        flags: [nodes, servers, time],
        examples: [.init("bench kubernetes --nodes 20000", "check whether the cluster serves 20,000 nodes")]
    ) { line throws(UsageError) in
        BenchKubernetesCommand(
            mix: KubernetesMix(nodes: try line.value(of: nodes) ?? 5_000),
            serverCount: try line.value(of: servers) ?? 3,
            time: try line.value(of: time) ?? .seconds(30))
    }

    /// Each node takes two puts, and etcd allows 128 in a transaction.
    private static let nodesOfTransaction = 50
    /// The minimum timeout, because a single request deletes all keys.
    private static let timeoutMin = Duration.seconds(30)

    let mix: KubernetesMix
    let serverCount: Int
    let time: Duration

    package func run(in given: CommandContext) async throws -> ExitCode {
        var context = given
        context.options.timeout = max(context.options.timeout, Self.timeoutMin)
        let (objects, configuration) = (KubernetesObjects(nodes: mix.nodes), try context.options.configuration)
        let servers = (0..<serverCount).map { _ in SimulatedAPIServer(HoldfastClient(configuration), objects) }
        let counts = try await withThrowingTaskGroup(of: Void.self) { [context] group in
            for server in servers { group.addTask { try await server.client.run() } }
            defer { group.cancelAll() }
            // Fails if the cluster is unreachable.
            for server in servers { _ = try await server.client.get(Key(objects.prefix)) }
            await context.noteDebugBuilds()
            do {
                try await context.interruption.cancelling { try await register(with: servers[0], context) }
            } catch {
                try await cleanUp(objects, servers[0].client)
                throw error
            }
            let counts = await measure(servers, context)
            try await cleanUp(objects, servers[0].client)
            return counts
        }
        try context.show(counts.lines(nodes: mix.nodes), json: counts.json(nodes: mix.nodes), table: counts.table)
        return counts.keepsUp ? .done : .failed
    }

    private func register(with server: SimulatedAPIServer, _ context: CommandContext) async throws {
        for first in stride(from: 0, to: mix.nodes, by: Self.nodesOfTransaction) {
            try await server.register(first..<min(first + Self.nodesOfTransaction, mix.nodes))
            context.showProgress("kubernetes: \(first) of \(mix.nodes) nodes registered")
        }
    }

    private func cleanUp(_ objects: KubernetesObjects, _ client: HoldfastClient) async throws {
        try await client.delete(.prefix(Key(objects.prefix)))
        for id in objects.granted.withLock({ $0 }) {
            _ = try await client.change(.leaseRevoke, LeaseRevokeRequest(id: id))
        }
    }

    private func measure(_ servers: [SimulatedAPIServer], _ context: CommandContext) async -> KubernetesCounts {
        let resources = KubernetesObjects.watched + (0..<KubernetesMix.quietResources).map { "resource-\($0)" }
        let isInterrupted = Interruption()
        var counts = await context.interruption.withSignals { signals in
            await withTaskGroup(of: Void.self) { group in
                defer { group.cancelAll() }
                group.addTask { for await _ in signals { isInterrupted.flag.store(true, ordering: .relaxed) } }
                let (begun, begin) = AsyncStream.makeStream(of: Void.self)
                for server in servers {
                    for resource in resources { group.addTask { await server.watch(resource) { begin.yield() } } }
                }
                for await _ in begun.prefix(servers.count * resources.count) {}
                let counts = await drive(servers, context) { isInterrupted.flag.load(ordering: .relaxed) }
                // For the events of the last writes.
                try? await Task.sleep(for: KubernetesCounts.latencyMax * 2)
                return counts
            }
        }
        context.showProgress("")
        for server in servers { counts.merge(server.counts.withLock { $0 }) }
        return counts
    }

    private final class Interruption: Sendable { let flag = Atomic(false) }

    /// Begins each activity at its time, whether or not earlier ones have ended. Returns the time and the missed activities.
    private func drive(
        _ servers: [SimulatedAPIServer], _ context: CommandContext, isInterrupted: () -> Bool
    ) async -> KubernetesCounts {
        let start = ContinuousClock.now
        var counts = KubernetesCounts()
        await withTaskGroup(of: Void.self) { group in
            var (begun, shownSecond) = (0, Int64(-1))
            for step in KubernetesSchedule(mix, until: time) {
                if isInterrupted() { break }
                let due = start + step.due
                guard .now < start + time + .seconds(1) else {
                    counts.missed += 1
                    continue
                }
                if begun >= servers.count * KubernetesMix.activitiesOfServerMax { await group.next() }
                // In steps, so that an interruption is noticed.
                while .now < due, !isInterrupted() { try? await Task.sleep(until: min(due, .now + .seconds(1))) }
                let server = servers[begun % servers.count]
                group.addTask { await server.perform(step, of: mix.nodes, due: due) }
                begun += 1
                if step.due.components.seconds > shownSecond {
                    shownSecond = step.due.components.seconds
                    context.showProgress("kubernetes: \(shownSecond)s of \(DurationText.write(time))")
                }
            }
        }
        counts.time = isInterrupted() ? .now - start : max(time, .now - start)
        return counts
    }
}
