internal import EtcdAPI

/// A problem of a member that restricts the whole cluster until the alarm is cleared.
public struct Alarm: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        /// The store has reached its quota: writes that need space fail, deletions still work.
        case noSpace
        /// The member's data differs from that of the other members.
        case corrupt
        /// A kind that this client does not know, by its number.
        case other(Int32)
    }

    public var member: MemberID
    public var kind: Kind

    public init(_ kind: Kind, of member: MemberID) {
        self.member = member
        self.kind = kind
    }

    init(_ message: AlarmMember) {
        member = MemberID(message.memberID)
        kind =
            switch message.alarm {
            case .noSpace: .noSpace
            case .corrupt: .corrupt
            default: .other(message.alarm.rawValue)
            }
    }

    var type: AlarmType {
        switch kind {
        case .noSpace: .noSpace
        case .corrupt: .corrupt
        case .other(let number): AlarmType(rawValue: number)
        }
    }
}

extension HoldfastClient {
    /// Returns all active alarms.
    public func alarms() async throws(HoldfastError) -> [Alarm] {
        try await alarms(within: configuration.requestTimeout)
    }

    package func alarms(within timeout: Duration) async throws(HoldfastError) -> [Alarm] {
        let response: AlarmResponse = try await read(.alarm, AlarmRequest(), within: timeout)
        return response.alarms.map(Alarm.init)
    }

    /// Clears an alarm. Remove its cause first: otherwise the alarm is raised again.
    ///
    /// It fails for a CORRUPT alarm that the cluster has raised, which ends when its member is removed.
    public func disarm(_ alarm: Alarm) async throws(HoldfastError) {
        let request = AlarmRequest(action: .deactivate, memberID: alarm.member.number, alarm: alarm.type)
        _ = try await write(.alarm, request)
    }
}
