public import EtcdAPI
public import Protobuf

// The values of the keys of holdfast.v1.Partitions

/// The settings of a partition group.
public struct PartitionSettingsMessage: DescribedMessage {
    public struct Assignor: ProtobufEnum {
        public let rawValue: Int32

        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let sticky = Self(rawValue: 0)
        public static let load = Self(rawValue: 4)
        public static let definedNumbers: ClosedRange<Int32> = 0...4
    }

    public struct Approval: ProtobufEnum {
        public let rawValue: Int32

        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let none = Self(rawValue: 0)
        public static let definedNumbers: ClosedRange<Int32> = 0...2
    }

    public var partitions: UInt32 = 0
    public var boundaries: [[UInt8]] = []
    public var assignor = Assignor.sticky
    public var approval = Approval.none
    public var movesMax: UInt32 = 0
    public var isPaused = false
    public var cordoned: [String] = []
    public var draining: [String] = []
    public var pins: [PartitionPinMessage] = []
    public var standbys: UInt32 = 0
    public var note = ""
    public var splits = false
    public var roundSeconds: UInt32 = 0
    /// Only the method `Consume` sets it.
    public var consumers: ConsumerGroupMessage?

    public init() {}

    public static let name = "holdfast.v1.PartitionSettings"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "partitions", \.partitions), .byteStrings(2, "boundaries", \.boundaries),
        .enumeration(3, "assignor", "holdfast.v1.PartitionSettings.Assignor", \.assignor),
        .enumeration(4, "approval", "holdfast.v1.PartitionSettings.Approval", \.approval),
        .uint32(5, "moves_max", \.movesMax), .bool(6, "paused", \.isPaused), .strings(7, "cordoned", \.cordoned),
        .strings(8, "draining", \.draining), .messages(9, "pins", \.pins), .uint32(10, "standbys", \.standbys),
        .string(11, "note", \.note), .bool(12, "split", \.splits), .uint32(13, "round_seconds", \.roundSeconds),
        .message(14, "consumers", \.consumers),
    ]
}

/// How a group divides the messages of a topic.
public struct ConsumerGroupMessage: DescribedMessage {
    public var topic = ""
    /// Empty if the messages are divided by their offsets.
    public var key = ""
    /// Follows `GROUP/NUMBER` in the names of the positions.
    public var suffix = ""
    public var hasOldHash = false

    public init() {}

    public static let name = "holdfast.v1.ConsumerGroup"
    public static let fields: MessageFields<Self> = [
        .string(1, "topic", \.topic), .string(2, "key", \.key), .string(3, "suffix", \.suffix),
        .bool(4, "old_hash", \.hasOldHash),
    ]
}

/// Assigns a range of partitions to a worker as long as it is in the group.
public struct PartitionPinMessage: DescribedMessage {
    public var first: UInt32 = 0
    public var last: UInt32 = 0
    public var member = ""

    public init() {}

    public static let name = "holdfast.v1.PartitionPin"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "first", \.first), .uint32(2, "last", \.last), .string(3, "member", \.member),
    ]
}

/// A worker in a partition group.
public struct PartitionMemberMessage: DescribedMessage {
    public var memberName = ""
    public var weight: UInt32 = 0
    public var zone = ""
    public var metadata: [UInt8] = []
    public var knowsRanges = false
    public var isAway = false
    /// Its host and process ID, for people.
    public var process = ""

    public init() {}

    public static let name = "holdfast.v1.PartitionMember"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.memberName), .uint32(2, "weight", \.weight), .string(3, "zone", \.zone),
        .bytes(4, "metadata", \.metadata), .bool(5, "knows_ranges", \.knowsRanges), .bool(6, "away", \.isAway),
        .string(15, "process", \.process),
    ]
}

/// The assignment of consecutive partitions.
public struct PartitionBlockMessage: DescribedMessage {
    public var first: UInt32 = 0
    public var count: UInt32 = 0
    public var owners: [Int64] = []
    public var epochs: [Int64] = []
    public var next: [Int64] = []
    public var recalled: [Int64] = []
    public var standbys: [Int64] = []
    public var shapes: [PartitionShapeMessage] = []
    public var causes: [Int64] = []
    /// Not stored. Only in the table and the watch of a worker: the tokens of its partitions, and empty texts for the
    /// others.
    public var fences: [String] = []

    public init() {}

    public static let name = "holdfast.v1.PartitionBlock"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "first", \.first), .uint32(2, "count", \.count), .int64s(3, "owners", \.owners),
        .int64s(4, "epochs", \.epochs), .int64s(5, "next", \.next), .int64s(6, "recalled", \.recalled),
        .int64s(7, "standbys", \.standbys), .messages(8, "shapes", \.shapes), .int64s(9, "causes", \.causes),
        .strings(10, "fences", \.fences),
    ]
}

/// What splits and merges have made of a partition, or are about to.
public struct PartitionShapeMessage: DescribedMessage {
    public var partition: UInt32 = 0
    public var base: UInt32 = 0
    public var start: [UInt8] = []
    public var end: [UInt8] = []
    public var isUnused = false
    public var splitAt: [[UInt8]] = []
    public var splitNext: [Int64] = []
    public var isMerging = false
    public var mergesWith: UInt32 = 0

    public init() {}

    public static let name = "holdfast.v1.PartitionShape"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "partition", \.partition), .uint32(2, "base", \.base), .bytes(3, "start", \.start),
        .bytes(4, "end", \.end), .bool(5, "unused", \.isUnused), .byteStrings(6, "split_at", \.splitAt),
        .int64s(7, "split_next", \.splitNext), .bool(8, "merging", \.isMerging),
        .uint32(9, "merges_with", \.mergesWith),
    ]
}

/// An operator's decision about planned moves.
public struct PartitionDecisionMessage: DescribedMessage {
    public struct Verdict: ProtobufEnum {
        public let rawValue: Int32

        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let approve = Self(rawValue: 0)
        public static let definedNumbers: ClosedRange<Int32> = 0...2
    }

    public var verdict = Verdict.approve
    public var plan: UInt64 = 0
    public var note = ""
    public var before: Int64 = 0
    public var user = ""

    public init() {}

    public static let name = "holdfast.v1.PartitionDecision"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "verdict", "holdfast.v1.PartitionDecision.Verdict", \.verdict), .uint64(2, "plan", \.plan),
        .string(3, "note", \.note), .int64(4, "before", \.before), .string(5, "user", \.user),
    ]
}
