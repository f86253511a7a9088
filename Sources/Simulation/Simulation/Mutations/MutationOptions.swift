/// Options of `simulate mutations`.
public struct MutationOptions: Hashable, Sendable {
    public static let seedsMostAllowed: ClosedRange<UInt64> = 1...100_000

    /// The only mutation to test; nil for all.
    public var id: String?
    /// Maximum number of seeds for each mutation; nil for the budget of its row.
    public var most: UInt64?
    /// For the mutations that runs of the cores detect.
    public var profile = Profile.full
    /// Whether to use and update the ``MutationSeeds``.
    public var isFast = false
    public var jobs: Int?

    public init() {}
}
