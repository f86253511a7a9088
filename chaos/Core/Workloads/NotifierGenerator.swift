internal import Determinism

/// Generates how the clients of the workload `mirror` that maintain a copy follow the changes: they watch for a while, then may pause until the
/// history that they need next has been compacted.
public struct NotifierGenerator: Sendable {
    /// Copies are recorded when the revision passes a multiple of this number, so that those of several clients often have the same revision.
    public static let revisionsPerNote: Int64 = 50

    public struct Stretch: Hashable, Sendable {
        /// The number of event batches to receive.
        public var batches: Int
        public var nap: Duration
        /// Whether the client then discards its copy, like a restarted controller.
        public var isLast: Bool
    }

    private var chance: SplitMix64

    public init(seed: UInt64, client: Int) {
        var seeds = SplitMix64(seed: seed &+ UInt64(truncatingIfNeeded: client) &* 0xE703_7ED1_A0B4_28DB)
        chance = SplitMix64(seed: seeds.next())
    }

    public mutating func next() -> Stretch {
        let batches = Int.random(in: 1...300, using: &chance)
        let isLong = Int.random(in: 0..<3, using: &chance) == 0
        let milliseconds = Int.random(in: 0...(isLong ? 6_000 : 50), using: &chance)
        let isLast = Int.random(in: 0..<4, using: &chance) == 0
        return Stretch(batches: batches, nap: .milliseconds(milliseconds), isLast: isLast)
    }
}
