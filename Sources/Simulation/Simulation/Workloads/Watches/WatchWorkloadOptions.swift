internal import Determinism
internal import MVCC

/// How clients use watches in a run. Most runs with the light profile have no watches, to be fast.
///
/// It has its own random stream, so that it does not change runs without watches.
struct WatchWorkloadOptions: Sendable {
    var clients = 0
    /// Maximum number of watches per client, all on one stream.
    var watchesMax = 1
    /// Average time between two actions of a client.
    var paceNanoseconds: UInt64 = 40_000_000
    /// Number of unread responses at which a stream is full.
    var windowResponses = 64
    /// Maximum additional delay of a member's turn.
    var turnNanosecondsMax: UInt64 = 0
    /// How often members send progress notifications.
    var progressNanoseconds: UInt64 = 1_000_000_000
    /// Number of compactions per thousand actions.
    var compactions: UInt64 = 0
    /// Compactions keep fewer than this number of the latest revisions.
    var compactionLag: UInt64 = 1
    var limits = WatchLimits()

    init(profile: Profile, seed: UInt64) {
        var random = SplitMix64.stream(.watchOptions, of: seed)
        let oneIn: UInt64 = profile == .light ? 20 : 2
        guard random.draw(below: oneIn) == 0 else { return }
        clients = random.within(1...4)
        watchesMax = random.within(1...3)
        paceNanoseconds = random.pick([20_000_000, 50_000_000, 150_000_000])
        windowResponses = random.pick([1, 2, 8, 64])
        turnNanosecondsMax = random.pick([0, 1_000_000, 20_000_000])
        progressNanoseconds = random.pick([100_000_000, 1_000_000_000])
        compactions = random.pick([0, 10, 50, 200])
        compactionLag = random.pick([1, 4, 20])
        limits.changesPerTurn = random.pick([1, 4, 4_096])
        // If turns are rare, each must deliver more events. Otherwise no watch keeps up.
        let turnsMissed = Int(turnNanosecondsMax / 1_250_000) + (turnNanosecondsMax > 0 ? 1 : 0)
        limits.changesPerTurn = max(limits.changesPerTurn, clients * watchesMax * turnsMissed)
        limits.historyPerTurn = random.pick([1, 3, 4_096])
        limits.historyBytes = random.pick([1, 300, 128 << 10])
    }
}
