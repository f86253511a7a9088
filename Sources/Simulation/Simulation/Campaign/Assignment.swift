/// The order of a worker and its progress, according to the worker's output.
public struct Assignment: Sendable {
    public let order: WorkerOrder
    /// The seed of the current run: started, but not reported yet.
    public private(set) var underway: UInt64?
    private var rest: SeedSlice
    private var hasBegun = false

    public init(_ order: WorkerOrder) {
        self.order = order
        rest = order.seeds
    }

    public mutating func received(_ line: WorkerLine) {
        hasBegun = true
        switch line {
        case .began(let seed):
            underway = seed
            rest = order.seeds.after(seed)
        case .reported: underway = nil
        case .happened: break
        }
    }

    /// Returns the run that was lost when the worker ended, and the order for the remaining seeds. If the worker did not start any run,
    /// its first seed counts as lost, so that the campaign makes progress.
    public func ended(_ ending: WorkerEnding, lastError: String) -> (lost: RunReport?, rest: WorkerOrder?) {
        let lostSeed = underway ?? (hasBegun ? nil : rest.first)
        var left = order
        left.seeds = hasBegun ? rest : rest.first.map(rest.after) ?? rest
        return (lostSeed.map { lost($0, ending, lastError) }, left.seeds.isEmpty ? nil : left)
    }

    private func lost(_ seed: UInt64, _ ending: WorkerEnding, _ lastError: String) -> RunReport {
        var report = RunReport(
            of: seed, profile: order.profile,
            endedBy: "\(lastError.isEmpty ? "the process exited" : lastError) (\(ending))")
        if case .hung = ending { report.violations = [Violation(.v6, at: 0, "the run did not finish: \(ending)")] }
        return report
    }
}

/// How a worker's process ended.
public enum WorkerEnding: Hashable, Sendable, CustomStringConvertible {
    case exited(code: Int32)
    case killed(signal: String)
    /// Killed because it wrote nothing for this number of seconds.
    case hung(seconds: Int)
    /// Killed because its output was invalid.
    case babbled(String)
    /// Killed because its results are no longer needed.
    case dismissed

    public var description: String {
        switch self {
        case .exited(let code): "exit code \(code)"
        case .killed(let signal): signal
        case .hung(let seconds): "no output for \(seconds) s"
        case .babbled(let text): "invalid output of the worker process: \(text.prefix(200))"
        case .dismissed: "stopped, no longer needed"
        }
    }
}
