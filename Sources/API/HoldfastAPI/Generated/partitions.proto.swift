// swift-format-ignore-file
// Generated from Definitions/holdfast/partitions.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
public import Protobuf

/// Creates a group, or replaces all its settings.
public struct ConfigurePartitionsRequest: DescribedMessage {
    public var group: String = ""
    public var settings: PartitionSettingsMessage?
    /// An encoded etcdserverpb.TxnRequest. It is executed atomically with the change.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.ConfigurePartitionsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group),
        .message(2, "settings", \.settings),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// The settings of a partition group.
public struct PartitionSettingsMessage: DescribedMessage {
    /// The number of partitions before any split. Like the boundaries, it cannot be changed later.
    public var partitions: UInt32 = 0
    /// For partitions that are ranges of keys: the first keys of the second partition, the third, and so on.
    public var boundaries: [[UInt8]] = []
    public var assignor: PartitionSettingsMessage.Assignor = .sticky
    public var approval: PartitionSettingsMessage.Approval = .none
    /// The maximum number of partitions that are recalled at the same time; 0 for no limit.
    public var movesMax: UInt32 = 0
    /// Whether to recall no further partitions.
    public var isPaused: Bool = false
    /// Names of members that keep their partitions and get no new ones.
    public var cordoned: [String] = []
    /// Names of members whose partitions are moved to other members.
    public var draining: [String] = []
    public var pins: [PartitionPinMessage] = []
    /// The number of standby members for each partition. They are in other zones than the owner if possible.
    public var standbys: UInt32 = 0
    /// The reason for the settings.
    public var note: String = ""
    /// With LOAD: whether hot partitions are split, and cold neighbours merged.
    public var splits: Bool = false
    /// With LOAD: the time between two plans, up to 3600; 0 means 30.
    public var roundSeconds: UInt32 = 0
    /// Set by the first Consume, and never changed. Configure and Update ignore it.
    public var consumers: ConsumerGroupMessage?

    public init() {}

    public static let name = "holdfast.v1.PartitionSettings"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "partitions", \.partitions),
        .byteStrings(2, "boundaries", \.boundaries),
        .enumeration(3, "assignor", "holdfast.v1.PartitionSettings.Assignor", \.assignor),
        .enumeration(4, "approval", "holdfast.v1.PartitionSettings.Approval", \.approval),
        .uint32(5, "moves_max", \.movesMax),
        .bool(6, "paused", \.isPaused),
        .strings(7, "cordoned", \.cordoned),
        .strings(8, "draining", \.draining),
        .messages(9, "pins", \.pins),
        .uint32(10, "standbys", \.standbys),
        .string(11, "note", \.note),
        .bool(12, "split", \.splits),
        .uint32(13, "round_seconds", \.roundSeconds),
        .message(14, "consumers", \.consumers),
    ]
}

extension PartitionSettingsMessage {
    public struct Assignor: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        /// Distributes partitions as evenly as the weights allow, with as few moves as possible.
        public static let sticky = Self(rawValue: 0)
        /// Keeps neighbouring partitions together.
        public static let range = Self(rawValue: 1)
        /// Uses a hash of partition and member (rendezvous hashing): when a member joins or leaves, only its own partitions move.
        public static let rendezvous = Self(rawValue: 2)
        /// Uses only the pins.
        public static let manual = Self(rawValue: 3)
        /// Moves partitions by their reported load.
        public static let load = Self(rawValue: 4)

        public static var definedNumbers: ClosedRange<Int32> { 0...4 }
    }
}

extension PartitionSettingsMessage {
    public struct Approval: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        /// All moves are made automatically.
        public static let none = Self(rawValue: 0)
        /// Moves between live members need approval, unless one of the members is being drained.
        public static let rebalancing = Self(rawValue: 1)
        public static let everything = Self(rawValue: 2)

        public static var definedNumbers: ClosedRange<Int32> { 0...2 }
    }
}

