public import EtcdAPI

// holdfast.v1.Partitions: the loads of partitions

public struct ReportLoadsRequest: DescribedMessage {
    /// The maximum number of partitions in one request.
    public static let loadsMax = 512

    public var group = ""
    public var member: Int64 = 0
    public var loads: [PartitionLoadMessage] = []

    public init() {}

    public static let name = "holdfast.v1.ReportLoadsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "group", \.group), .int64(2, "member", \.member), .messages(3, "loads", \.loads),
    ]
}

/// The load of a partition and of its hottest keys, in thousandths of any unit.
public struct PartitionLoadMessage: DescribedMessage {
    public static let keysMax = 16

    public var partition: UInt32 = 0
    public var epoch: Int64 = 0
    public var loadMilli: UInt64 = 0
    public var keys: [[UInt8]] = []
    public var keyLoadsMilli: [UInt64] = []

    public init() {}

    /// A load in thousandths. Negative numbers and NaN are 0.
    public static func milli(_ load: Double) -> UInt64 { load > 0 ? UInt64(min(load * 1_000, 0x1p63).rounded()) : 0 }

    public static let name = "holdfast.v1.PartitionLoad"
    public static let fields: MessageFields<Self> = [
        .uint32(1, "partition", \.partition), .int64(2, "epoch", \.epoch), .uint64(3, "load_milli", \.loadMilli),
        .byteStrings(4, "keys", \.keys), .uint64s(5, "key_loads_milli", \.keyLoadsMilli),
    ]
}

public struct PartitionLoadsResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The partitions with a recent report.
    public var partitions: [UInt64] = []
    public var loadsMilli: [UInt64] = []
    /// Partitions with a key that alone has more than the mean load of a worker.
    public var hot: [PartitionLoadMessage] = []

    public init() {}

    public static let name = "holdfast.v1.PartitionLoadsResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .uint64s(2, "partitions", \.partitions), .uint64s(3, "loads_milli", \.loadsMilli),
        .messages(4, "hot", \.hot),
    ]
}
