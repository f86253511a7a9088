internal import Protobuf

// Maintenance.Hash and Maintenance.HashKV.

/// Requests a hash of the whole store of one member.
public struct HashRequest: EmptyMessage {
    public init() {}
}

/// A hash that is equal on members with the same state.
public struct HashResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var hash: UInt32 = 0

    public init() {}

    public init(header: ResponseHeader? = nil, hash: UInt32 = 0) {
        self.header = header
        self.hash = hash
    }

    public static let name = "etcdserverpb.HashResponse"
    public static let fields: MessageFields<Self> = [.responseHeader(\.header), .uint32(2, "hash", \.hash)]
}

/// Requests a hash of all keys and versions of one member, up to a revision.
public struct HashKVRequest: DescribedMessage {
    /// The last revision to include; 0 for the current one.
    public var revision: Int64 = 0

    public init() {}

    public init(revision: Int64 = 0) {
        self.revision = revision
    }

    public static let name = "etcdserverpb.HashKVRequest"
    public static let fields: MessageFields<Self> = [.int64(1, "revision", \.revision)]
}

/// A hash that is equal on members for the same revision and compaction.
public struct HashKVResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// Comparable only between members with the same `compactRevision` and `hashRevision`.
    public var hash: UInt32 = 0
    /// The compacted revision from which the hash starts.
    public var compactRevision: Int64 = 0
    /// The last revision that the hash includes.
    public var hashRevision: Int64 = 0

    public init() {}

    public init(
        header: ResponseHeader? = nil, hash: UInt32 = 0, compactRevision: Int64 = 0, hashRevision: Int64 = 0
    ) {
        self.header = header
        self.hash = hash
        self.compactRevision = compactRevision
        self.hashRevision = hashRevision
    }

    public static let name = "etcdserverpb.HashKVResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header), .uint32(2, "hash", \.hash), .int64(3, "compact_revision", \.compactRevision),
        .int64(4, "hash_revision", \.hashRevision),
    ]
}