/// Assigns a range of partitions to a member as long as it is in the group.
public struct PartitionPinMessage: DescribedMessage {
    public var first: UInt32 = 0
    public var last: UInt32 = 0
    public var member: String = ""

    public init() {}

    public static let name = "holdfast.v1.PartitionPin"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "first", \.first),
        .uint32(2, "last", \.last),
        .string(3, "member", \.member),
    ]
}

/// How a group divides the messages of a topic.
public struct ConsumerGroupMessage: DescribedMessage {
    public var topic: String = ""
    /// If empty, a message is in the partition of its offset modulo the number of partitions. Otherwise it is in that of its key.
    public var key: String = ""
    /// The position of a partition is the consumer GROUP/NUMBER, followed by this text.
    public var suffix: String = ""
    /// The group is from before feature level 7, and has another hash than SHA-256. Use Find, or a library, for the partition of a key.
    public var hasOldHash: Bool = false

    public init() {}

    public static let name = "holdfast.v1.ConsumerGroup"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic),
        .string(2, "key", \.key),
        .string(3, "suffix", \.suffix),
        .bool(4, "old_hash", \.hasOldHash),
    ]
}

/// The response to all requests that change a group.
public struct PartitionsResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The number of the new member, after Join.
    public var member: Int64 = 0
    /// An encoded etcdserverpb.TxnResponse. If it did not succeed, nothing was changed.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.PartitionsResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .int64(2, "member", \.member),
        .bytes(15, "transaction", \.transaction),
    ]
}

public struct JoinPartitionsRequest: DescribedMessage {
    public var group: String = ""
    public var member: PartitionMemberMessage?
    public var lease: Int64 = 0
    /// If a member with another lease has the name: wait as its successor, instead of failing with TAKEN. The response has this member's number
    /// at once. It appears in the table when the other has left, with that one's partitions.
    public var wait: Bool = false
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.JoinPartitionsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group),
        .message(2, "member", \.member),
        .int64(3, "lease", \.lease),
        .bool(4, "wait", \.wait),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// A worker in a partition group.
public struct PartitionMemberMessage: DescribedMessage {
    public var memberName: String = ""
    /// The member's share of partitions relative to the others, up to 1000; 0 means 1.
    public var weight: UInt32 = 0
    public var zone: String = ""
    /// Data for routers, such as an address.
    public var metadata: [UInt8] = []
    /// Whether the member works only on the keys of a partition's shape. Partitions are split only while all members have this,
    /// and while any are split, Join fails without it (POLICY_REJECTED).
    public var knowsRanges: Bool = false
    /// It only keeps the partitions for a process that restarts, and the next member of its name replaces it at once. Before the process leaves, it
    /// joins so, with `wait` and a lease of its own that it does not renew. It gets no further partitions, and loses those that have to move
    /// without a recall.
    public var isAway: Bool = false
    /// Its host and process ID, up to 512 bytes, which findings about stuck work show.
    public var process: String = ""

    public init() {}

    public static let name = "holdfast.v1.PartitionMember"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.memberName),
        .uint32(2, "weight", \.weight),
        .string(3, "zone", \.zone),
        .bytes(4, "metadata", \.metadata),
        .bool(5, "knows_ranges", \.knowsRanges),
        .bool(6, "away", \.isAway),
        .string(15, "process", \.process),
    ]
}

public struct ReleasePartitionsRequest: DescribedMessage {
    public var group: String = ""
    /// The member's number.
    public var member: Int64 = 0
    public var partitions: [UInt64] = []
    /// The epoch of each partition.
    public var epochs: [Int64] = []
    /// Release all partitions and leave the group.
    public var leave: Bool = false
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.ReleasePartitionsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group),
        .int64(2, "member", \.member),
        .uint64s(3, "partitions", \.partitions),
        .int64s(4, "epochs", \.epochs),
        .bool(5, "leave", \.leave),
        .bytes(15, "transaction", \.transaction),
    ]
}

