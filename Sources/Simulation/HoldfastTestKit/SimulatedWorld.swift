internal import Determinism
public import Holdfast
internal import LinuxSystem
internal import Simulation
internal import WholeSimulation

/// The cluster and the processes of one run of ``simulate(members:seeds:diagramDirectory:_:)``.
public struct SimulatedWorld: Sendable {
    let world: WholeWorld

    /// Maximum time of faults in one run.
    static let faultTimeMax = Duration.seconds(3_600)

    /// The seed, which decides everything in this run.
    public var seed: UInt64 { world.options.seed }

    /// The simulated time since the run began. The clocks of the machines differ from it, and from each other.
    public var elapsed: Duration { world.isInside ? world.elapsed : .zero }

    /// Starts a copy of your program on a simulated machine of its own. A run has at most 40 processes.
    ///
    /// Faults kill the process, pause it and cut it off from the cluster. A kill first closes its connections, and then
    /// cancels `body`, which must end when it is cancelled. The process is restarted after a kill, and when `body`
    /// throws a `HoldfastError` of the kind `unavailable` or `lost`. Any other error fails the run. If `body` returns,
    /// the process is not restarted.
    public func process(_ name: String, _ body: @escaping @Sendable (HoldfastClient) async throws -> Void) {
        if world.isInside { world.addClient(name, body) }
    }

    /// Lets simulated time pass with faults, at most an hour in a run. All faults have ended when it returns; the processes go on.
    public func run(for duration: Duration) async throws {
        guard world.isInside else { throw CancellationError() }
        guard duration >= .zero else {
            throw HoldfastError(.invalidArgument, .notApplied, "the duration is negative: \(duration)")
        }
        guard !world.isInjectingFaults else {
            throw HoldfastError(.invalidArgument, .notApplied, "another call of run(for:) has not returned")
        }
        guard .nanoseconds(world.faultNanoseconds) + duration <= Self.faultTimeMax else {
            throw HoldfastError(.invalidArgument, .notApplied, "a run has at most an hour of faults: use more seeds")
        }
        try await world.injectFaults(for: duration)
    }

    /// Waits until the cluster serves requests, and runs `body` with a client that no fault hits. It can also prepare the cluster before the faults.
    @discardableResult
    public func afterFaults<Result>(_ body: (HoldfastClient) async throws -> Result) async throws -> Result {
        guard world.isInside else { throw CancellationError() }
        return try await world.withRecoveredCluster(body)
    }

    /// Fails the run if the condition is false. Unlike `#expect`, it leads to a report with the seed, the faults and a diagram.
    public func expect(
        _ condition: Bool, _ message: @autoclosure () -> String, file: StaticString = #fileID, line: UInt = #line
    ) {
        if !condition { world.violate(.test, "\(message()) (\(file):\(line))") }
    }

    /// A random number that the seed decides.
    public func random(in range: ClosedRange<Int>) -> Int {
        var random = SplitMix64(seed: SystemRandom.seed())
        return Int.random(in: range, using: &random)
    }
}
