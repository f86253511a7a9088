// swift-format-ignore-file
// Generated from Definitions/etcd/election.proto. Change that file, and run `swift run APIGenerator`.

public import Protobuf

/// Waits until the caller has won an election.
public struct CampaignRequest: DescribedMessage {
    /// The name of the election. The winner's key starts with it.
    public var name: [UInt8] = []
    /// The lease that limits the leadership; 0 to let the server create one.
    public var lease: Int64 = 0
    /// The value that the winner proclaims first.
    public var value: [UInt8] = []

    public init() {}

    public init(
        name: [UInt8] = [],
        lease: Int64 = 0,
        value: [UInt8] = []
    ) {
        self.name = name
        self.lease = lease
        self.value = value
    }

    public static let name = "v3electionpb.CampaignRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "name", \.name),
        .int64(2, "lease", \.lease),
        .bytes(3, "value", \.value),
    ]
}

/// The caller has won the election.
public struct CampaignResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var leader: LeaderKey?

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        leader: LeaderKey? = nil
    ) {
        self.header = header
        self.leader = leader
    }

    public static let name = "v3electionpb.CampaignResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .message(2, "leader", \.leader),
    ]
}

/// Identifies a leadership. It is valid while the key exists with this create revision.
public struct LeaderKey: DescribedMessage {
    public var name: [UInt8] = []
    public var key: [UInt8] = []
    /// The create revision of the key.
    public var revision: Int64 = 0
    public var lease: Int64 = 0

    public init() {}

    public init(
        name: [UInt8] = [],
        key: [UInt8] = [],
        revision: Int64 = 0,
        lease: Int64 = 0
    ) {
        self.name = name
        self.key = key
        self.revision = revision
        self.lease = lease
    }

    public static let name = "v3electionpb.LeaderKey"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "name", \.name),
        .bytes(2, "key", \.key),
        .int64(3, "rev", \.revision),
        .int64(4, "lease", \.lease),
    ]
}

/// Requests the winner of an election, once or, with `Observe`, continuously.
public struct LeaderRequest: DescribedMessage {
    public var name: [UInt8] = []

    public init() {}

    public init(
        name: [UInt8] = []
    ) {
        self.name = name
    }

    public static let name = "v3electionpb.LeaderRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "name", \.name),
    ]
}

/// The winner's key and proclaimed value.
public struct LeaderResponse: ProtobufMessage {
    public var header: ResponseHeader?
    public var kv: KeyValue?

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        kv: KeyValue? = nil
    ) {
        self.header = header
        self.kv = kv
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &self.header)
            case 2: try reader.read(into: &self.kv)
            default: try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, self.header)
        bytes.appendField(2, self.kv)
    }
}

/// Gives up the leadership.
public struct ResignRequest: DescribedMessage {
    public var leader: LeaderKey?

    public init() {}

    public init(
        leader: LeaderKey? = nil
    ) {
        self.leader = leader
    }

    public static let name = "v3electionpb.ResignRequest"
    public static let fields: MessageFields<Self> = [
        .message(1, "leader", \.leader),
    ]
}

/// The caller is no longer the winner.
public struct ResignResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Changes the winner's proclaimed value without a new election.
public struct ProclaimRequest: DescribedMessage {
    public var leader: LeaderKey?
    public var value: [UInt8] = []

    public init() {}

    public init(
        leader: LeaderKey? = nil,
        value: [UInt8] = []
    ) {
        self.leader = leader
        self.value = value
    }

    public static let name = "v3electionpb.ProclaimRequest"
    public static let fields: MessageFields<Self> = [
        .message(1, "leader", \.leader),
        .bytes(2, "value", \.value),
    ]
}

/// The new value is proclaimed.
public struct ProclaimResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// v3electionpb.Election.
extension AnyMethod {
    public static let electionCampaign = Method<CampaignRequest, CampaignResponse>(
        "/v3electionpb.Election/Campaign", .waiting, json: .etcd(["/v3/election/campaign"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: [.write])
    public static let electionProclaim = Method<ProclaimRequest, ProclaimResponse>(
        "/v3electionpb.Election/Proclaim", .unary, json: .etcd(["/v3/election/proclaim"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    public static let electionLeader = Method<LeaderRequest, LeaderResponse>(
        "/v3electionpb.Election/Leader", .unary, json: .etcd(["/v3/election/leader"]), page: .none,
        access: .byContents, effect: .read, needs: [.read])
    public static let electionObserve = Method<LeaderRequest, LeaderResponse>(
        "/v3electionpb.Election/Observe", .serverStreaming, json: .etcd(["/v3/election/observe"]), page: .none,
        access: .byContents, effect: .read, needs: [.read])
    public static let electionResign = Method<ResignRequest, ResignResponse>(
        "/v3electionpb.Election/Resign", .unary, json: .etcd(["/v3/election/resign"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
}
