internal import LinuxSystem
internal import Simulation
internal import WholeSimulation

/// A seed for which a simulated test fails.
public struct SimulationFailure: Error, Sendable, CustomStringConvertible {
    public let seed: UInt64
    /// The failed expectation, the error, or how code left the simulation.
    public let finding: String
    /// The faults that are needed for the failure, one per line.
    public let faults: [String]
    /// The path of an SVG diagram of the faults and the last events; nil if it could not be written, or would show nothing about the failure.
    public let diagram: String?
    /// False if a second run of the seed differed: the test depends on something that the seed does not decide.
    public let isRepeatable: Bool
    /// Whether the test's code left the simulation. Such a failure is not shrunk, because each further run may block or
    /// leak memory.
    private let hasLeftSimulation: Bool
    private var diagramProblem: String?

    public var description: String {
        var lines = ["seed \(seed) failed: \(finding)"]
        guard !hasLeftSimulation else { return lines[0] }
        if isRepeatable {
            lines.append(faults.isEmpty ? "it fails without faults" : "it needs these faults:")
            lines += faults.map { "  \($0)" }
        } else {
            lines.append(
                "a second run of this seed differed: create all state within the test, use world.random(in:) instead of Int.random or UUID, and sort sets and dictionaries before you go through them"
            )
        }
        if let line = diagram.map({ "diagram: \($0)" }) ?? diagramProblem { lines.append(line) }
        return lines.joined(separator: "\n")
    }

    /// Maximum number of runs that look for fewer faults.
    private static let attemptsMax = 100

    init(
        reducing violation: Violation, of whole: RunOptions, _ report: RunReport, in directory: String,
        _ test: @escaping @Sendable (SimulatedWorld) async throws -> Void
    ) async throws {
        (seed, hasLeftSimulation) = (whole.seed, violation.invariant == .h6)
        guard !hasLeftSimulation else {
            (finding, faults, diagram, isRepeatable) = (
                "code has left the simulation: \(violation.finding)", [], nil, true
            )
            return
        }
        var options = whole
        var run = try await TestRun(options, records: true, test)
        var isSame = run.report == report
        if isSame {
            options.apply(try await Self.fewestFaults(for: violation, of: whole, test))
            run = try await TestRun(options, records: true, test)
            let again = try await TestRun(options, test)
            isSame = !run.report.violations.isEmpty && again.report == run.report
        }
        (isRepeatable, finding) = (isSame, (run.report.violations.first ?? violation).finding)
        faults = Self.faults(in: run.events)
        let path = "\(directory)/holdfast-simulation-\(seed)-\(String(run.report.traceHash, radix: 16)).svg"
        do {
            guard !run.report.violations.isEmpty else {
                diagram = nil
                return
            }
            try Diagram(showingFaultsOf: run.events, title: "Seed \(seed)", finding: finding).write(to: path)
        } catch {
            (diagram, diagramProblem) = (nil, "no diagram: cannot write \(path): \(error)")
            return
        }
        diagram = path
    }

    /// One line for each fault, with its start and end in the same times as the diagram.
    private static func faults(in events: [TraceEvent]) -> [String] {
        events.filter { $0.kind == .faultBegan }.map { fault in
            let end = events.first { $0.kind == .faultEnded && $0.other == fault.other }
            return "\(fault.text), from \(Trace.stamp(fault.at)) s" + (end.map { " to \(Trace.stamp($0.at)) s" } ?? "")
        }
    }

    /// Shrinks the faults. `Shrinker` is not async, so it is restarted with one more known result each time, until it
    /// needs no new run.
    private static func fewestFaults(
        for violation: Violation, of whole: RunOptions,
        _ test: @escaping @Sendable (SimulatedWorld) async throws -> Void
    ) async throws -> Cut {
        var known: [Cut: Violation?] = [Cut(): violation]
        while true {
            try Task.checkCancellation()
            var wanted: Cut?
            var shrinker = Shrinker(whole) { cut in
                if let result = known[cut] { return result }
                wanted = wanted ?? cut
                return nil
            }
            shrinker?.shrinkFaults()
            guard let wanted, known.count <= attemptsMax else { return shrinker?.cut ?? Cut() }
            var options = whole
            options.apply(wanted)
            known[wanted] = .some(try await TestRun(options, test).report.violations.first)
        }
    }
}
