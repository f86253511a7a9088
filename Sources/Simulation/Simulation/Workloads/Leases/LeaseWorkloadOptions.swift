internal import Determinism

/// How clients use leases in a run. Most runs with the light profile have no leases, to be fast.
///
/// It has its own random stream, so that it does not change runs without leases.
struct LeaseWorkloadOptions: Sendable {
    var holders = 0
    /// Average time between two actions of a holder.
    var paceNanoseconds: UInt64 = 100_000_000
    /// The range of TTLs.
    var milliseconds: ClosedRange<UInt64> = 300...1_500
    /// Number of keys that each holder attaches, besides the shared one.
    var keys = 1
    /// How long a member collects keepalives for one log entry.
    var batchNanoseconds: UInt64 = 0
    /// Percentage of actions in which the holder lets its lease get close to the end.
    var neglect: UInt64 = 10
    /// Whether leaders sometimes stall briefly.
    var stallsLeaders = false

    init(profile: Profile, seed: UInt64, isWanted: Bool = false) {
        var random = SplitMix64.stream(.leaseOptions, of: seed)
        let oneIn: UInt64 = profile == .light ? 20 : 2
        guard random.draw(below: oneIn) == 0 || isWanted else { return }
        holders = random.within(1...8)
        paceNanoseconds = random.pick([40_000_000, 100_000_000, 250_000_000])
        milliseconds = random.pick([200...800, 300...1_500, 1_000...4_000])
        keys = random.within(1...3)
        batchNanoseconds = random.pick([0, 0, 5_000_000, 40_000_000])
        neglect = random.pick([3, 15, 45])
        stallsLeaders = random.draw(below: 3) == 0
    }
}
