internal import Coordination

/// The state of a member for its health endpoints.
public struct HealthFacts: Hashable, Sendable {
    public enum Alarm: String, Hashable, Sendable, CaseIterable {
        case noSpace = "NOSPACE"
        case corrupt = "CORRUPT"
    }

    /// The result of a read that was made to test the store.
    public enum ReadResult: Hashable, Sendable {
        case succeeded
        case failed(reason: String)
    }

    public var hasLeader: Bool
    /// Whether the leader has no quorum that acknowledges writes.
    public var isWriteOutage = false
    public var isLearner: Bool
    /// Active alarms that concern this member.
    public var alarms: [Alarm]
    /// Why this member's disk accepts no more data; nil while it does.
    public var diskFullReason: String?
    /// What this member's log has lost and not recovered yet; nil if the log is complete.
    public var lossReason: String?
    /// A read of the local state; nil when none was made.
    public var serializableRead: ReadResult?
    /// A read that the leader confirmed; nil when none was made.
    public var linearizableRead: ReadResult?

    public init(
        hasLeader: Bool, isLearner: Bool = false, alarms: [Alarm] = [], diskFullReason: String? = nil,
        lossReason: String? = nil, serializableRead: ReadResult? = nil, linearizableRead: ReadResult? = nil
    ) {
        self.hasLeader = hasLeader
        self.isLearner = isLearner
        self.alarms = alarms
        self.diskFullReason = diskFullReason
        self.lossReason = lossReason
        self.serializableRead = serializableRead
        self.linearizableRead = linearizableRead
    }
}

extension HealthFacts {
    /// NOSPACE of any member stops the writes of all. CORRUPT of another member does not affect this one.
    static func alarms(_ raised: [Coordination.Alarm], concerning member: UInt64) -> [Alarm] {
        raised.compactMap { alarm in
            switch alarm.kind {
            case .noSpace: .noSpace
            case .corrupt: alarm.member == member || alarm.member == Coordination.Alarm.everyone ? .corrupt : nil
            }
        }
    }
}
