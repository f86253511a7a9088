// swift-format-ignore-file
// Generated from Definitions/etcd/cluster.proto. Change that file, and run `swift run APIGenerator`.

internal import Protobuf

/// A member as listed in the cluster's configuration.
public struct Member: DescribedMessage {
    public var id: UInt64 = 0
    /// Empty until the member has started for the first time.
    public var name: String = ""
    public var peerURLs: [String] = []
    public var clientURLs: [String] = []
    /// Whether the member receives the log but does not vote.
    public var isLearner: Bool = false

    public init() {}

    public init(
        id: UInt64 = 0,
        name: String = "",
        peerURLs: [String] = [],
        clientURLs: [String] = [],
        isLearner: Bool = false
    ) {
        self.id = id
        self.name = name
        self.peerURLs = peerURLs
        self.clientURLs = clientURLs
        self.isLearner = isLearner
    }

    public static let name = "etcdserverpb.Member"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "ID", \.id),
        .string(2, "name", \.name),
        .strings(3, "peerURLs", \.peerURLs),
        .strings(4, "clientURLs", \.clientURLs),
        .bool(5, "isLearner", \.isLearner),
    ]
}

/// Adds a member, which must then be started.
public struct MemberAddRequest: DescribedMessage {
    public var peerURLs: [String] = []
    public var isLearner: Bool = false

    public init() {}

    public init(
        peerURLs: [String] = [],
        isLearner: Bool = false
    ) {
        self.peerURLs = peerURLs
        self.isLearner = isLearner
    }

    public static let name = "etcdserverpb.MemberAddRequest"
    public static let fields: MessageFields<Self> = [
        .strings(1, "peerURLs", \.peerURLs),
        .bool(2, "isLearner", \.isLearner),
    ]
}

/// The new member, and all members including it.
public struct MemberAddResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var member: Member?
    public var members: [Member] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        member: Member? = nil,
        members: [Member] = []
    ) {
        self.header = header
        self.member = member
        self.members = members
    }

    public static let name = "etcdserverpb.MemberAddResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .message(2, "member", \.member),
        .messages(3, "members", \.members),
    ]
}

/// Removes a member.
public struct MemberRemoveRequest: DescribedMessage {
    public var id: UInt64 = 0

    public init() {}

    public init(
        id: UInt64 = 0
    ) {
        self.id = id
    }

    public static let name = "etcdserverpb.MemberRemoveRequest"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "ID", \.id),
    ]
}

/// The remaining members.
public struct MemberRemoveResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var members: [Member] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        members: [Member] = []
    ) {
        self.header = header
        self.members = members
    }

    public static let name = "etcdserverpb.MemberRemoveResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .messages(2, "members", \.members),
    ]
}

/// Changes the peer addresses of a member.
public struct MemberUpdateRequest: DescribedMessage {
    public var id: UInt64 = 0
    public var peerURLs: [String] = []

    public init() {}

    public init(
        id: UInt64 = 0,
        peerURLs: [String] = []
    ) {
        self.id = id
        self.peerURLs = peerURLs
    }

    public static let name = "etcdserverpb.MemberUpdateRequest"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "ID", \.id),
        .strings(2, "peerURLs", \.peerURLs),
    ]
}

/// All members after the change.
public struct MemberUpdateResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var members: [Member] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        members: [Member] = []
    ) {
        self.header = header
        self.members = members
    }

    public static let name = "etcdserverpb.MemberUpdateResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .messages(2, "members", \.members),
    ]
}

/// Requests all members.
public struct MemberListRequest: DescribedMessage {
    /// Whether to read the member list from the whole cluster instead of from this member alone.
    public var linearizable: Bool = false

    public init() {}

    public init(
        linearizable: Bool = false
    ) {
        self.linearizable = linearizable
    }

    public static let name = "etcdserverpb.MemberListRequest"
    public static let fields: MessageFields<Self> = [
        .bool(1, "linearizable", \.linearizable),
    ]
}

/// All members.
public struct MemberListResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var members: [Member] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        members: [Member] = []
    ) {
        self.header = header
        self.members = members
    }

    public static let name = "etcdserverpb.MemberListResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .messages(2, "members", \.members),
    ]
}

/// Promotes a learner to a voter.
public struct MemberPromoteRequest: DescribedMessage {
    public var id: UInt64 = 0

    public init() {}

    public init(
        id: UInt64 = 0
    ) {
        self.id = id
    }

    public static let name = "etcdserverpb.MemberPromoteRequest"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "ID", \.id),
    ]
}

/// All members after the promotion.
public struct MemberPromoteResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var members: [Member] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        members: [Member] = []
    ) {
        self.header = header
        self.members = members
    }

    public static let name = "etcdserverpb.MemberPromoteResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .messages(2, "members", \.members),
    ]
}

/// etcdserverpb.Cluster.
extension AnyMethod {
    public static let memberAdd = Method<MemberAddRequest, MemberAddResponse>(
        "/etcdserverpb.Cluster/MemberAdd", .unary, json: .etcd(["/v3/cluster/member/add"]), page: .none,
        access: .root, effect: .plainWrite, needs: [.administration, .readFirst])
    public static let memberRemove = Method<MemberRemoveRequest, MemberRemoveResponse>(
        "/etcdserverpb.Cluster/MemberRemove", .unary, json: .etcd(["/v3/cluster/member/remove"]), page: .none,
        access: .root, effect: .plainWrite, needs: [.administration, .readFirst])
    public static let memberUpdate = Method<MemberUpdateRequest, MemberUpdateResponse>(
        "/etcdserverpb.Cluster/MemberUpdate", .unary, json: .etcd(["/v3/cluster/member/update"]), page: .none,
        access: .root, effect: .plainWrite, needs: [.administration, .readFirst])
    /// For every user, as in etcd since 3.6.11. An older etcdctl requests the members without its user if `--cluster` is given.
    public static let memberList = Method<MemberListRequest, MemberListResponse>(
        "/etcdserverpb.Cluster/MemberList", .unary, json: .etcd(["/v3/cluster/member/list"]), page: .none,
        access: .anyUser, effect: .read, needs: [.joined, .voter])
    public static let memberPromote = Method<MemberPromoteRequest, MemberPromoteResponse>(
        "/etcdserverpb.Cluster/MemberPromote", .unary, json: .etcd(["/v3/cluster/member/promote"]), page: .none,
        access: .root, effect: .plainWrite, needs: [.administration, .readFirst])
}
