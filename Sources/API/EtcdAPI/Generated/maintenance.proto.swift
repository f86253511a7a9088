// swift-format-ignore-file
// Generated from Definitions/etcd/maintenance.proto. Change that file, and run `swift run APIGenerator`.

public import Protobuf

/// Requests a hash of the whole store of one member.
public struct HashRequest: EmptyMessage {
    public init() {}
}

/// Requests a hash of all keys and versions of one member, up to a revision.
public struct HashKVRequest: DescribedMessage {
    /// The last revision to include; 0 for the current one.
    public var revision: Int64 = 0

    public init() {}

    public init(
        revision: Int64 = 0
    ) {
        self.revision = revision
    }

    public static let name = "etcdserverpb.HashKVRequest"
    public static let fields: MessageFields<Self> = [
        .int64(1, "revision", \.revision),
    ]
}

/// A hash that is equal on members for the same revision and compaction.
public struct HashKVResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// Comparable only between members with the same `compact_revision` and `hash_revision`.
    public var hash: UInt32 = 0
    /// The compacted revision from which the hash starts.
    public var compactRevision: Int64 = 0
    /// The last revision that the hash includes.
    public var hashRevision: Int64 = 0

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        hash: UInt32 = 0,
        compactRevision: Int64 = 0,
        hashRevision: Int64 = 0
    ) {
        self.header = header
        self.hash = hash
        self.compactRevision = compactRevision
        self.hashRevision = hashRevision
    }

    public static let name = "etcdserverpb.HashKVResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .uint32(2, "hash", \.hash),
        .int64(3, "compact_revision", \.compactRevision),
        .int64(4, "hash_revision", \.hashRevision),
    ]
}

/// A hash that is equal on members with the same state.
public struct HashResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var hash: UInt32 = 0

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        hash: UInt32 = 0
    ) {
        self.header = header
        self.hash = hash
    }

    public static let name = "etcdserverpb.HashResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .uint32(2, "hash", \.hash),
    ]
}

/// Requests that the member releases unused disk space.
public struct DefragmentRequest: EmptyMessage {
    public init() {}
}

/// The space was released. Servers leave out the header.
public struct DefragmentResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Transfers leadership to another member. Only the leader accepts this request.
public struct MoveLeaderRequest: DescribedMessage {
    public var targetID: UInt64 = 0

    public init() {}

    public init(
        targetID: UInt64 = 0
    ) {
        self.targetID = targetID
    }

    public static let name = "etcdserverpb.MoveLeaderRequest"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "targetID", \.targetID),
    ]
}

/// Leadership was transferred. Servers leave out the header.
public struct MoveLeaderResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Lists, raises or clears alarms.
public struct AlarmRequest: DescribedMessage {
    public var action: AlarmRequest.AlarmAction = .get
    /// The member; 0 for all.
    public var memberID: UInt64 = 0
    /// The kind of alarm; NONE for all.
    public var alarm: AlarmType = .none

    public init() {}

    public init(
        action: AlarmRequest.AlarmAction = .get,
        memberID: UInt64 = 0,
        alarm: AlarmType = .none
    ) {
        self.action = action
        self.memberID = memberID
        self.alarm = alarm
    }

    public static let name = "etcdserverpb.AlarmRequest"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "action", "etcdserverpb.AlarmRequest.AlarmAction", \.action),
        .uint64(2, "memberID", \.memberID),
        .enumeration(3, "alarm", "etcdserverpb.AlarmType", \.alarm),
    ]
}

extension AlarmRequest {
    /// The action of an alarm request.
    public struct AlarmAction: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let get = Self(rawValue: 0)
        public static let activate = Self(rawValue: 1)
        public static let deactivate = Self(rawValue: 2)

        public static var definedNumbers: ClosedRange<Int32> { 0...2 }
    }
}

/// One alarm of one member.
public struct AlarmMember: DescribedMessage {
    public var memberID: UInt64 = 0
    public var alarm: AlarmType = .none

    public init() {}

    public init(
        memberID: UInt64 = 0,
        alarm: AlarmType = .none
    ) {
        self.memberID = memberID
        self.alarm = alarm
    }

    public static let name = "etcdserverpb.AlarmMember"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "memberID", \.memberID),
        .enumeration(2, "alarm", "etcdserverpb.AlarmType", \.alarm),
    ]
}

