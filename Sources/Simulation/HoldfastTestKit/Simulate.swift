internal import Holdfast
@_exported public import HoldfastTestServer
internal import LinuxSystem
internal import Simulation
internal import WholeSimulation

/// Runs a test once for each seed, with a simulated cluster, network, disks and clocks. See the page *Testing your program* of `Holdfast`.
///
/// `test` is called again for each run, also while a failure is reduced: create all state within it.
///
/// - Parameters:
///   - members: 1 to 7.
///   - diagramDirectory: where the diagram of a failure is written.
/// - Throws: ``SimulationFailure`` for the first seed that fails.
public func simulate(
    members: Int = 3, seeds: Range<UInt64> = 0..<100, diagramDirectory: String = "/tmp",
    _ test: @escaping @Sendable (SimulatedWorld) async throws -> Void
) async throws {
    guard (1...7).contains(members) else {
        throw HoldfastError(.invalidArgument, .notApplied, "a simulated cluster has 1 to 7 members, not \(members)")
    }
    guard !seeds.isEmpty else { throw HoldfastError(.invalidArgument, .notApplied, "the range of seeds is empty") }
    guard CurrentSimulation.system == nil else {
        throw HoldfastError(.invalidArgument, .notApplied, "a simulation cannot run inside another one")
    }
    for seed in seeds {
        try Task.checkCancellation()
        var options = RunOptions(seed: seed, profile: .whole)
        options.members = members
        options.planWholeRun(lasting: UInt64(SimulatedWorld.faultTimeMax.components.seconds) * 1_000_000_000)
        let run = try await TestRun(options, test)
        guard let violation = run.report.violations.first else { continue }
        options.planWholeRun(lasting: run.faultNanoseconds)
        throw try await SimulationFailure(reducing: violation, of: options, run.report, in: diagramDirectory, test)
    }
}

/// One finished run of a user's test.
struct TestRun {
    let report: RunReport
    let faultNanoseconds: UInt64
    let events: [TraceEvent]

    /// Unchecked `Sendable`: the run's thread appends the events, and the task reads them only after that thread has
    /// ended.
    private final class Recording: @unchecked Sendable { var events: [TraceEvent] = [] }

    /// The run has a thread of its own, so that it blocks no other test.
    init(
        _ options: RunOptions, records: Bool = false, _ test: @escaping @Sendable (SimulatedWorld) async throws -> Void
    ) async throws {
        let recording = Recording()
        let world = WholeWorld(
            options, features: MemberFeatures(options, seed: options.seed),
            recorder: records ? { recording.events.append($0) } : nil
        ) { world in
            // A cluster that is still forming rejects some requests.
            try await world.withRecoveredCluster { _ in }
            try await test(SimulatedWorld(world: world))
        }
        report = try await withCheckedThrowingContinuation { continuation in
            do {
                try DetachedThread.start(name: "simulation") { continuation.resume(returning: world.execute()) }
            } catch {
                continuation.resume(throwing: error)
            }
        }
        (faultNanoseconds, events) = (world.faultNanoseconds, recording.events)
    }
}
