internal import Protobuf

// Maintenance.Status.

/// Requests the status of one member.
public struct StatusRequest: EmptyMessage {
    public init() {}
}

/// The status of the member and of its cluster, as the member knows it.
public struct StatusResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The server version, from which clients derive the supported features. Must be a semantic version.
    public var version = ""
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
    public var isLearner = false
    /// The version of the storage format.
    public var storageVersion = ""
    /// The store quota in bytes. Writes are rejected when it is reached.
    public var dbSizeQuota: Int64 = 0
    public var downgradeInfo: DowngradeInfo?

    public init() {}

    public init(
        header: ResponseHeader? = nil, version: String = "", dbSize: Int64 = 0, leader: UInt64 = 0,
        raftIndex: UInt64 = 0, raftTerm: UInt64 = 0, raftAppliedIndex: UInt64 = 0, errors: [String] = [],
        dbSizeInUse: Int64 = 0, isLearner: Bool = false, storageVersion: String = "", dbSizeQuota: Int64 = 0,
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
        .responseHeader(\.header), .string(2, "version", \.version), .int64(3, "dbSize", \.dbSize),
        .uint64(4, "leader", \.leader), .uint64(5, "raftIndex", \.raftIndex), .uint64(6, "raftTerm", \.raftTerm),
        .uint64(7, "raftAppliedIndex", \.raftAppliedIndex), .strings(8, "errors", \.errors),
        .int64(9, "dbSizeInUse", \.dbSizeInUse), .bool(10, "isLearner", \.isLearner),
        .string(11, "storageVersion", \.storageVersion), .int64(12, "dbSizeQuota", \.dbSizeQuota),
        .message(13, "downgradeInfo", \.downgradeInfo),
    ]
}
