// swift-format-ignore-file
// Generated from Definitions/holdfast/quotas.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
internal import Protobuf

/// 0 is no limit.
public struct TenantQuota: DescribedMessage {
    /// Up to 1,024 bytes. Empty for all keys, unless `user` is set.
    public var prefix: [UInt8] = []
    public var user: String = ""
    /// Only for a prefix: the number and the bytes of its current keys and values, with those of its topics, names, groups and locks.
    public var keys: UInt64 = 0
    public var bytes: UInt64 = 0
    /// At each member.
    public var writesPerSecond: UInt64 = 0
    public var watchers: UInt64 = 0
    /// Only in responses.
    public var usedKeys: UInt64 = 0
    public var usedBytes: UInt64 = 0
    /// How many writes and watchers the responding member has rejected for this quota.
    public var rejected: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.TenantQuota"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "prefix", \.prefix),
        .string(2, "user", \.user),
        .uint64(3, "keys", \.keys),
        .uint64(4, "bytes", \.bytes),
        .uint64(5, "writes_per_second", \.writesPerSecond),
        .uint64(6, "watchers", \.watchers),
        .uint64(7, "used_keys", \.usedKeys),
        .uint64(8, "used_bytes", \.usedBytes),
        .uint64(9, "rejected", \.rejected),
    ]
}

public struct TenantQuotas: DescribedMessage {
    public var header: ResponseHeader?
    public var quotas: [TenantQuota] = []

    public init() {}

    public static let name = "holdfast.v1.TenantQuotas"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .messages(2, "quotas", \.quotas),
    ]
}

public struct ClearTableRequest: DescribedMessage {
    /// client-ids, request-ids, tokens, audit or waiting-calls. The last are those of the member that responds.
    public var table: String = ""
    /// Only what this user has in it; empty for all.
    public var user: String = ""

    public init() {}

    public static let name = "holdfast.v1.ClearTableRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "table", \.table),
        .string(2, "user", \.user),
    ]
}

/// A limit of 0 does not change, unless `clear` has the name of its field: then it is removed.
public struct UpdateQuotaRequest: DescribedMessage {
    /// A limit of 0 does not change, unless `clear` names it.
    public var quota: TenantQuota?
    /// The names of limits to remove.
    public var clear: [String] = []

    public init() {}

    public static let name = "holdfast.v1.UpdateQuotaRequest"
    public static let fields: MessageFields<Self> = [
        .message(1, "quota", \.quota),
        .strings(2, "clear", \.clear),
    ]
}

/// holdfast.v1.Quotas.
extension AnyMethod {
    /// Sets all limits of a quota. One without limits is deleted. Needs the role root.
    public static let quotasSet = Method<TenantQuota, PolicyResponse>(
        "/holdfast.v1.Quotas/Set", .unary, json: .standard, page: .none,
        access: .root, effect: .plainWrite, needs: [.write])
    /// Returns the caller's own quota and those of the prefixes that the caller may read, from the member's own state. Root gets all.
    public static let quotasList = Method<PolicyListRequest, TenantQuotas>(
        "/holdfast.v1.Quotas/List", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: [.read])
    /// Empties one of the tables that all users share. Needs the role root.
    public static let quotasClear = Method<ClearTableRequest, PolicyResponse>(
        "/holdfast.v1.Quotas/Clear", .unary, json: .standard, page: .none,
        access: .root, effect: .plainWrite, needs: [.write])
    /// Changes only the limits that the request names. A quota without limits is deleted. Needs the role root.
    public static let quotasUpdate = Method<UpdateQuotaRequest, PolicyResponse>(
        "/holdfast.v1.Quotas/Update", .unary, json: .standard, page: .none,
        access: .root, effect: .plainWrite, needs: [.write])
}

extension APISchema {
    static let messagesQuotas: [MessageDescriptor] = [
        TenantQuota.descriptor,
        TenantQuotas.descriptor,
        ClearTableRequest.descriptor,
        UpdateQuotaRequest.descriptor,
    ]
}
