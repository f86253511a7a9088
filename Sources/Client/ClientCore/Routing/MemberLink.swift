internal import Determinism

/// How well a member can serve calls, according to its own report or its lack of responses. Lower is better.
public enum MemberHealth: Hashable, Comparable, Sendable {
    case serving
    /// It serves, but other members do so much faster.
    case slow
    /// Calls would wait there: it has no leader, is far behind, or its disk is full.
    case unable
    /// Nothing has arrived from it for ``CallRouter/silenceTimeout(of:behind:)``.
    case silent
}

/// The router's state of the connection to one member.
struct MemberLink: Sendable {
    enum State: Hashable, Sendable {
        case resting(until: Instant)
        case connecting(since: Instant)
        case ready
        /// Its name no longer has an address for it.
        case unused
    }

    var state = State.resting(until: Instant(nanoseconds: 0))
    /// The number of consecutive failed connection attempts.
    var failures = 0
    /// Why there is no connection.
    var problem: String?
    /// When the member's last call timed out or failed. Other members are preferred until it responds again.
    var doubtedAt: Instant?
    /// The member ID, once the member has reported it.
    var identity: UInt64?
    var cluster: UInt64 = 0
    /// The latest term that the member is known to have reached, and whether it is the leader of that term.
    var term: UInt64 = 0
    var leads = false

    var health = MemberHealth.serving
    /// When the member last became worse.
    var worsenedAt = Instant(nanoseconds: 0)
    /// When a probe last found the member unhealthy.
    var sickAt = Instant(nanoseconds: 0)
    /// When the member last reported that it is the leader.
    var ledAt: Instant?
    /// When the last probe was sent.
    var askedAt = Instant(nanoseconds: 0)
    /// Whether the last probe has no result yet.
    var isProbed = false
    /// When the last probe was sent that the member has responded to.
    var confirmedAt: Instant?
    /// When the member last showed that it is running.
    var heardAt = Instant(nanoseconds: 0)
    /// The round-trip times of the last two probes. The shorter one counts, because one can be delayed anywhere.
    var roundTrips: (earlier: Duration, last: Duration) = (.zero, .zero)
    /// Whether its round trip is much longer than that of another member.
    var isFar = false
    /// The number of calls that it executes now.
    var callCount = 0
    /// When the last ordinary call that it completed was sent, and when it ended.
    var lastCall = (sentAt: Instant(nanoseconds: 0), endedAt: Instant(nanoseconds: 0))
    /// Whether it got a call since the last probe.
    var wasUsed = false

    var isReady: Bool { state == .ready }
    var isConnecting: Bool { if case .connecting = state { true } else { false } }
    var isDoubted: Bool { doubtedAt != nil }
    var lastLatency: Duration { lastCall.endedAt - lastCall.sentAt }
    var roundTrip: Duration { min(roundTrips.earlier, roundTrips.last) }

    /// The order of preference; lower is better. A member that reports being slow ranks before a distant one, because
    /// it is probably slow only because its leader is distant too.
    var rank: Int {
        switch health {
        case .serving: isFar ? 2 : 0
        case .slow: isFar ? 2 : 1
        case .unable: 3
        case .silent: 4
        }
    }

    mutating func setHealth(_ new: MemberHealth, at now: Instant) {
        if new > health { worsenedAt = now }
        health = new
    }
}
