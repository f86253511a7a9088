/// Options of `simulate mutations`.
public struct MutationOptions: Hashable, Sendable {
    public static let seedsMostAllowed: ClosedRange<UInt64> = 1...100_000

    /// Number of seeds to try if the recorded one no longer detects a mutation.
    public static let otherSeeds: UInt64 = 300

    /// The only mutation to test; nil for all.
    public var id: String?
    /// Maximum number of seeds for each mutation.
    public var most: UInt64 = 2_000
    public var profile = Profile.full
    /// Tests only mutations with a recorded seed, each with that seed.
    public var isFast = false
    public var jobs: Int?

    public init() {}
}
