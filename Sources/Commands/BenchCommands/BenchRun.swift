internal import CommandCore
internal import Holdfast
internal import LinuxSystem

/// One benchmark with its preparation and cleanup.
struct BenchRun: Sendable {
    let plan: BenchPlan
    let context: CommandContext

    /// - Parameter beforeCleanUp: runs before the written data is deleted.
    func callAsFunction(beforeCleanUp: () async throws -> Void = {}) async throws -> BenchCounts {
        let configuration = try context.options.configuration
        let clients = (0..<plan.connections).map { _ in HoldfastClient(configuration) }
        return try await withThrowingTaskGroup(of: Void.self) { group in
            for client in clients { group.addTask { try await client.run() } }
            defer { group.cancelAll() }
            let keys = BenchKeys(plan)
            // Connects all clients first, and fails if the cluster is unreachable.
            for client in clients { _ = try await client.get(keys.prefix) }
            await context.noteDebugBuilds()
            try await plan.workload.prepare(clients[0], keys)
            let counts = try await measure(clients, keys)
            do {
                try await beforeCleanUp()
            } catch {
                try await plan.workload.cleanUp(clients[0], keys)
                throw error
            }
            try await plan.workload.cleanUp(clients[0], keys)
            return counts
        }
    }

    private func measure(_ clients: [HoldfastClient], _ keys: BenchKeys) async throws -> BenchCounts {
        let pace = BenchRateLimiter(plan)
        return await context.interruption.withSignals { signals in
            await withTaskGroup(of: BenchCounts?.self) { group in
                for number in 0..<plan.clients {
                    let worker = BenchWorker(
                        number: number, plan: plan, pace: pace, keys: keys, client: clients[number % clients.count])
                    group.addTask { await worker.work() }
                }
                group.addTask { await reportProgress(pace) }
                group.addTask {
                    // An interrupted benchmark still reports its results so far.
                    for await _ in signals { pace.stop() }
                    return nil
                }
                var (counts, left) = (BenchCounts(), plan.clients)
                while left > 0, let next = await group.next() {
                    guard let next else { continue }
                    counts.merge(next)
                    left -= 1
                }
                counts.time = .now - pace.start
                group.cancelAll()
                return counts
            }
        }
    }

    private func reportProgress(_ pace: BenchRateLimiter) async -> BenchCounts? {
        guard context.console.isTerminal(.error) else { return nil }
        var before = 0
        while (try? await Task.sleep(for: .seconds(1))) != nil {
            let (count, time) = (pace.count, ContinuousClock.now - pace.start)
            let line =
                "\(plan.workload.rawValue): \(count) done, \(count - before) in the last second, \(time.components.seconds)s"
            context.showProgress(line)
            before = count
        }
        context.showProgress("")
        return nil
    }
}
