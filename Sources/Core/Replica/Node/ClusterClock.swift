internal import Bytes
internal import Determinism
internal import Raft

#if Mutations
    internal import Mutations
#endif

/// This member's estimate of cluster time: exact on the leader, a lower bound on other members.
///
/// A follower stores the leader's last stamp with its own clock at receipt. It advances the estimate from there at the slowest rate that the drift
/// limit allows. Later stamps of the same or a higher term replace the estimate, even if they are lower: a leader whose machine was suspended for a
/// moment continues where it was, and the leases that it renews afterwards must not expire by the time that its followers counted meanwhile.
/// A member with such a renewal in its log has received a message from that leader since. A new leader starts from its last log stamp or its
/// estimate, whichever is later. So cluster time neither restarts nor runs ahead of the previous leader.
///
/// An election takes less than `silenceMax`. A longer time without a leader is an outage, and does not count at all, as for a member that was
/// restarted. Otherwise the member that has stayed up would end all leases before their holders can renew them.
///
/// Clocks have a limited resolution, so the real time between two readings can be shorter than their difference by almost one step.
/// Therefore one step is subtracted from each interval. Otherwise leases would expire earlier with each change of leader.
struct ClusterClock: Sendable {
    /// The maximum relative drift between members' clocks while an estimate is used: one part in this many.
    static let driftDivisor: UInt64 = 100

    private var term: Term = .zero
    private var value: ClusterTime = .zero
    private var received: Instant
    private var leads = false
    /// Whether this member leads, and has stopped cluster time.
    private(set) var isPaused = false
    /// The clock's resolution in nanoseconds.
    private let step: UInt64
    private let silenceMax: UInt64

    /// Starts from the last entry of the member's log. `step` is the resolution of the member's clock in nanoseconds.
    init(
        startingAt now: Instant, from lastStamp: ClusterTime, of lastTerm: Term, step: UInt64, silenceMax: UInt64 = .max
    ) {
        (self.step, self.silenceMax) = (step, silenceMax)
        received = now
        value = lastStamp
        term = lastTerm
    }

    func isLeading(in term: Term) -> Bool { leads && term == self.term }

    /// The estimate at `now`.
    func reading(at now: Instant) -> ClusterTime {
        let read = now.nanosecondsSince(received)
        let elapsed = read - min(read, step)
        let counted = isPaused ? 0 : leads ? elapsed : isOutage(elapsed) ? 0 : elapsed - elapsed / Self.driftDivisor
        let (sum, overflow) = value.nanoseconds.addingReportingOverflow(counted)
        return ClusterTime(nanoseconds: overflow ? .max : sum)
    }

    private func isOutage(_ silence: UInt64) -> Bool {
        #if Mutations
            if silence > silenceMax, hasMutation(.outageCountsForLeases) { return false }
        #endif
        return silence > silenceMax
    }

    /// Stores the stamp of a leader of `term`. Ignores stamps that arrive late or twice.
    mutating func observe(_ stamp: ClusterTime, in term: Term, at now: Instant) {
        guard term >= self.term, !isLeading(in: term) else { return }
        #if Mutations
            if term == self.term, stamp <= reading(at: now), hasMutation(.clusterTimeNeverCorrects) {
                (value, received) = (reading(at: now), now)
                return
            }
        #endif
        if term == self.term, stamp <= value { return }
        self.term = term
        value = stamp
        received = now
        (leads, isPaused) = (false, false)
    }

    /// Only on a leader. Its followers stop too, because they get no later stamp.
    mutating func setPaused(_ isPaused: Bool, at now: Instant) {
        invariant(leads, "only the leader stops cluster time")
        (value, received, self.isPaused) = (reading(at: now), now, isPaused)
    }

    /// Advances the estimate by the given duration.
    mutating func skip(_ duration: Duration) {
        value.nanoseconds = (Instant(nanoseconds: value.nanoseconds) + duration).nanoseconds
    }

    /// Starts producing cluster time: this member is the leader of `term`, and its log ends with `lastStamp`.
    ///
    /// Every log entry arrived with a message of its term or a later one, so the stored stamp is never older than the end of the log.
    mutating func lead(_ term: Term, lastStamp: ClusterTime, at now: Instant) {
        guard !isLeading(in: term) else { return }
        invariant(term >= self.term, "a new leader has no stamp of a later term")
        value = max(lastStamp, reading(at: now))
        received = now
        (leads, isPaused) = (true, false)
        self.term = term
    }

    /// Stops producing cluster time and keeps the last value as an estimate.
    mutating func follow(at now: Instant) {
        guard leads else { return }
        value = reading(at: now)
        received = now
        (leads, isPaused) = (false, false)
    }
}
