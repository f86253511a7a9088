public import EtcdAPI

// holdfast.v1.Unique: namespaces and their policies

/// A namespace with its policy.
public struct NamespaceMessage: DescribedMessage {
    public var name = ""
    /// The version of the policy. In a change: the version that is replaced, or 0 to create the namespace.
    public var version: UInt64 = 0
    /// The normalization steps for values.
    public var steps: [String] = []
    /// The characters that a normalized value may contain, such as `a-z0-9._-`. Empty allows all.
    public var allowed = ""
    public var bytesMin: UInt32 = 0
    /// The maximum length of a value; 0 for the server's limit.
    public var bytesMax: UInt32 = 0
    /// Normalized values that cannot be claimed.
    public var reserved: [String] = []
    public var claimsMax: UInt64 = 0
    public var claimsPerOwnerMax: UInt64 = 0
    public var quarantineMilliseconds: UInt64 = 0
    public var hidesOwners = false
    public var ownersAreUsers = false
    public var indexesOwners = false
    /// The number of claims. Only in responses.
    public var claims: UInt64 = 0
    /// With the step `unicode`: the version of its tables. Only in responses.
    public var unicodeVersion = ""

    public init() {}

    public static let name = "holdfast.v1.Namespace"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name), .uint64(2, "version", \.version), .strings(3, "steps", \.steps),
        .string(4, "allowed", \.allowed), .uint32(5, "bytes_min", \.bytesMin), .uint32(6, "bytes_max", \.bytesMax),
        .strings(7, "reserved", \.reserved), .uint64(8, "claims_max", \.claimsMax),
        .uint64(9, "claims_per_owner_max", \.claimsPerOwnerMax),
        .uint64(10, "quarantine_milliseconds", \.quarantineMilliseconds), .bool(11, "hides_owners", \.hidesOwners),
        .bool(12, "owners_are_users", \.ownersAreUsers), .bool(13, "indexes_owners", \.indexesOwners),
        .uint64(14, "claims", \.claims), .string(15, "unicode_version", \.unicodeVersion),
    ]
}

public struct DefineNamespaceRequest: DescribedMessage {
    public var namespace: NamespaceMessage?
    /// Whether to return the effects of the change without making it.
    public var dryRun = false
    /// Whether the policy is that of an export, which is taken as it is.
    public var isExported = false

    public init() {}

    public static let name = "holdfast.v1.DefineNamespaceRequest"
    public static let fields: MessageFields<Self> = [
        .message(1, "namespace", \.namespace), .bool(2, "dry_run", \.dryRun), .bool(3, "exported", \.isExported),
    ]
}

/// Changes some rules of a namespace, or creates it.
public struct UpdateNamespaceRequest: DescribedMessage {
    /// A rule that is empty, 0 or false does not change, unless `clear` names it. Its reserved words are added. It has no version.
    public var namespace: NamespaceMessage?
    /// Whether to return the effects of the change without making it.
    public var dryRun = false
    /// The names of rules to reset.
    public var clear: [String] = []
    /// Reserved words to remove. A word that is not reserved is an error.
    public var unreserve: [String] = []

    public init() {}

    public static let name = "holdfast.v1.UpdateNamespaceRequest"
    public static let fields: MessageFields<Self> = [
        .message(1, "namespace", \.namespace), .bool(2, "dry_run", \.dryRun), .strings(3, "clear", \.clear),
        .strings(4, "unreserve", \.unreserve),
    ]
}

public struct DefineNamespaceResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The version of the current policy.
    public var version: UInt64 = 0
    /// The number of claims whose normalized value changes under the new policy.
    public var moved: UInt64 = 0
    /// Claims that conflict under the new policy. Only for a dry run, because otherwise a conflict is an error and nothing changes.
    public var collisions: [ClaimMessage] = []
    /// The number of further conflicts, which are not listed.
    public var moreCollisions: UInt64 = 0
    /// For a dry run: whether the cluster can change any number of normalized values.
    public var inSlices = false

    public init() {}

    public static let name = "holdfast.v1.DefineNamespaceResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .uint64(2, "version", \.version), .uint64(3, "moved", \.moved),
        .messages(4, "collisions", \.collisions), .uint64(5, "more_collisions", \.moreCollisions),
        .bool(6, "in_slices", \.inSlices),
    ]
}

public struct RemoveNamespaceRequest: DescribedMessage {
    public var name = ""
    /// Whether its claims and blocks are deleted too. Otherwise there must be none.
    public var force = false

    public init() {}

    public static let name = "holdfast.v1.RemoveNamespaceRequest"
    public static let fields: MessageFields<Self> = [.string(1, "name", \.name), .bool(2, "force", \.force)]
}

public struct RemoveNamespaceResponse: DescribedMessage {
    public var header: ResponseHeader?

    public init() {}

    public static let name = "holdfast.v1.RemoveNamespaceResponse"
    public static let fields: MessageFields<Self> = [.header(\.header)]
}

public struct NamespacesRequest: DescribedMessage {
    /// The namespace; empty for all.
    public var name = ""
    /// For all namespaces: return only those after this name.
    public var after = ""

    public init() {}

    public static let name = "holdfast.v1.NamespacesRequest"
    public static let fields: MessageFields<Self> = [.string(1, "name", \.name), .string(2, "after", \.after)]
}

public struct NamespacesResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var namespaces: [NamespaceMessage] = []
    /// Whether more namespaces follow the last one.
    public var more = false

    public init() {}

    public static let name = "holdfast.v1.NamespacesResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .messages(2, "namespaces", \.namespaces), .bool(3, "more", \.more),
    ]
}
