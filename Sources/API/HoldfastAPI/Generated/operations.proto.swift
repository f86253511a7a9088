// swift-format-ignore-file
// Generated from Definitions/holdfast/operations.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
public import Protobuf

/// Requests a client ID, under which the client numbers its writes.
public struct OpenRequest: DescribedMessage {
    public init() {}

    public static let name = "holdfast.v1.OpenRequest"
    public static let fields: MessageFields<Self> = []
}

public struct OpenResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The client's ID, for `holdfast-request-id: c/<client>/<sequence>`.
    public var client: UInt64 = 0
    /// The cluster time after which an inactive client is removed.
    public var idleMilliseconds: UInt64 = 0
    /// The number of results that are cached for a client.
    public var sequencesKept: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.OpenResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .uint64(2, "client", \.client),
        .uint64(3, "idle_milliseconds", \.idleMilliseconds),
        .uint64(4, "sequences_kept", \.sequencesKept),
    ]
}

/// Removes a client ID that is no longer needed.
public struct CloseRequest: DescribedMessage {
    public var client: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.CloseRequest"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "client", \.client),
    ]
}

public struct CloseResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// Whether the client existed.
    public var known: Bool = false

    public init() {}

    public static let name = "holdfast.v1.CloseResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .bool(2, "known", \.known),
    ]
}

/// Requests the outcome of a write. If the write has not been applied yet, this prevents that it is applied later.
public struct OutcomeRequest: DescribedMessage {
    /// The value of holdfast-request-id.
    public var id: String = ""

    public init() {}

    public static let name = "holdfast.v1.OutcomeRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "id", \.id),
    ]
}

public struct OutcomeResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var state: OutcomeResponse.State = .unknown
    /// The revision in the write's response.
    public var revision: Int64 = 0
    /// The gRPC status of the write, 0 for success, and its text. If the outcome is unknown, the text says why.
    public var status: UInt32 = 0
    public var message: String = ""
    /// The write's response, and its full message name, such as etcdserverpb.PutResponse.
    public var responseType: String = ""
    public var result: [UInt8] = []
    /// Whether keys and values that the write read are missing from the response.
    public var shortened: Bool = false

    public init() {}

    public static let name = "holdfast.v1.OutcomeResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .enumeration(2, "state", "holdfast.v1.OutcomeResponse.State", \.state),
        .int64(3, "revision", \.revision),
        .uint32(4, "status", \.status),
        .string(5, "message", \.message),
        .string(6, "answer_type", \.responseType),
        .bytes(7, "answer", \.result),
        .bool(8, "shortened", \.shortened),
    ]
}

extension OutcomeResponse {
    /// The outcome of the write.
    public struct State: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        /// The result is no longer cached.
        public static let unknown = Self(rawValue: 0)
        public static let applied = Self(rawValue: 1)
        public static let notApplied = Self(rawValue: 2)

        public static var definedNumbers: ClosedRange<Int32> { 0...2 }
    }
}

/// Requests the cluster time, which determines when request IDs with an expiry expire.
/// Earlier releases have used the numbers 1 to 3.
public struct TimeRequest: DescribedMessage {
    public init() {}

    public static let name = "holdfast.v1.TimeRequest"
    public static let fields: MessageFields<Self> = []
}

public struct TimeResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// Advances only while the cluster has a leader, and never goes back.
    public var milliseconds: UInt64 = 0
    /// A random number that a new cluster gets, also by a restore. 0 until then.
    public var history: UInt64 = 0
    /// The first history of this data, which restores keep. 0 for a cluster that began below feature level 6, or as a copy of another one.
    public var dataID: UInt64 = 0
    /// The cursor of the member's state. Empty until the cluster has its history.
    public var bookmark: String = ""
    /// Earlier releases have used the numbers 5, 6 and 8 to 10.
    /// The highest TTL plus delay with which anything was held. A copy of this cluster waits so long after it opens.
    public var longestHoldMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.TimeResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .uint64(2, "milliseconds", \.milliseconds),
        .uint64(3, "history", \.history),
        .uint64(4, "data_id", \.dataID),
        .string(7, "bookmark", \.bookmark),
        .uint64(11, "longest_hold_milliseconds", \.longestHoldMilliseconds),
    ]
}

/// holdfast.v1.Operations.
extension AnyMethod {
    /// Issues a client ID.
    public static let operationsOpen = Method<OpenRequest, OpenResponse>(
        "/holdfast.v1.Operations/Open", .unary, json: .standard, page: .none,
        access: .anyUser, effect: .plainWrite, needs: [.write])
    /// Removes a client and its cached results.
    public static let operationsClose = Method<CloseRequest, CloseResponse>(
        "/holdfast.v1.Operations/Close", .unary, json: .standard, page: .none,
        access: .anyUser, effect: .plainWrite, needs: [.write])
    /// Returns the outcome of a write. If the write has not been applied yet, this prevents that it is applied later.
    public static let operationsOutcome = Method<OutcomeRequest, OutcomeResponse>(
        "/holdfast.v1.Operations/Outcome", .unary, json: .standard, page: .none,
        access: .anyUser, effect: .plainWrite, needs: [.write])
    /// Returns the cluster time, for request IDs that expire.
    public static let operationsTime = Method<TimeRequest, TimeResponse>(
        "/holdfast.v1.Operations/Time", .unary, json: .standard, page: .none,
        access: .anyUser, effect: .read, needs: MemberRequirements([.read]).subtracting([.noCorruptAlarm, .voter]))
}

extension APISchema {
    static let messagesOperations: [MessageDescriptor] = [
        OpenRequest.descriptor,
        OpenResponse.descriptor,
        CloseRequest.descriptor,
        CloseResponse.descriptor,
        OutcomeRequest.descriptor,
        OutcomeResponse.descriptor,
        TimeRequest.descriptor,
        TimeResponse.descriptor,
    ]
}