public struct DecidePartitionsRequest: DescribedMessage {
    public var group: String = ""
    /// The decision's verdict, plan and note.
    public var decision: PartitionDecisionMessage?
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.DecidePartitionsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group),
        .message(2, "decision", \.decision),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// An operator's decision about planned moves.
public struct PartitionDecisionMessage: DescribedMessage {
    public var verdict: PartitionDecisionMessage.Verdict = .approve
    public var plan: UInt64 = 0
    /// The reason.
    public var note: String = ""
    /// The revision before the decision.
    public var before: Int64 = 0
    public var user: String = ""

    public init() {}

    public static let name = "holdfast.v1.PartitionDecision"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "verdict", "holdfast.v1.PartitionDecision.Verdict", \.verdict),
        .uint64(2, "plan", \.plan),
        .string(3, "note", \.note),
        .int64(4, "before", \.before),
        .string(5, "user", \.user),
    ]
}

extension PartitionDecisionMessage {
    public struct Verdict: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let approve = Self(rawValue: 0)
        /// Also cancels the remaining moves of the previous plan.
        public static let reject = Self(rawValue: 1)
        /// Returns partitions to their owners at the time when the plan was approved.
        public static let rollBack = Self(rawValue: 2)

        public static var definedNumbers: ClosedRange<Int32> { 0...2 }
    }
}

public struct RemovePartitionsRequest: DescribedMessage {
    public var group: String = ""
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.RemovePartitionsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// Requests information about a group. Some methods return it only for `partitions` or for the partition of `key`.
public struct PartitionsRequest: DescribedMessage {
    public var group: String = ""
    /// For Find: at most 16 partitions.
    public var partitions: [UInt64] = []
    /// For Find: the key whose partition is requested, if `partitions` is empty.
    public var key: [UInt8] = []
    /// For Table: the number of the member whose fencing tokens the blocks are to have.
    public var member: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.PartitionsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group),
        .uint64s(2, "partitions", \.partitions),
        .bytes(3, "key", \.key),
        .int64(4, "member", \.member),
    ]
}

/// The complete state of a group at the header's revision.
public struct PartitionTableResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The common prefix of the group's keys, for a watch that starts at the next revision.
    public var prefix: [UInt8] = []
    public var settings: PartitionSettingsMessage?
    /// The numbers of the members, in the same order.
    public var numbers: [Int64] = []
    public var members: [PartitionMemberMessage] = []
    public var blocks: [PartitionBlockMessage] = []
    public var decision: PartitionDecisionMessage?

    public init() {}

    public static let name = "holdfast.v1.PartitionTableResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .bytes(2, "prefix", \.prefix),
        .message(3, "settings", \.settings),
        .int64s(4, "numbers", \.numbers),
        .messages(5, "members", \.members),
        .messages(6, "blocks", \.blocks),
        .message(7, "decision", \.decision),
    ]
}

/// The partitions from `first` on. Each list has one element per partition, or is empty if all elements are 0.
public struct PartitionBlockMessage: DescribedMessage {
    public var first: UInt32 = 0
    public var count: UInt32 = 0
    /// Member numbers; 0 for no owner. Ignore members that are no longer in the group.
    public var owners: [Int64] = []
    /// The revision at which the owner got the partition. It increases with each assignment and serves as a fencing token.
    public var epochs: [Int64] = []
    /// The member that gets the partition once the owner has released it.
    public var next: [Int64] = []
    /// 1 if the owner has been asked to release the partition.
    public var recalled: [Int64] = []
    /// The same number of members for each partition, padded with 0.
    public var standbys: [Int64] = []
    /// Only for partitions that splits and merges have changed, or are about to.
    public var shapes: [PartitionShapeMessage] = []
    /// Why load moved the partition last: the percentage of its share that its owner had, or 1 for a merge.
    public var causes: [Int64] = []
    /// The fencing tokens of one member's partitions, for `holdfast-fence`; empty for other partitions. They are not stored: only Table with
    /// `member` and a watch with `holdfast-partition-member` return them.
    public var fences: [String] = []

