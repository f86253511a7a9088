internal import Determinism
internal import Simulation

/// Counts the time in which a majority of the members is down or has a stalled disk, and the others must have noticed.
struct OutageClock {
    static let interval = Duration.milliseconds(100)

    private(set) var total = Duration.zero
    private var current = Duration.zero
    private var hasStall = false

    /// Call this once in each interval.
    mutating func sample(_ members: [MemberService], election: Duration, at now: Instant) {
        let up = members.filter { $0.process != nil }
        // A leader that is paused or slow counts its own time until it steps down.
        let isKnown = up.allSatisfy { $0.process?.isPaused == false && $0.machine.stepNanoseconds == 0 }
        let storing = up.count { $0.machine.latency.stalledUntil <= now }
        hasStall = (hasStall && current > .zero) || storing < up.count
        current = storing <= members.count / 2 && isKnown ? current + Self.interval : .zero
        // A leader takes up to two election timeouts to step down, and two more count as an election.
        // It notices a stall by its next entry, of which there is one each second.
        if current > election * 4 + Self.interval * 2 + .seconds(hasStall ? 1 : 0) { total += Self.interval }
    }
}
