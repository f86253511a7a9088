public import EtcdAPI

// holdfast.v1.Partitions

/// Creates a group, or replaces all its settings.
public struct ConfigurePartitionsRequest: DescribedMessage {
    public var group = ""
    public var settings: PartitionSettingsMessage?
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.ConfigurePartitionsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group), .message(2, "settings", \.settings), .bytes(15, "transaction", \.transaction),
    ]
}

/// Creates a group, or changes some of its settings.
public struct UpdatePartitionsRequest: DescribedMessage {
    public var group = ""
    public var update: PartitionUpdateMessage?

    public init() {}

    public static let name = "holdfast.v1.UpdatePartitionsRequest"
    public static let fields: MessageFields<Self> = [.string(1, "group", \.group), .message(2, "update", \.update)]
}

/// First clears and removes what it names, and then sets and adds `settings`.
public struct PartitionUpdateMessage: DescribedMessage {
    /// Settings that have their default here do not change. Workers and pins are added to the lists.
    public var settings: PartitionSettingsMessage?
    /// The names of settings that get their default again. `balance` ends the assignor LOAD.
    public var clear: [String] = []
    /// The names of workers that leave the lists.
    public var uncordon: [String] = []
    public var undrain: [String] = []
    public var unpin: [String] = []

    public init() {}

    public static let name = "holdfast.v1.PartitionUpdate"
    public static let fields: MessageFields<Self> = [
        .message(1, "settings", \.settings), .strings(2, "clear", \.clear), .strings(3, "uncordon", \.uncordon),
        .strings(4, "undrain", \.undrain), .strings(5, "unpin", \.unpin),
    ]
}

public struct JoinPartitionsRequest: DescribedMessage {
    public var group = ""
    public var member: PartitionMemberMessage?
    public var lease: Int64 = 0
    /// Whether to wait as the successor of a worker that has the name, instead of failing.
    public var wait = false
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.JoinPartitionsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group), .message(2, "member", \.member), .int64(3, "lease", \.lease),
        .bool(4, "wait", \.wait),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// Joins a consumer group, and creates it if it is missing.
public struct JoinConsumersRequest: DescribedMessage {
    public var group = ""
    public var member: PartitionMemberMessage?
    public var lease: Int64 = 0
    public var wait = false
    public var topic = ""
    public var partitions: UInt32 = 0
    /// Names how the worker gets the key of a message; empty to divide the messages by their offsets.
    public var key = ""

    public init() {}

    public static let name = "holdfast.v1.JoinConsumersRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group), .message(2, "member", \.member), .int64(3, "lease", \.lease),
        .bool(4, "wait", \.wait), .string(5, "topic", \.topic), .uint32(6, "partitions", \.partitions),
        .string(7, "key", \.key),
    ]
}

public struct ReleasePartitionsRequest: DescribedMessage {
    public var group = ""
    public var member: Int64 = 0
    public var partitions: [UInt64] = []
    public var epochs: [Int64] = []
    public var leave = false
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.ReleasePartitionsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group), .int64(2, "member", \.member), .uint64s(3, "partitions", \.partitions),
        .int64s(4, "epochs", \.epochs), .bool(5, "leave", \.leave), .bytes(15, "transaction", \.transaction),
    ]
}

public struct DecidePartitionsRequest: DescribedMessage {
    public var group = ""
    public var decision: PartitionDecisionMessage?
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.DecidePartitionsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group), .message(2, "decision", \.decision), .bytes(15, "transaction", \.transaction),
    ]
}

public struct RemovePartitionsRequest: DescribedMessage {
    public var group = ""
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.RemovePartitionsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group), .bytes(15, "transaction", \.transaction),
    ]
}

/// The response to all requests that change a group.
public struct PartitionsResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The number of the new worker, after a join.
    public var member: Int64 = 0
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.PartitionsResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .int64(2, "member", \.member), .bytes(15, "transaction", \.transaction),
    ]
}

/// Requests information about a group. Some methods return it only for `partitions` or for the partition of `key`.
public struct PartitionsRequest: DescribedMessage {
    public var group = ""
    public var partitions: [UInt64] = []
    public var key: [UInt8] = []
    /// For the table: the number of the worker whose fencing tokens the blocks are to have.
    public var member: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.PartitionsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group), .uint64s(2, "partitions", \.partitions), .bytes(3, "key", \.key),
        .int64(4, "member", \.member),
    ]
}

