internal import Determinism

/// The runs of `chaos all`: every workload with every combination of nemeses, on three or five members. The same seed gives the same runs in the same
/// order.
public struct MatrixPlan: Sendable {
    private static let mixes: [[Nemesis]] = [
        [.kill], [.pause], [.partition], [.slow], [.flap], [.clients], [.damage], [.kill, .partition], [.pause, .slow],
        [.kill, .pause, .partition, .slow, .flap, .clients], [.transfer, .rolling], [.members], [.members, .partition],
        [.compact, .kill], [.kill, .partition, .transfer, .rolling, .members], [.clock, .kill], [.disk], [.power],
        [.overload], [.power, .members], [.power, .partition, .clock, .transfer, .disk], [.compact, .pause],
        [.compact, .partition, .slow], [.copy, .kill], [.setback, .copy],
    ]

    /// Each name is also that of the run's directory.
    public let runs: [(name: String, options: RunOptions)]

    public init(_ matrix: MatrixOptions) {
        var chance = SplitMix64(seed: matrix.seed ?? 0)
        // Both lists are repeated in turn, so that a short matrix contains something of everything. Their lengths have no common divisor, so a long
        // matrix contains every combination.
        let workloads = Workload.builtIn.shuffled(using: &chance)
        let mixes = Self.mixes.shuffled(using: &chance)
        runs = (0..<max(1, matrix.seconds / matrix.secondsPerRun)).map { place in
            var options = RunOptions()
            options.nemeses = mixes[place % mixes.count]
            let workload = workloads[place % workloads.count]
            options.workload = options.nemeses.allSatisfy(workload.tolerates) ? workload : .register
            options.members = Bool.random(using: &chance) ? 3 : 5
            options.seconds = matrix.secondsPerRun
            options.seed = chance.next() >> 32
            return (Self.name(place + 1, options), options)
        }
    }

    private static func name(_ number: Int, _ options: RunOptions) -> String {
        let digits = String(number)
        let zeros = String(repeating: "0", count: max(0, 4 - digits.count))
        let mix = options.nemeses.count > 2 ? "many" : options.nemeses.map(\.rawValue).joined(separator: "-")
        return "\(zeros)\(digits)-\(options.workload.rawValue)-\(mix)-\(options.members)"
    }
}