    public init() {}

    public static let name = "holdfast.v1.PartitionBlock"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "first", \.first),
        .uint32(2, "count", \.count),
        .int64s(3, "owners", \.owners),
        .int64s(4, "epochs", \.epochs),
        .int64s(5, "next", \.next),
        .int64s(6, "recalled", \.recalled),
        .int64s(7, "standbys", \.standbys),
        .messages(8, "shapes", \.shapes),
        .int64s(9, "causes", \.causes),
        .strings(10, "fences", \.fences),
    ]
}

/// The keys of a partition: those of the initial partition `base` with a position from `start` up to, but not including, `end`.
/// They change only together with the epoch: a partition is recalled before it is split or merged.
public struct PartitionShapeMessage: DescribedMessage {
    public var partition: UInt32 = 0
    public var base: UInt32 = 0
    /// Empty for the first range.
    public var start: [UInt8] = []
    /// Empty for the last range.
    public var end: [UInt8] = []
    /// A merge has left this number without keys.
    public var isUnused: Bool = false
    /// A planned split: where the further parts begin, and the members that get them.
    public var splitAt: [[UInt8]] = []
    public var splitNext: [Int64] = []
    /// A planned merge.
    public var isMerging: Bool = false
    public var mergesWith: UInt32 = 0

    public init() {}

    public static let name = "holdfast.v1.PartitionShape"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "partition", \.partition),
        .uint32(2, "base", \.base),
        .bytes(3, "start", \.start),
        .bytes(4, "end", \.end),
        .bool(5, "unused", \.isUnused),
        .byteStrings(6, "split_at", \.splitAt),
        .int64s(7, "split_next", \.splitNext),
        .bool(8, "merging", \.isMerging),
        .uint32(9, "merges_with", \.mergesWith),
    ]
}

/// The moves that wait for approval.
public struct PartitionPlanResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The plan to approve; 0 if there is none.
    public var plan: UInt64 = 0
    public var moves: [PartitionMoveMessage] = []

    public init() {}

    public static let name = "holdfast.v1.PartitionPlanResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .uint64(2, "plan", \.plan),
        .messages(3, "moves", \.moves),
    ]
}

public struct PartitionMoveMessage: DescribedMessage {
    public var partition: UInt32 = 0
    /// Names of members; empty for no member.
    public var from: String = ""
    public var to: String = ""
    /// unowned, draining, pin, balance, load, split (one move for each part) or merge
    public var reason: String = ""

    public init() {}

    public static let name = "holdfast.v1.PartitionMove"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "partition", \.partition),
        .string(2, "from", \.from),
        .string(3, "to", \.to),
        .string(4, "reason", \.reason),
    ]
}

/// The assignment of single partitions, with reasons.
public struct FindPartitionsResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var places: [PartitionPlaceMessage] = []

    public init() {}

    public static let name = "holdfast.v1.FindPartitionsResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .messages(2, "places", \.places),
    ]
}

public struct PartitionPlaceMessage: DescribedMessage {
    public var partition: UInt32 = 0
    public var epoch: Int64 = 0
    /// Missing if the partition has no owner.
    public var owner: PartitionMemberMessage?
    public var standbys: [PartitionMemberMessage] = []
    /// Why the partition has this owner, for people.
    public var explanation: String = ""
    /// The owner's token as text, for the metadata holdfast-fence.
    public var fence: String = ""

    public init() {}

    public static let name = "holdfast.v1.PartitionPlace"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "partition", \.partition),
        .int64(2, "epoch", \.epoch),
        .message(3, "owner", \.owner),
        .messages(4, "standbys", \.standbys),
        .string(5, "explanation", \.explanation),
        .string(6, "fence", \.fence),
    ]
}

public struct ReportLoadsRequest: DescribedMessage {
    public var group: String = ""
    /// The member's number.
    public var member: Int64 = 0
    /// Up to 512.
    public var loads: [PartitionLoadMessage] = []

    public init() {}