/// The alarms that were listed, raised or cleared.
public struct AlarmResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var alarms: [AlarmMember] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        alarms: [AlarmMember] = []
    ) {
        self.header = header
        self.alarms = alarms
    }

    public static let name = "etcdserverpb.AlarmResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .messages(2, "alarms", \.alarms),
    ]
}

/// Starts or cancels a downgrade of the cluster to an older release.
public struct DowngradeRequest: DescribedMessage {
    public var action: DowngradeRequest.DowngradeAction = .validate
    /// The version to downgrade to.
    public var version: String = ""

    public init() {}

    public init(
        action: DowngradeRequest.DowngradeAction = .validate,
        version: String = ""
    ) {
        self.action = action
        self.version = version
    }

    public static let name = "etcdserverpb.DowngradeRequest"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "action", "etcdserverpb.DowngradeRequest.DowngradeAction", \.action),
        .string(2, "version", \.version),
    ]
}

extension DowngradeRequest {
    /// The action of a downgrade request.
    public struct DowngradeAction: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let validate = Self(rawValue: 0)
        public static let enable = Self(rawValue: 1)
        public static let cancel = Self(rawValue: 2)

        public static var definedNumbers: ClosedRange<Int32> { 0...2 }
    }
}

/// The downgrade was accepted.
public struct DowngradeResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The current version of the cluster.
    public var version: String = ""

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        version: String = ""
    ) {
        self.header = header
        self.version = version
    }

    public static let name = "etcdserverpb.DowngradeResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .string(2, "version", \.version),
    ]
}

/// Proposes a version only to check whether every member supports it.
public struct DowngradeVersionTestRequest: DescribedMessage {
    public var version: String = ""

    public init() {}

    public init(
        version: String = ""
    ) {
        self.version = version
    }

    public static let name = "etcdserverpb.DowngradeVersionTestRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "ver", \.version),
    ]
}

/// Requests the status of one member.
public struct StatusRequest: EmptyMessage {
    public init() {}
}

/// The status of the member and of its cluster, as the member knows it.
public struct StatusResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The server version, from which clients derive the supported features. Must be a semantic version.
    public var version: String = ""
    /// The size of the store in bytes, as counted against the quota.
    public var dbSize: Int64 = 0
    /// The leader's ID; 0 if none is known.
    public var leader: UInt64 = 0
    /// The index of the last committed log entry.
    public var raftIndex: UInt64 = 0
    public var raftTerm: UInt64 = 0
    /// The index of the last applied log entry.
    public var raftAppliedIndex: UInt64 = 0
    /// The member's current problems, for people.
    public var errors: [String] = []
    /// The size of the store in bytes without free space.
    public var dbSizeInUse: Int64 = 0
    public var isLearner: Bool = false
    /// The version of the storage format.
    public var storageVersion: String = ""
    /// The store quota in bytes. Writes are rejected when it is reached.
    public var dbSizeQuota: Int64 = 0
    public var downgradeInfo: DowngradeInfo?

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        version: String = "",
        dbSize: Int64 = 0,
        leader: UInt64 = 0,
        raftIndex: UInt64 = 0,
        raftTerm: UInt64 = 0,
        raftAppliedIndex: UInt64 = 0,
        errors: [String] = [],
        dbSizeInUse: Int64 = 0,
        isLearner: Bool = false,
        storageVersion: String = "",
        dbSizeQuota: Int64 = 0,
        downgradeInfo: DowngradeInfo? = nil
    ) {
        self.header = header
        self.version = version
        self.dbSize = dbSize
        self.leader = leader
        self.raftIndex = raftIndex
        self.raftTerm = raftTerm
        self.raftAppliedIndex = raftAppliedIndex
        self.errors = errors
        self.dbSizeInUse = dbSizeInUse
        self.isLearner = isLearner
        self.storageVersion = storageVersion
        self.dbSizeQuota = dbSizeQuota
        self.downgradeInfo = downgradeInfo
    }

    public static let name = "etcdserverpb.StatusResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .string(2, "version", \.version),
        .int64(3, "dbSize", \.dbSize),
        .uint64(4, "leader", \.leader),
        .uint64(5, "raftIndex", \.raftIndex),
        .uint64(6, "raftTerm", \.raftTerm),
        .uint64(7, "raftAppliedIndex", \.raftAppliedIndex),
        .strings(8, "errors", \.errors),
        .int64(9, "dbSizeInUse", \.dbSizeInUse),
        .bool(10, "isLearner", \.isLearner),
        .string(11, "storageVersion", \.storageVersion),
        .int64(12, "dbSizeQuota", \.dbSizeQuota),
        .message(13, "downgradeInfo", \.downgradeInfo),
    ]
}

