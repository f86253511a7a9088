// swift-format-ignore-file
// Generated from Definitions/etcd/lease.proto. Change that file, and run `swift run APIGenerator`.

public import Protobuf

/// Creates a lease, which expires unless it is kept alive.
public struct LeaseGrantRequest: DescribedMessage {
    /// The time to live in seconds; the server may grant more.
    public var ttl: Int64 = 0
    /// The lease ID to use; 0 to let the server choose one.
    public var id: Int64 = 0

    public init() {}

    public init(
        ttl: Int64 = 0,
        id: Int64 = 0
    ) {
        self.ttl = ttl
        self.id = id
    }

    public static let name = "etcdserverpb.LeaseGrantRequest"
    public static let fields: MessageFields<Self> = [
        .int64(1, "TTL", \.ttl),
        .int64(2, "ID", \.id),
    ]
}

/// The granted lease.
public struct LeaseGrantResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var id: Int64 = 0
    /// The granted time to live, in seconds.
    public var ttl: Int64 = 0
    /// Always empty: errors are returned as the status of the call.
    public var error: String = ""

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        id: Int64 = 0,
        ttl: Int64 = 0,
        error: String = ""
    ) {
        self.header = header
        self.id = id
        self.ttl = ttl
        self.error = error
    }

    public static let name = "etcdserverpb.LeaseGrantResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .int64(2, "ID", \.id),
        .int64(3, "TTL", \.ttl),
        .string(4, "error", \.error),
    ]
}

/// Ends a lease and deletes the keys attached to it, at one revision.
public struct LeaseRevokeRequest: DescribedMessage {
    public var id: Int64 = 0

    public init() {}

    public init(
        id: Int64 = 0
    ) {
        self.id = id
    }

    public static let name = "etcdserverpb.LeaseRevokeRequest"
    public static let fields: MessageFields<Self> = [
        .int64(1, "ID", \.id),
    ]
}

/// The lease and its keys were deleted.
public struct LeaseRevokeResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// The remaining time of a lease at one moment.
public struct LeaseCheckpoint: DescribedMessage {
    public var id: Int64 = 0
    /// The remaining time, in seconds.
    public var remainingTTL: Int64 = 0

    public init() {}

    public init(
        id: Int64 = 0,
        remainingTTL: Int64 = 0
    ) {
        self.id = id
        self.remainingTTL = remainingTTL
    }

    public static let name = "etcdserverpb.LeaseCheckpoint"
    public static let fields: MessageFields<Self> = [
        .int64(1, "ID", \.id),
        .int64(2, "remaining_TTL", \.remainingTTL),
    ]
}

/// Records the remaining time of leases, so that a new leader need not restart them with their full time.
public struct LeaseCheckpointRequest: DescribedMessage {
    public var checkpoints: [LeaseCheckpoint] = []

    public init() {}

    public init(
        checkpoints: [LeaseCheckpoint] = []
    ) {
        self.checkpoints = checkpoints
    }

    public static let name = "etcdserverpb.LeaseCheckpointRequest"
    public static let fields: MessageFields<Self> = [
        .messages(1, "checkpoints", \.checkpoints),
    ]
}

/// The checkpoints were recorded.
public struct LeaseCheckpointResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Renews a lease for its full time to live.
public struct LeaseKeepAliveRequest: ProtobufMessage {
    public var id: Int64 = 0

    public init() {}

    public init(
        id: Int64 = 0
    ) {
        self.id = id
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.id)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.id)
    }
}

/// The lease was renewed. If the time to live is 0, the lease does not exist.
public struct LeaseKeepAliveResponse: ProtobufMessage {
    public var header: ResponseHeader?
    public var id: Int64 = 0
    /// The granted time to live in seconds, counted from now; 0 if there is no such lease.
    public var ttl: Int64 = 0

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        id: Int64 = 0,
        ttl: Int64 = 0
    ) {
        self.header = header
        self.id = id
        self.ttl = ttl
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.header)
            case 2: try reader.read(into: &self.id)
            case 3: try reader.read(into: &self.ttl)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.header)
        bytes.appendField(2, self.id)
        bytes.appendField(3, self.ttl)
    }
}

/// Requests the remaining time of a lease.
public struct LeaseTimeToLiveRequest: DescribedMessage {
    public var id: Int64 = 0
    /// Whether to return the keys attached to the lease.
    public var keys: Bool = false

    public init() {}

    public init(
        id: Int64 = 0,
        keys: Bool = false
    ) {
        self.id = id
        self.keys = keys
    }

    public static let name = "etcdserverpb.LeaseTimeToLiveRequest"
    public static let fields: MessageFields<Self> = [
        .int64(1, "ID", \.id),
        .bool(2, "keys", \.keys),
    ]
}

/// The remaining time of a lease. A time to live of −1 means that there is no such lease.
public struct LeaseTimeToLiveResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var id: Int64 = 0
    /// The remaining time in whole seconds; −1 if there is no such lease.
    public var ttl: Int64 = 0
    /// The granted time to live, in seconds.
    public var grantedTTL: Int64 = 0
    public var keys: [[UInt8]] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        id: Int64 = 0,
        ttl: Int64 = 0,
        grantedTTL: Int64 = 0,
        keys: [[UInt8]] = []
    ) {
        self.header = header
        self.id = id
        self.ttl = ttl
        self.grantedTTL = grantedTTL
        self.keys = keys
    }

    public static let name = "etcdserverpb.LeaseTimeToLiveResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .int64(2, "ID", \.id),
        .int64(3, "TTL", \.ttl),
        .int64(4, "grantedTTL", \.grantedTTL),
        .byteStrings(5, "keys", \.keys),
    ]
}

/// Requests all leases.
public struct LeaseLeasesRequest: EmptyMessage {
    public init() {}
}

/// One element of the list of leases.
public struct LeaseStatus: DescribedMessage {
    public var id: Int64 = 0

    public init() {}

    public init(
        id: Int64 = 0
    ) {
        self.id = id
    }

    public static let name = "etcdserverpb.LeaseStatus"
    public static let fields: MessageFields<Self> = [
        .int64(1, "ID", \.id),
    ]
}

/// All leases.
public struct LeaseLeasesResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var leases: [LeaseStatus] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        leases: [LeaseStatus] = []
    ) {
        self.header = header
        self.leases = leases
    }

    public static let name = "etcdserverpb.LeaseLeasesResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .messages(2, "leases", \.leases),
    ]
}
