internal import Bytes
public import Raft

/// What each member reports about itself to all others, four times per election timeout. It is not logged, and safety
/// does not depend on it.
public struct HealthReport: Hashable, Sendable {
    /// See ``Options/leaderPriority``.
    public var priority: UInt16 = 1
    /// Whether it would campaign if it were asked to.
    public var mayLead = true
    /// False while its disk is full or its log is incomplete, and while it stops.
    public var acknowledgesWrites = true
    /// Only from the leader: no quorum acknowledges writes.
    public var isWriteOutage = false
    /// How long its log entries have lately taken to become durable.
    public var flushMicroseconds: UInt32 = 0
    /// The longest recent flush. A member counts as better than another only by this value, so that a few lucky flushes
    /// cause no transfer.
    public var worstFlushMicroseconds: UInt32 = 0
    /// The round trip to the nearest voters that make a quorum with it.
    public var roundTripMicroseconds: UInt32 = 0
    public var commit = LogIndex.zero
    /// The members from which reports arrive.
    public var heard: [MemberID] = []
    /// The members whose reports have arrived without a recent interruption.
    public var trusted: [MemberID] = []
    /// The voters among `trusted` that also list the sender as trusted.
    public var reached: [MemberID] = []
    /// The sender's clock in microseconds. `echo` is that of the receiver's last report, plus the time since its arrival; 0 without one.
    public var sentAt: UInt64 = 0
    public var echo: UInt64 = 0
    /// The transfer that the sender has begun.
    public var move: LeaderMove?

    public init() {}

    /// The latency of a write if this member is the leader.
    var latencyMicroseconds: UInt64 { UInt64(flushMicroseconds) + UInt64(roundTripMicroseconds) }
    var worstLatencyMicroseconds: UInt64 { UInt64(worstFlushMicroseconds) + UInt64(roundTripMicroseconds) }
    var isEligible: Bool { mayLead && acknowledgesWrites }
}

extension HealthReport {
    func encode(into bytes: inout [UInt8]) {
        bytes.appendBigEndian(priority)
        bytes.append((mayLead ? 1 : 0) | (acknowledgesWrites ? 2 : 0) | (isWriteOutage ? 4 : 0))
        for number in [flushMicroseconds, worstFlushMicroseconds, roundTripMicroseconds] {
            bytes.appendBigEndian(number)
        }
        for number in [commit.position, sentAt, echo] { bytes.appendBigEndian(number) }
        for members in [heard, trusted, reached] {
            bytes.appendBigEndian(UInt16(members.count))
            for member in members { bytes.appendBigEndian(member.rawValue) }
        }
        bytes.append(move?.reason.rawValue ?? 0)
        guard let move else { return }
        for number in [move.from.rawValue, move.to.rawValue, move.term.number] { bytes.appendBigEndian(number) }
    }

    init?(decoding cursor: inout ByteCursor) {
        guard let priority = cursor.readBigEndian(UInt16.self), let flags = cursor.readBigEndian(UInt8.self), flags < 8,
            let flush = cursor.readBigEndian(UInt32.self), let worstFlush = cursor.readBigEndian(UInt32.self),
            let roundTrip = cursor.readBigEndian(UInt32.self),
            let commit = cursor.readBigEndian(UInt64.self), let sentAt = cursor.readBigEndian(UInt64.self),
            let echo = cursor.readBigEndian(UInt64.self), let heard = Self.members(&cursor),
            let trusted = Self.members(&cursor),
            let reached = Self.members(&cursor), let reason = cursor.readBigEndian(UInt8.self)
        else { return nil }
        (mayLead, acknowledgesWrites, isWriteOutage) = (flags & 1 != 0, flags & 2 != 0, flags & 4 != 0)
        (self.priority, flushMicroseconds, roundTripMicroseconds) = (priority, flush, roundTrip)
        (self.commit, self.sentAt, self.echo, self.heard, self.reached) = (
            LogIndex(commit), sentAt, echo, heard, reached
        )
        (self.trusted, worstFlushMicroseconds) = (trusted, worstFlush)
        guard reason != 0 else { return }
        guard let reason = LeaderMove.Reason(rawValue: reason), let from = cursor.readBigEndian(UInt64.self),
            let to = cursor.readBigEndian(UInt64.self), let term = cursor.readBigEndian(UInt64.self)
        else { return nil }
        move = LeaderMove(from: MemberID(from), to: MemberID(to), term: Term(term), reason: reason)
    }

    private static func members(_ cursor: inout ByteCursor) -> [MemberID]? {
        guard let count = cursor.readBigEndian(UInt16.self), count <= 2 * Configuration.membersMax else { return nil }
        var members: [MemberID] = []
        for _ in 0..<count {
            guard let number = cursor.readBigEndian(UInt64.self) else { return nil }
            members.append(MemberID(number))
        }
        return members
    }
}
