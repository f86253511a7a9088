internal import Determinism

/// The faults of the copies of a program, one after the other. The same seed gives the same plan.
public struct CopyFaultPlan: Sendable {
    /// All times are in milliseconds.
    public struct Fault: Hashable, Sendable {
        public var nemesis: Nemesis
        /// The time since the end of the last fault.
        public var delay: Int
        /// The fault's duration, if it hits a copy that is inside no resource.
        public var duration: Int
        /// Whether the fault prefers a copy that is inside a resource.
        public var seeksHolder: Bool
        /// Selects one of several copies.
        public var choice: Int
    }

    /// The nemeses that affect copies too. A pause finds the most bugs, so it comes first.
    static let nemeses: [Nemesis] = [.pause, .kill, .partition]
    /// A holder stays paused or cut off until ``afterHandover`` after another copy has entered its resource, but at most this long.
    public static let holderTimeMax = 20_000
    public static let afterHandover = 1_000
    /// Longer than the default TTL of 10 s, and than the time that its expiry may take.
    private static let longTimes = 13_000...15_000
    private static let shortTimes = 500...3_000

    private let kinds: [Nemesis]
    private var chance: SplitMix64
    private var count = 0

    public init(_ options: RunOptions) {
        kinds = Self.nemeses.filter(options.nemeses.contains)
        chance = SplitMix64(seed: options.seed ?? 0)
    }

    /// Nil if no nemesis of the run affects copies.
    ///
    /// - Parameter knowsHolders: whether the program prints what it holds. If not, any copy may be a holder.
    public mutating func next(knowsHolders: Bool) -> Fault? {
        guard !kinds.isEmpty else { return nil }
        let (nemesis, round) = (kinds[count % kinds.count], count / kinds.count)
        count += 1
        let isLong = !knowsHolders && nemesis != .kill && round % 3 != 2
        return Fault(
            nemesis: nemesis, delay: Int.random(in: 200...1_200, using: &chance),
            duration: Int.random(in: isLong ? Self.longTimes : Self.shortTimes, using: &chance),
            seeksHolder: round % 4 != 3, choice: Int.random(in: 0..<1 << 20, using: &chance))
    }
}
