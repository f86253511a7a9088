internal import Determinism

/// Generates the steps of a client in the workloads `unique`, `partition` and `election`. They use resources with one owner at a time, and each owner
/// has a higher fencing token than all before.
///
/// An owner writes with its token. Sometimes it writes once more after it has lost the resource, like a client that has not noticed the loss.
public struct OwnershipGenerator: Sendable {
    /// The prefix of the keys that owners write.
    public static let keyPrefix = "of/"
    /// Long enough to survive a leader change.
    public static let timeToLive = Duration.seconds(2)
    public static let partitionCount = 12

    public enum Step: Hashable, Sendable {
        /// Look up the owner.
        case look(Int)
        /// Acquire the resource for this many writes.
        case take(Int, writes: Int, isLate: Bool)
    }

    private let thingCount: Int
    private var chance: SplitMix64

    /// - Parameter lifetime: how many times the client has restarted.
    public init(_ workload: Workload, seed: UInt64, client: Int, lifetime: Int = 0) {
        // Few resources, so that clients wait for each of them.
        thingCount = workload == .partition ? Self.partitionCount : 4
        var seeds = SplitMix64(
            seed: seed &+ UInt64(truncatingIfNeeded: lifetime << 8 + client) &* 0xD6E8_FEB8_6659_FD93)
        chance = SplitMix64(seed: seeds.next())
    }

    public mutating func next() -> Step {
        let thing = thing()
        let writes = Int.random(in: 1...10, using: &chance)
        let isLate = Int.random(in: 0..<4, using: &chance) == 0
        return Int.random(in: 0..<4, using: &chance) > 0 ? .look(thing) : .take(thing, writes: writes, isLate: isLate)
    }

    public mutating func thing() -> Int { Int.random(in: 0..<thingCount, using: &chance) }

    /// Returns how long a worker takes part before it leaves.
    public mutating func shift() -> Duration { .milliseconds(Int.random(in: 200...3_000, using: &chance)) }

    /// Returns the value that an owner writes with its token at this time. All values are different.
    public static func value(_ token: Int64, by client: Int, at time: UInt64) -> String {
        "\(token) c\(client)-\(time)"
    }

    static func token(_ value: String) -> Int64? { value.split(separator: " ").first.flatMap { Int64($0) } }
}
