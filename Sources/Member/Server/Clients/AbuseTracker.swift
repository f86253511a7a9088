internal import Determinism
internal import LinuxSystem
internal import Services

/// Recent misuse by the clients of each address, and how long new connections from there must wait before they are read.
///
/// A client that was disconnected for breaking the protocol and reconnects at once gets the full tolerance of an unknown client for each connection.
/// So its next connections wait: longer with each offense, and only few at a time. Half of the offenses are forgotten every ``halvedEvery``,
/// and the first ones cost nothing, since honest clients make mistakes too. Existing connections and other addresses are not affected.
struct AbuseTracker {
    enum Kind {
        /// The client broke the protocol, or exceeded the limits for useless requests.
        case abuse
        /// The connection ended normally, after using this percentage of the tolerated misuse.
        /// A connection without any request is a small offense too: load balancers probe like that every few seconds,
        /// and only clients that do it hundreds of times are a burden.
        case end(percentUsed: Int, hasRequested: Bool)

        fileprivate var points: UInt32 {
            switch self {
            case .abuse: AbuseTracker.pointsOfAbuse
            case .end(let percent, let hasRequested):
                max(hasRequested ? 0 : 1, AbuseTracker.pointsOfAbuse * UInt32(min(100, max(0, percent))) / 100)
            }
        }
    }

    enum Decision: Equatable {
        case welcome
        /// The connection is not read for this time. Call ``AbuseTracker/hasWaited(_:)`` when the wait ends.
        case waits(Duration)
        /// The maximum number of connections from this address wait already.
        case rejected
    }

    /// Half of an address's points are forgotten in this time.
    static let halvedEvery: Duration = .seconds(2)
    /// Points that cause no wait.
    static let freePoints: UInt32 = 16 * pointsOfAbuse
    static let pointsOfAbuse: UInt32 = 16
    /// The wait for each further point, up to `waitMax`.
    static let waitPerPoint: Duration = .microseconds(625)
    static let waitMax: Duration = .seconds(1)
    /// How many connections from one address may wait at once.
    static let waitingMax = 32
    /// How many addresses are tracked. Beyond that, those with the fewest points are forgotten.
    static let addressesMax = 1_024

    private struct Entry {
        var points: UInt32 = 0
        var halvedAt: Instant
        var waiting = 0
    }

    private var entries: [SocketAddress.Host: Entry] = [:]

    private var lastSecond: Instant?
    private var stallEndedAt: Instant?

    /// Around a stall of this process that lasts this long, ended connections do not count as misuse: clients have
    /// given up connections that waited in the listener's backlog.
    private static let stall: Duration = .seconds(3)

    mutating func everySecond(now: Instant) {
        if let lastSecond, now > lastSecond + Self.stall { stallEndedAt = now }
        lastSecond = now
    }

    private func followsStall(_ now: Instant) -> Bool {
        lastSecond.map { now > $0 + Self.stall } == true || stallEndedAt.map { now < $0 + Self.stall } == true
    }

    var addressCount: Int { entries.count }

    mutating func note(_ kind: Kind, of peer: SocketAddress, now: Instant) {
        guard kind.points > 0 else { return }
        if case .end = kind, followsStall(now) { return }
        let host = peer.origin
        settle(host, now)
        if entries[host] == nil, entries.count >= Self.addressesMax { forgetLeast() }
        var entry = entries[host] ?? Entry(halvedAt: now)
        // More points would not make the wait longer.
        entry.points = min(entry.points + kind.points, Self.freePoints + UInt32(Self.waitMax / Self.waitPerPoint))
        entries[host] = entry
    }

    /// Decides about a new connection.
    mutating func evaluate(_ peer: SocketAddress, now: Instant) -> Decision {
        let host = peer.origin
        guard entries[host] != nil else { return .welcome }
        settle(host, now)
        guard let entry = entries[host], entry.points > Self.freePoints else { return .welcome }
        guard entry.waiting < Self.waitingMax else { return .rejected }
        entries[host]?.waiting += 1
        return .waits(Self.waitPerPoint * Int(entry.points - Self.freePoints))
    }

    /// Call this when a connection no longer waits, whatever the reason.
    mutating func hasWaited(_ peer: SocketAddress) { entries[peer.origin]?.waiting -= 1 }

    private mutating func settle(_ host: SocketAddress.Host, _ now: Instant) {
        guard var entry = entries[host] else { return }
        while entry.points > 0, now >= entry.halvedAt + Self.halvedEvery {
            entry.points /= 2
            entry.halvedAt = entry.halvedAt + Self.halvedEvery
        }
        entries[host] = entry.points == 0 && entry.waiting == 0 ? nil : entry
    }

    private mutating func forgetLeast() {
        // Entries with waiting connections must stay, because their count is decremented later.
        let idle = entries.filter { $0.value.waiting == 0 }
        guard let least = idle.min(by: { $0.value.points < $1.value.points }) else { return }
        entries[least.key] = nil
    }
}