/// The complete state of a group at the header's revision.
public struct PartitionTableResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The common prefix of the group's keys, for a watch that starts at the next revision.
    public var prefix: [UInt8] = []
    public var settings: PartitionSettingsMessage?
    /// The numbers of the workers, in the order of `members`.
    public var numbers: [Int64] = []
    public var members: [PartitionMemberMessage] = []
    public var blocks: [PartitionBlockMessage] = []
    public var decision: PartitionDecisionMessage?

    public init() {}

    public static let name = "holdfast.v1.PartitionTableResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .bytes(2, "prefix", \.prefix), .message(3, "settings", \.settings),
        .int64s(4, "numbers", \.numbers), .messages(5, "members", \.members), .messages(6, "blocks", \.blocks),
        .message(7, "decision", \.decision),
    ]
}

/// The moves that wait for approval.
public struct PartitionPlanResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var plan: UInt64 = 0
    public var moves: [PartitionMoveMessage] = []

    public init() {}

    public static let name = "holdfast.v1.PartitionPlanResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .uint64(2, "plan", \.plan), .messages(3, "moves", \.moves),
    ]
}

public struct PartitionMoveMessage: DescribedMessage {
    public var partition: UInt32 = 0
    public var from = ""
    public var to = ""
    public var reason = ""

    public init() {}

    public static let name = "holdfast.v1.PartitionMove"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "partition", \.partition), .string(2, "from", \.from), .string(3, "to", \.to),
        .string(4, "reason", \.reason),
    ]
}

/// The assignment of single partitions, with reasons.
public struct FindPartitionsResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var places: [PartitionPlaceMessage] = []

    public init() {}

    public static let name = "holdfast.v1.FindPartitionsResponse"
    public static let fields: MessageFields<Self> = [.header(\.header), .messages(2, "places", \.places)]
}

public struct PartitionPlaceMessage: DescribedMessage {
    public var partition: UInt32 = 0
    public var epoch: Int64 = 0
    public var owner: PartitionMemberMessage?
    public var standbys: [PartitionMemberMessage] = []
    public var explanation = ""
    public var fence = ""

    public init() {}

    public static let name = "holdfast.v1.PartitionPlace"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "partition", \.partition), .int64(2, "epoch", \.epoch), .message(3, "owner", \.owner),
        .messages(4, "standbys", \.standbys), .string(5, "explanation", \.explanation), .string(6, "fence", \.fence),
    ]
}

/// holdfast.v1.Partitions.
extension AnyMethod {
    static let ofPartitions: [AnyMethod] = [
        .partitionsConfigure, .partitionsJoin, .partitionsRelease, .partitionsDecide, .partitionsRemove,
        .partitionsTable, .partitionsPlan, .partitionsFind, .partitionsReport, .partitionsLoads, .partitionsUpdate,
        .partitionsConsume,
    ]

    public static let partitionsConfigure = Method<ConfigurePartitionsRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Configure", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let partitionsUpdate = Method<UpdatePartitionsRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Update", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let partitionsJoin = Method<JoinPartitionsRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Join", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let partitionsConsume = Method<JoinConsumersRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Consume", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let partitionsRelease = Method<ReleasePartitionsRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Release", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let partitionsDecide = Method<DecidePartitionsRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Decide", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let partitionsRemove = Method<RemovePartitionsRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Remove", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let partitionsTable = Method<PartitionsRequest, PartitionTableResponse>(
        "/holdfast.v1.Partitions/Table", .unary, json: .standard, page: .events,
        access: .byContents, effect: .read, needs: .read)
    public static let partitionsPlan = Method<PartitionsRequest, PartitionPlanResponse>(
        "/holdfast.v1.Partitions/Plan", .unary, json: .standard, page: .events,
        access: .byContents, effect: .read, needs: .read)
    public static let partitionsFind = Method<PartitionsRequest, FindPartitionsResponse>(
        "/holdfast.v1.Partitions/Find", .unary, json: .standard, page: .none,
        access: .byContents, effect: .read, needs: .read)
    public static let partitionsReport = Method<ReportLoadsRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Report", .unary, json: .standard, page: .none,
        access: .byContents, effect: .plainWrite, needs: .read)
    public static let partitionsLoads = Method<PartitionsRequest, PartitionLoadsResponse>(
        "/holdfast.v1.Partitions/Loads", .unary, json: .standard, page: .events,
        access: .byContents, effect: .read, needs: .read)
}
