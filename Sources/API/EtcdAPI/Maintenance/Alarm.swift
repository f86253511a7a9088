public import Protobuf

// Maintenance.Alarm.

/// The kind of alarm.
public struct AlarmType: ProtobufEnum {
    public var rawValue: Int32

    public init(rawValue: Int32) { self.rawValue = rawValue }

    /// In a request: any kind.
    public static let none = AlarmType(rawValue: 0)
    /// The store has reached its quota. Writes are rejected.
    public static let noSpace = AlarmType(rawValue: 1)
    /// The member's state differs from the state of the other members.
    public static let corrupt = AlarmType(rawValue: 2)

    public static var definedNumbers: ClosedRange<Int32> { 0...2 }
}

/// Lists, raises or clears alarms.
public struct AlarmRequest: DescribedMessage {
    public var action = AlarmAction.get
    /// The member; 0 for all.
    public var memberID: UInt64 = 0
    /// The kind of alarm; `none` for all.
    public var alarm = AlarmType.none

    public init() {}

    public init(action: AlarmAction = .get, memberID: UInt64 = 0, alarm: AlarmType = .none) {
        self.action = action
        self.memberID = memberID
        self.alarm = alarm
    }

    public static let name = "etcdserverpb.AlarmRequest"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "action", "etcdserverpb.AlarmRequest.AlarmAction", \.action),
        .uint64(2, "memberID", \.memberID), .enumeration(3, "alarm", "etcdserverpb.AlarmType", \.alarm),
    ]
}

extension AlarmRequest {
    /// The action of an alarm request.
    public struct AlarmAction: ProtobufEnum {
        public var rawValue: Int32

        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let get = AlarmAction(rawValue: 0)
        public static let activate = AlarmAction(rawValue: 1)
        public static let deactivate = AlarmAction(rawValue: 2)

        public static var definedNumbers: ClosedRange<Int32> { 0...2 }
    }
}

/// One alarm of one member.
public struct AlarmMember: DescribedMessage {
    public var memberID: UInt64 = 0
    public var alarm = AlarmType.none

    public init() {}

    public init(memberID: UInt64 = 0, alarm: AlarmType = .none) {
        self.memberID = memberID
        self.alarm = alarm
    }

    public static let name = "etcdserverpb.AlarmMember"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "memberID", \.memberID), .enumeration(2, "alarm", "etcdserverpb.AlarmType", \.alarm),
    ]
}

/// The alarms that were listed, raised or cleared.
public struct AlarmResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var alarms: [AlarmMember] = []

    public init() {}

    public init(header: ResponseHeader? = nil, alarms: [AlarmMember] = []) {
        self.header = header
        self.alarms = alarms
    }

    public static let name = "etcdserverpb.AlarmResponse"
    public static let fields: MessageFields<Self> = [.responseHeader(\.header), .messages(2, "alarms", \.alarms)]
}
