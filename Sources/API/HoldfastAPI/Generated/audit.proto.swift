// swift-format-ignore-file
// Generated from Definitions/holdfast/audit.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
internal import Protobuf

public struct AuditedRange: DescribedMessage {
    /// Up to 1,024 bytes. Empty for all keys.
    public var prefix: [UInt8] = []
    /// Records are deleted at this age, in cluster time. 0 in a request: 30 days.
    public var milliseconds: UInt64 = 0
    /// The oldest records are deleted when all have this size, which counts for the quota of the store. 0 in a request: 16 MiB.
    public var bytes: UInt64 = 0
    /// Records also contain the new and the replaced value, of up to 4 MiB each.
    public var values: Bool = false
    /// No more records are made. The others stay until they are too old.
    public var disabled: Bool = false
    /// Only in responses.
    public var records: UInt64 = 0
    public var usedBytes: UInt64 = 0
    /// Records up to this time were deleted before their age, for lack of room; 0 if none is missing.
    public var lostThroughUnixMilliseconds: UInt64 = 0
    /// Only in requests: what an existing range keeps, as a sum of 1 for `milliseconds`, 2 for `bytes` and 4 for `values`.
    /// A new range takes these from the range around it.
    public var kept: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.AuditedRange"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "prefix", \.prefix),
        .uint64(2, "milliseconds", \.milliseconds),
        .uint64(3, "bytes", \.bytes),
        .bool(4, "values", \.values),
        .bool(5, "disabled", \.disabled),
        .uint64(6, "records", \.records),
        .uint64(7, "used_bytes", \.usedBytes),
        .uint64(8, "lost_through_unix_milliseconds", \.lostThroughUnixMilliseconds),
        .uint64(9, "kept", \.kept),
    ]
}

public struct PolicyResponse: DescribedMessage {
    public var header: ResponseHeader?

    public init() {}

    public static let name = "holdfast.v1.PolicyResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
    ]
}

public struct PolicyListRequest: DescribedMessage {
    public init() {}

    public static let name = "holdfast.v1.PolicyListRequest"
    public static let fields: MessageFields<Self> = []
}

public struct AuditedRanges: DescribedMessage {
    public var header: ResponseHeader?
    public var ranges: [AuditedRange] = []

    public init() {}

    public static let name = "holdfast.v1.AuditedRanges"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .messages(2, "ranges", \.ranges),
    ]
}

public struct ReadAuditRequest: DescribedMessage {
    /// A prefix of keys.
    public var name: [UInt8] = []
    /// `name` is a whole key.
    public var exact: Bool = false
    /// Only records up to this age; 0 for all.
    public var milliseconds: UInt64 = 0
    /// The `next` of the previous response.
    public var before: UInt64 = 0
    /// At most 1,000, which 0 means too.
    public var limit: UInt64 = 0
    /// Whether the member may respond from its own, possibly stale, state.
    public var serializable: Bool = false
    /// Only the changes of users, roles, certificates, quotas and members. They are also among the records of all keys.
    public var access: Bool = false

    public init() {}

    public static let name = "holdfast.v1.ReadAuditRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "name", \.name),
        .bool(2, "exact", \.exact),
        .uint64(3, "milliseconds", \.milliseconds),
        .uint64(4, "before", \.before),
        .uint64(5, "limit", \.limit),
        .bool(6, "serializable", \.serializable),
        .bool(7, "access", \.access),
    ]
}

public struct ReadAuditResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// Newest first.
    public var entries: [AuditEntry] = []
    /// 0 at the end. A response may contain few or no entries although more follow.
    public var next: UInt64 = 0
    /// Whether writes to all these keys are being recorded.
    public var audited: Bool = false
    /// Records up to this time were deleted before their age, for lack of room; 0 if none is missing.
    public var lostThroughUnixMilliseconds: UInt64 = 0
    /// Whether a range around these keys may have been disabled in the time that this response covers.
    public var wasDisabled: Bool = false

    public init() {}

    public static let name = "holdfast.v1.ReadAuditResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .messages(2, "entries", \.entries),
        .uint64(3, "next", \.next),
        .bool(4, "audited", \.audited),
        .uint64(5, "lost_through_unix_milliseconds", \.lostThroughUnixMilliseconds),
        .bool(6, "was_disabled", \.wasDisabled),
    ]
}

public struct AuditEntry: DescribedMessage {
    /// The first 64 KiB.
    public var key: [UInt8] = []
    /// create, update, delete; revoke or expire, for a key that ended with its lease; configure, disable or clear, for a change of the range itself;
    /// access, for a `change` without a key
    public var action: String = ""
    public var revision: Int64 = 0
    /// Empty while authentication is off.
    public var user: String = ""
    /// The common name in the client's certificate.
    public var certificate: String = ""
    public var address: String = ""
    /// The member that received the write; 0 if no client sent it, or if that member did not know the range yet.
    public var member: UInt64 = 0
    /// The wall clock of that member. Without one, it is estimated from the cluster time.
    public var unixMilliseconds: UInt64 = 0
    public var clusterMilliseconds: UInt64 = 0
    public var requestID: String = ""
    public var lease: Int64 = 0
    public var valueBytes: UInt64 = 0
    public var hasValue: Bool = false
    public var value: [UInt8] = []
    public var hasPrevious: Bool = false
    public var previous: [UInt8] = []
    /// For the action "access": what was done, such as `deleted the user "ann"`.
    public var change: String = ""

    public init() {}

    public static let name = "holdfast.v1.AuditEntry"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "key", \.key),
        .string(2, "action", \.action),
        .int64(3, "revision", \.revision),
        .string(4, "user", \.user),
        .string(5, "certificate", \.certificate),
        .string(6, "address", \.address),
        .uint64(7, "member", \.member),
        .uint64(8, "unix_milliseconds", \.unixMilliseconds),
        .uint64(9, "cluster_milliseconds", \.clusterMilliseconds),
        .string(10, "request_id", \.requestID),
        .int64(11, "lease", \.lease),
        .uint64(12, "value_bytes", \.valueBytes),
        .bool(13, "has_value", \.hasValue),
        .bytes(14, "value", \.value),
        .bool(15, "has_previous", \.hasPrevious),
        .bytes(16, "previous", \.previous),
        .string(17, "change", \.change),
    ]
}

/// holdfast.v1.Audit.
extension AnyMethod {
    /// Begins to record the writes to a prefix, replaces its settings, or disables it. A key belongs to the range with its longest prefix.
    public static let auditConfigure = Method<AuditedRange, PolicyResponse>(
        "/holdfast.v1.Audit/Configure", .unary, json: .standard, page: .none,
        access: .root, effect: .plainWrite, needs: [.write])
    public static let auditRanges = Method<PolicyListRequest, AuditedRanges>(
        "/holdfast.v1.Audit/Ranges", .unary, json: .standard, page: .none,
        access: .root, effect: .read, needs: [.read])
    public static let auditRead = Method<ReadAuditRequest, ReadAuditResponse>(
        "/holdfast.v1.Audit/Read", .unary, json: .standard, page: .events,
        access: .root, effect: .read, needs: [.read])
}

extension APISchema {
    static let messagesAudit: [MessageDescriptor] = [
        AuditedRange.descriptor,
        PolicyResponse.descriptor,
        PolicyListRequest.descriptor,
        AuditedRanges.descriptor,
        ReadAuditRequest.descriptor,
        ReadAuditResponse.descriptor,
        AuditEntry.descriptor,
    ]
}
