internal import Determinism

/// Generates the schedule of a lease in the workload `lease`: the client renews it a few times, then stops, and checks whether the attached key still
/// exists.
public struct LeaseGenerator: Sendable {
    public static let keyPrefix = "l"
    /// The number of concurrent leases of each client.
    public static let leasesPerClient = 8
    /// The time between two checks.
    public static let lookEvery = Duration.milliseconds(100)
    /// The maximum time in nanoseconds from the end of a lease until its key must be gone, if there is no fault.
    static let latenessMax: UInt64 = 2_000_000_000
    /// If no client receives a response for this many nanoseconds, the members count as unavailable.
    static let silence: UInt64 = 500_000_000

    public struct Lifetime: Hashable, Sendable {
        public var seconds: Int
        /// Milliseconds before each renewal. Some are close to the TTL.
        public var waits: [Int]
    }

    private var chance: SplitMix64

    /// - Parameter place: the number of the lease within its client, from 1.
    public init(seed: UInt64, client: Int, place: Int) {
        let number = UInt64(truncatingIfNeeded: client * Self.leasesPerClient + place)
        var seeds = SplitMix64(seed: seed &+ number &* 0x8EBC_6AF0_9C88_C6E3)
        chance = SplitMix64(seed: seeds.next())
    }

    public mutating func next() -> Lifetime {
        let seconds = Int.random(in: 1...3, using: &chance)
        let count = Int.random(in: 0...3, using: &chance)
        return Lifetime(
            seconds: seconds, waits: (0..<count).map { _ in Int.random(in: 0..<seconds * 950, using: &chance) })
    }
}