    public static let name = "holdfast.v1.ReportLoadsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group),
        .int64(2, "member", \.member),
        .messages(3, "loads", \.loads),
    ]
}

/// Loads are rates, such as requests in a second, in thousandths of a unit that all members of the group use.
public struct PartitionLoadMessage: DescribedMessage {
    public var partition: UInt32 = 0
    public var epoch: Int64 = 0
    public var loadMilli: UInt64 = 0
    /// Up to 16 of its hottest keys, and the load of each. They tell where to split it.
    public var keys: [[UInt8]] = []
    public var keyLoadsMilli: [UInt64] = []

    public init() {}

    public static let name = "holdfast.v1.PartitionLoad"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "partition", \.partition),
        .int64(2, "epoch", \.epoch),
        .uint64(3, "load_milli", \.loadMilli),
        .byteStrings(4, "keys", \.keys),
        .uint64s(5, "key_loads_milli", \.keyLoadsMilli),
    ]
}

public struct PartitionLoadsResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The partitions with a recent report, and the load of each.
    public var partitions: [UInt64] = []
    public var loadsMilli: [UInt64] = []
    /// Partitions with a key that alone has more than the mean load of a member. No move or split helps with it.
    public var hot: [PartitionLoadMessage] = []

    public init() {}

    public static let name = "holdfast.v1.PartitionLoadsResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .uint64s(2, "partitions", \.partitions),
        .uint64s(3, "loads_milli", \.loadsMilli),
        .messages(4, "hot", \.hot),
    ]
}

/// Creates a group, or changes some of its settings.
public struct UpdatePartitionsRequest: DescribedMessage {
    public var group: String = ""
    public var update: PartitionUpdateMessage?

    public init() {}

    public static let name = "holdfast.v1.UpdatePartitionsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group),
        .message(2, "update", \.update),
    ]
}

/// First clears and removes what it names, and then sets and adds `settings`.
public struct PartitionUpdateMessage: DescribedMessage {
    /// Settings that have their default here do not change. Members and pins are added to the lists. A new pin replaces older ones of its partitions.
    public var settings: PartitionSettingsMessage?
    /// The names of settings that get their default again. `balance` ends the assignor LOAD, with split and round_seconds.
    /// To go from LOAD to another assignor, name `balance`; to go from one other than STICKY to LOAD, name `assignor`.
    public var clear: [String] = []
    /// The names of members that leave the lists.
    public var uncordon: [String] = []
    public var undrain: [String] = []
    public var unpin: [String] = []

    public init() {}

    public static let name = "holdfast.v1.PartitionUpdate"
    public static let fields: MessageFields<Self> = [
        .message(1, "settings", \.settings),
        .strings(2, "clear", \.clear),
        .strings(3, "uncordon", \.uncordon),
        .strings(4, "undrain", \.undrain),
        .strings(5, "unpin", \.unpin),
    ]
}

/// Joins a consumer group, and creates it if it is missing.
public struct JoinConsumersRequest: DescribedMessage {
    public var group: String = ""
    public var member: PartitionMemberMessage?
    public var lease: Int64 = 0
    public var wait: Bool = false
    public var topic: String = ""
    /// 1 to 1,024.
    public var partitions: UInt32 = 0
    /// Names how the member gets the key of a message: the libraries send "function". Empty to divide the messages by their offsets.
    public var key: String = ""

    public init() {}

    public static let name = "holdfast.v1.JoinConsumersRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group),
        .message(2, "member", \.member),
        .int64(3, "lease", \.lease),
        .bool(4, "wait", \.wait),
        .string(5, "topic", \.topic),
        .uint32(6, "partitions", \.partitions),
        .string(7, "key", \.key),
    ]
}

