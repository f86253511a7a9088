internal import Protobuf

// Messages that etcd defines next to its Lease service. No method uses them.

/// The remaining time of a lease at one moment.
public struct LeaseCheckpoint: DescribedMessage {
    public var id: Int64 = 0
    /// The remaining time, in seconds.
    public var remainingTTL: Int64 = 0

    public init() {}

    public init(id: Int64 = 0, remainingTTL: Int64 = 0) {
        self.id = id
        self.remainingTTL = remainingTTL
    }

    public static let name = "etcdserverpb.LeaseCheckpoint"
    public static let fields: MessageFields<Self> = [
        .int64(1, "ID", \.id), .int64(2, "remaining_TTL", \.remainingTTL),
    ]
}

/// Records the remaining time of leases, so that a new leader need not restart them with their full time.
public struct LeaseCheckpointRequest: DescribedMessage {
    public var checkpoints: [LeaseCheckpoint] = []

    public init() {}

    public init(checkpoints: [LeaseCheckpoint] = []) {
        self.checkpoints = checkpoints
    }

    public static let name = "etcdserverpb.LeaseCheckpointRequest"
    public static let fields: MessageFields<Self> = [.messages(1, "checkpoints", \.checkpoints)]
}

/// The checkpoints were recorded.
public struct LeaseCheckpointResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}
