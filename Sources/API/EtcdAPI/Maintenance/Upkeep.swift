internal import Protobuf

// Maintenance.Defragment and Maintenance.MoveLeader.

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

    public init(targetID: UInt64 = 0) {
        self.targetID = targetID
    }

    public static let name = "etcdserverpb.MoveLeaderRequest"
    public static let fields: MessageFields<Self> = [.uint64(1, "targetID", \.targetID)]
}

/// Leadership was transferred. Servers leave out the header.
public struct MoveLeaderResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}
