internal import Determinism
internal import Raft

/// Everything that a member keeps for health reports and leader placement.
struct HealthState: Sendable {
    var monitor: HealthMonitor
    var placement: LeaderPlacement
    var nextReportAt = Instant(nanoseconds: 0)
    /// This member's impairment as of the last round of reports.
    var impairment: Impairment?
    var isWriteOutage = false
    /// Whether this member lags, and waits for a flush that has taken an election timeout.
    var isStuck = false
    /// The latest transfer that this member has begun or that a peer has reported, until it succeeds or is too old.
    var announced: (move: LeaderMove, until: Instant)?
    /// The last transfer that has succeeded.
    var lastMove: LeaderMove?

    init(election: Duration) {
        (monitor, placement) = (HealthMonitor(election: election), LeaderPlacement(election: election))
    }

    mutating func announce(_ move: LeaderMove, at now: Instant) {
        guard move != lastMove, announced.map({ $0.move.term <= move.term && $0.move != move }) ?? true else { return }
        announced = (move, now + monitor.election * 3)
    }
}