/// Whether a downgrade is in progress.
public struct DowngradeInfo: DescribedMessage {
    public var enabled: Bool = false
    public var targetVersion: String = ""

    public init() {}

    public init(
        enabled: Bool = false,
        targetVersion: String = ""
    ) {
        self.enabled = enabled
        self.targetVersion = targetVersion
    }

    public static let name = "etcdserverpb.DowngradeInfo"
    public static let fields: MessageFields<Self> = [
        .bool(1, "enabled", \.enabled),
        .string(2, "targetVersion", \.targetVersion),
    ]
}

/// The kind of alarm.
public struct AlarmType: ProtobufEnum {
    public var rawValue: Int32

    @inlinable @inline(__always)
    public init(rawValue: Int32) { self.rawValue = rawValue }

    /// In a request: any kind.
    public static let none = Self(rawValue: 0)
    /// The store has reached its quota. Writes are rejected.
    public static let noSpace = Self(rawValue: 1)
    /// The member's state differs from the state of the other members.
    public static let corrupt = Self(rawValue: 2)

    public static var definedNumbers: ClosedRange<Int32> { 0...2 }
}

/// etcdserverpb.Maintenance.
extension AnyMethod {
    /// Every user may list alarms; only root may change them.
    public static let alarm = Method<AlarmRequest, AlarmResponse>(
        "/etcdserverpb.Maintenance/Alarm", .unary, json: .etcd(["/v3/maintenance/alarm"]), page: .none,
        access: .anyUser, effect: .plainWrite, needs: [.administration])
    public static let status = Method<StatusRequest, StatusResponse>(
        "/etcdserverpb.Maintenance/Status", .unary, json: .etcd(["/v3/maintenance/status"]), page: .none,
        access: .anyUser, effect: .read, needs: [])
    public static let defragment = Method<DefragmentRequest, DefragmentResponse>(
        "/etcdserverpb.Maintenance/Defragment", .unary, json: .etcd(["/v3/maintenance/defragment"]), page: .none,
        access: .root, effect: .plainWrite, needs: MemberRequirements([.read]).subtracting([.noCorruptAlarm, .current, .voter, .noMigration]))
    public static let hash = Method<HashRequest, HashResponse>(
        "/etcdserverpb.Maintenance/Hash", .unary, json: .etcd(["/v3/maintenance/hash"]), page: .none,
        access: .root, effect: .read, needs: MemberRequirements([.read]).subtracting([.noCorruptAlarm, .current]))
    public static let hashKV = Method<HashKVRequest, HashKVResponse>(
        "/etcdserverpb.Maintenance/HashKV", .unary, json: .etcd(["/v3/maintenance/hashkv"]), page: .none,
        access: .root, effect: .read, needs: MemberRequirements([.read]).subtracting([.noCorruptAlarm, .current]))
    /// The service rejects the call at a corrupt member, unless the call ignores the alarm.
    public static let snapshot = Method<SnapshotRequest, SnapshotResponse>(
        "/etcdserverpb.Maintenance/Snapshot", .serverStreaming, json: .etcd(["/v3/maintenance/snapshot"]), page: .none,
        access: .root, effect: .read, needs: MemberRequirements([.read]).subtracting([.noCorruptAlarm, .voter, .floor, .current]))
    public static let moveLeader = Method<MoveLeaderRequest, MoveLeaderResponse>(
        "/etcdserverpb.Maintenance/MoveLeader", .unary, json: .etcd(["/v3/maintenance/transfer-leadership"]), page: .none,
        access: .root, effect: .plainWrite, needs: [.administration, .readFirst])
    public static let downgrade = Method<DowngradeRequest, DowngradeResponse>(
        "/etcdserverpb.Maintenance/Downgrade", .unary, json: .etcd(["/v3/maintenance/downgrade"]), page: .none,
        access: .root, effect: .plainWrite, needs: MemberRequirements([.read]).subtracting([.noCorruptAlarm]))
}
