internal import Determinism

/// Generates the additions and reads of a client of the workload `set`. The same seed gives the same operations.
///
/// An element is a key below the name of its set. A large set is replaced by a new one, so that reading a set stays fast.
public struct SetGenerator: Sendable {
    public static let keyPrefix = "s"
    /// The number of elements in a large set.
    static let elementsMax = 400

    public enum Step: Hashable, Sendable {
        case add(element: String, set: String)
        case list(set: String)
    }

    private let client: Int
    private var chance: SplitMix64
    private var added = 0
    /// The number of large sets so far.
    private var generation = 0

    public init(seed: UInt64, client: Int) {
        self.client = client
        var seeds = SplitMix64(seed: seed &+ UInt64(truncatingIfNeeded: client) &* 0x94D0_49BB_1331_11EB)
        chance = SplitMix64(seed: seeds.next())
    }

    public mutating func next() -> Step {
        let set = "\(Self.keyPrefix)\(generation)"
        guard Int.random(in: 0..<5, using: &chance) > 0 else { return .list(set: set) }
        added += 1
        return .add(element: "c\(client)-\(added)", set: set)
    }

    /// Records the size of a set, to switch to the next one when it is large.
    public mutating func learn(set: String, count: Int) {
        if count >= Self.elementsMax, set == "\(Self.keyPrefix)\(generation)" { generation += 1 }
    }

    /// The prefix of a set's keys.
    public static func prefix(of set: String) -> String { "\(set)/" }
}
