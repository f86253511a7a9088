internal import Determinism

/// Generates the writes of the workload `watch`. All values are different, so that each event can be matched to its write.
public struct WatchGenerator: Sendable {
    public static let keyPrefix = "w"
    /// The key that is written last. Watchers stop when they receive its event.
    public static let endKey = "w-end"
    private static let keyCount = 8

    private let client: Int
    private var chance: SplitMix64
    private var written = 0

    public init(seed: UInt64, client: Int) {
        self.client = client
        var seeds = SplitMix64(seed: seed &+ UInt64(truncatingIfNeeded: client) &* 0xC2B2_AE3D_27D4_EB4F)
        chance = SplitMix64(seed: seeds.next())
    }

    public mutating func next() -> (key: String, value: String) {
        written += 1
        return ("\(Self.keyPrefix)\(Int.random(in: 0..<Self.keyCount, using: &chance))", "c\(client)-\(written)")
    }

    /// Every second client watches; the others write.
    public static func isWatcher(_ client: Int) -> Bool { client.isMultiple(of: 2) }

    static func watchers(among clients: Int) -> [Int] { (1...clients).filter(isWatcher) }
}
