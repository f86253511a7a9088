internal import Holdfast
internal import ChaosCore

/// The shared context of all clients that use the library: the options of the run, the members' addresses, and the recorder of the history.
struct WorkloadContext: Sendable {
    let options: RunOptions
    let endpoints: [String]
    let recorder: HistoryRecorder

    var seed: UInt64 { options.seed ?? 0 }
    /// The numbers of the clients.
    var numbers: ClosedRange<Int> { 1...options.clients }

    /// Runs `body` for each number with a separate client, until all have ended.
    func each(
        _ numbers: some Sequence<Int>, _ body: @escaping @Sendable (Int, HoldfastClient) async throws -> Void
    ) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for number in numbers {
                group.addTask {
                    let isShared = options.workload.sharedNames != nil
                    let observer = isShared ? CallRecorder(client: number, context: self) : nil
                    var configuration = try Instruments.$current.withValue(Instruments(observer: observer)) {
                        try HoldfastClient.Configuration(endpoints: endpoints)
                    }
                    // The shared workloads require that watches outlast an outage, as they do in applications.
                    configuration.waitsForMembers = isShared
                    configuration.usesIdempotentWrites = options.injectedBug != .ids
                    try await HoldfastClient.connected(with: configuration) { try await body(number, $0) }
                }
            }
            try await group.waitForAll()
        }
    }

    /// Calls `turn` repeatedly, no faster than the run's rate allows, until the run stops.
    func takeTurns(isolation: isolated (any Actor)? = #isolation, _ turn: () async throws -> Void) async throws {
        while !recorder.isStopping {
            let due = ContinuousClock.now + options.period
            try await turn()
            try await Task.sleep(until: due)
        }
    }
}