/// holdfast.v1.Partitions.
extension AnyMethod {
    /// Creates a group, or replaces all its settings. To detect concurrent changes, compare the settings' revision in `transaction`.
    public static let partitionsConfigure = Method<ConfigurePartitionsRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Configure", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Joins the group for as long as the lease exists. Up to 16 members can share a lease. A member that restarts with the same name and lease
    /// keeps its partitions.
    public static let partitionsJoin = Method<JoinPartitionsRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Join", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Releases partitions in these epochs, or all partitions and leaves the group. A partition that is not being moved may return in a higher epoch.
    /// Partitions that the member does not own in the given epoch are ignored.
    public static let partitionsRelease = Method<ReleasePartitionsRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Release", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Approves or rejects moves, or returns partitions to their previous owners. Fails with STALE_PLAN if the plan has changed.
    public static let partitionsDecide = Method<DecidePartitionsRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Decide", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Deletes a group that has no members.
    public static let partitionsRemove = Method<RemovePartitionsRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Remove", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Returns the complete state of a group.
    public static let partitionsTable = Method<PartitionsRequest, PartitionTableResponse>(
        "/holdfast.v1.Partitions/Table", .unary, json: .standard, page: .events,
        access: .byContents, effect: .read, needs: [.read])
    /// Returns the moves that wait for approval.
    public static let partitionsPlan = Method<PartitionsRequest, PartitionPlanResponse>(
        "/holdfast.v1.Partitions/Plan", .unary, json: .standard, page: .events,
        access: .byContents, effect: .read, needs: [.read])
    /// Returns the owners of the given partitions, or of a key's partition, with reasons.
    public static let partitionsFind = Method<PartitionsRequest, FindPartitionsResponse>(
        "/holdfast.v1.Partitions/Find", .unary, json: .standard, page: .none,
        access: .byContents, effect: .read, needs: [.read])
    /// Reports the load of a member's partitions; call it three times in a round. Nothing is logged: the members of the cluster keep reports in
    /// memory for three rounds. Those about partitions that the member does not own in the given epoch are ignored.
    public static let partitionsReport = Method<ReportLoadsRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Report", .unary, json: .standard, page: .none,
        access: .byContents, effect: .plainWrite, needs: [.read])
    /// Returns the reported loads, smoothed.
    public static let partitionsLoads = Method<PartitionsRequest, PartitionLoadsResponse>(
        "/holdfast.v1.Partitions/Loads", .unary, json: .standard, page: .events,
        access: .byContents, effect: .read, needs: [.read])
    /// Creates a group, or changes only the settings that the request names.
    public static let partitionsUpdate = Method<UpdatePartitionsRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Update", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Joins a consumer group as Join does, and creates it if it is missing. Fails with EXISTS if the group or its positions are of another
    /// topic, key or number of partitions. The settings then have `consumers`, and Join fails.
    public static let partitionsConsume = Method<JoinConsumersRequest, PartitionsResponse>(
        "/holdfast.v1.Partitions/Consume", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
}

extension APISchema {
    static let messagesPartitions: [MessageDescriptor] = [
        ConfigurePartitionsRequest.descriptor,
        PartitionSettingsMessage.descriptor,
        PartitionPinMessage.descriptor,
        ConsumerGroupMessage.descriptor,
        PartitionsResponse.descriptor,
        JoinPartitionsRequest.descriptor,
        PartitionMemberMessage.descriptor,
        ReleasePartitionsRequest.descriptor,
        DecidePartitionsRequest.descriptor,
        PartitionDecisionMessage.descriptor,
        RemovePartitionsRequest.descriptor,
        PartitionsRequest.descriptor,
        PartitionTableResponse.descriptor,
        PartitionBlockMessage.descriptor,
        PartitionShapeMessage.descriptor,
        PartitionPlanResponse.descriptor,
        PartitionMoveMessage.descriptor,
        FindPartitionsResponse.descriptor,
        PartitionPlaceMessage.descriptor,
        ReportLoadsRequest.descriptor,
        PartitionLoadMessage.descriptor,
        PartitionLoadsResponse.descriptor,
        UpdatePartitionsRequest.descriptor,
        PartitionUpdateMessage.descriptor,
        JoinConsumersRequest.descriptor,
    ]
}
