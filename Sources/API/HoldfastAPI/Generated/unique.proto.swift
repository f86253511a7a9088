// swift-format-ignore-file
// Generated from Definitions/holdfast/unique.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
public import Protobuf

public struct ChangeClaimsRequest: DescribedMessage {
    public var changes: [ClaimChange] = []
    /// For clients that read results from a topic: the outcome of the changes, including a rejection, is published there as a ClaimsOutcome.
    /// The response then has no claims, and `transaction` must be empty. Values that the namespace never allows are still rejected immediately.
    public var outcomeTopic: String = ""
    /// An encoded etcdserverpb.TxnRequest. It is executed atomically with the changes.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.ChangeClaimsRequest"
    public static let fields: MessageFields<Self> = [
        .messages(1, "changes", \.changes),
        .string(2, "outcome_topic", \.outcomeTopic),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// One change of the claim to a value.
public struct ClaimChange: DescribedMessage {
    public var action: ClaimChange.Action = .claim
    public var namespace: String = ""
    /// The value as the user wrote it, before normalization.
    public var value: String = ""
    /// Any name that your application defines, such as an account ID.
    public var owner: String = ""
    /// CONFIRM, RELEASE, TRANSFER, RENAME: fail unless the claim has this token; 0 accepts any.
    public var token: Int64 = 0
    /// CLAIM, CONFIRM, RENAME: the lease with which the claim ends.
    public var lease: Int64 = 0
    /// CLAIM, CONFIRM, RENAME: the claim expires after this time unless it is confirmed. BLOCK, QUARANTINE: it ends after this time. 0: no expiry.
    public var milliseconds: UInt64 = 0
    /// CLAIM, RENAME: data that is stored with the claim.
    public var metadata: [UInt8] = []
    /// Only for a transfer.
    public var newOwner: String = ""
    /// Only for a rename.
    public var newValue: String = ""
    /// CLAIM, for codes: the server appends this many random letters and digits to value, which may be empty. It uses no characters that look
    /// alike. The server draws several candidates and claims the first one that is free.
    public var drawnCharacters: UInt32 = 0
    /// CLAIM, RENAME: empty metadata erases that of the claim.
    public var replacesMetadata: Bool = false

    public init() {}

    public static let name = "holdfast.v1.ClaimChange"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "action", "holdfast.v1.ClaimChange.Action", \.action),
        .string(2, "namespace", \.namespace),
        .string(3, "value", \.value),
        .string(4, "owner", \.owner),
        .int64(5, "token", \.token),
        .int64(6, "lease", \.lease),
        .uint64(7, "milliseconds", \.milliseconds),
        .bytes(8, "metadata", \.metadata),
        .string(9, "new_owner", \.newOwner),
        .string(10, "new_value", \.newValue),
        .uint32(11, "drawn_characters", \.drawnCharacters),
        .bool(12, "replaces_metadata", \.replacesMetadata),
    ]
}

extension ClaimChange {
    /// The kind of change.
    public struct Action: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        /// Claims the value for the owner. If the owner has it already, the claim gets the spelling, and the metadata if there is any.
        /// Unless it is permanent, it also gets the given lease and the later end; without a lease and a time it becomes permanent.
        public static let claim = Self(rawValue: 0)
        /// Gives the owner's claim another lease and time limit; without these it becomes permanent. Fails if the claim has expired.
        public static let confirm = Self(rawValue: 1)
        public static let release = Self(rawValue: 2)
        /// Transfers the claim to new_owner. The value is never free in between. The claim gets a new token, and keeps its lease, time and metadata.
        public static let transfer = Self(rawValue: 3)
        /// Releases value and claims new_value, atomically. What is not given of lease, time and metadata is kept. If the owner has new_value already,
        /// that keeps its metadata and gets the later end. EXISTS if the two have different leases, and neither is permanent.
        public static let rename = Self(rawValue: 4)
        /// Prevents new claims to the value, in any spelling. A current owner keeps it. It never shortens another block or a quarantine.
        public static let block = Self(rawValue: 5)
        /// Ends the blocks of this value, but not those of values that look like it. If there are none, it ends the value's quarantines.
        public static let unblock = Self(rawValue: 6)
        /// For imports: only the owner can claim the value, as if it had released it.
        public static let quarantine = Self(rawValue: 7)
        /// For imports: a CLAIM that only other claims, blocks and quarantines can prevent, and no rule or limit of the
        /// namespace. It needs the permission to change the rules.
        public static let restore = Self(rawValue: 8)

        public static var definedNumbers: ClosedRange<Int32> { 0...8 }
    }
}

public struct ClaimsResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var claims: [ClaimMessage] = []
    /// For a list: the `after` of the next request. Empty at the end of the list. A response may contain few or no claims although more follow.
    public var next: String = ""
    /// For changes with an outcome_topic: the offset of the outcome in that topic.
    public var outcomeOffset: Int64 = 0
    /// Whether the request had `blocks`. Clients of 0.3.0 require it.
    public var listsBlocks: Bool = false
    /// An encoded etcdserverpb.TxnResponse. If it did not succeed, nothing was changed.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.ClaimsResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .messages(2, "claims", \.claims),
        .string(3, "next", \.next),
        .int64(4, "outcome_offset", \.outcomeOffset),
        .bool(5, "lists_blocks", \.listsBlocks),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// The state of a value in a namespace.
public struct ClaimMessage: DescribedMessage {
    public var state: ClaimMessage.State = .free
    public var namespace: String = ""
    /// The normalized value, which is compared.
    public var value: String = ""
    /// The value as the owner wrote it.
    public var original: String = ""
    public var owner: String = ""
    /// The revision at which the owner got the value, for holdfast-fence.
    public var token: Int64 = 0
    public var lease: Int64 = 0
    /// The cluster time at which the claim or the block expires; 0 for no expiry.
    public var endsMilliseconds: UInt64 = 0
    public var metadata: [UInt8] = []
    /// Why the value is invalid or blocked.
    public var reason: String = ""
    /// From Find: the normalized form of the requested value, followed by its look-alike forms. With the step lookalike, a value is also TAKEN
    /// if the claim of another value has one of these forms; the other fields then describe that claim.
    public var compared: [String] = []
    /// From Find and List: the time until ends_milliseconds.
    public var remainingMilliseconds: UInt64 = 0
    /// The token as text, for the metadata holdfast-fence.
    public var fence: String = ""

    public init() {}

    public static let name = "holdfast.v1.Claim"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "state", "holdfast.v1.Claim.State", \.state),
        .string(2, "namespace", \.namespace),
        .string(3, "value", \.value),
        .string(4, "original", \.original),
        .string(5, "owner", \.owner),
        .int64(6, "token", \.token),
        .int64(7, "lease", \.lease),
        .uint64(8, "ends_milliseconds", \.endsMilliseconds),
        .bytes(9, "metadata", \.metadata),
        .string(10, "reason", \.reason),
        .strings(11, "compared", \.compared),
        .uint64(12, "remaining_milliseconds", \.remainingMilliseconds),
        .string(13, "fence", \.fence),
    ]
}

extension ClaimMessage {
    /// Whether the value can be claimed.
    public struct State: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let free = Self(rawValue: 0)
        public static let taken = Self(rawValue: 1)
        /// Blocked, or in quarantine: see reason. original is the value that was blocked or released. If owner is set, that owner can claim it.
        public static let blocked = Self(rawValue: 2)
        /// Invalid: the namespace's policy does not allow the value. See reason.
        public static let unfit = Self(rawValue: 3)

        public static var definedNumbers: ClosedRange<Int32> { 0...3 }
    }
}

/// Requests the state of some values.
public struct FindClaimsRequest: DescribedMessage {
    public var namespace: String = ""
    /// The values as their users wrote them, before normalization.
    public var values: [String] = []
    /// The revision to read at; 0 for the latest.
    public var revision: Int64 = 0
    /// Whether the member may respond from its own, possibly stale, state.
    public var serializable: Bool = false

    public init() {}

    public static let name = "holdfast.v1.FindClaimsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "namespace", \.namespace),
        .strings(2, "values", \.values),
        .int64(3, "revision", \.revision),
        .bool(4, "serializable", \.serializable),
    ]
}

/// Requests claims in the order of their values.
public struct ListClaimsRequest: DescribedMessage {
    public var namespace: String = ""
    /// Return only claims of this owner. The namespace must have indexes_owners.
    public var owner: String = ""
    /// Return only normalized values with this prefix.
    public var prefix: String = ""
    /// Return only values after this one: the `next` of the previous response.
    public var after: String = ""
    /// The maximum number of claims; 0 for as many as fit into one response.
    public var limit: Int64 = 0
    public var serializable: Bool = false
    /// Return blocks and quarantines instead of claims. A value may have several, so that a response may exceed the limit.
    public var blocks: Bool = false
    /// The revision to read; 0 for the latest. For a list of one state, send the header's revision of the first page with the others.
    public var revision: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.ListClaimsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "namespace", \.namespace),
        .string(2, "owner", \.owner),
        .string(3, "prefix", \.prefix),
        .string(4, "after", \.after),
        .int64(5, "limit", \.limit),
        .bool(6, "serializable", \.serializable),
        .bool(7, "blocks", \.blocks),
        .int64(8, "revision", \.revision),
    ]
}

public struct DefineNamespaceRequest: DescribedMessage {
    public var namespace: NamespaceMessage?
    /// Return the effects of the change without making it.
    public var dryRun: Bool = false
    /// The policy is that of an export: take it as it is, and add no step to `email`.
    public var isExported: Bool = false

    public init() {}

    public static let name = "holdfast.v1.DefineNamespaceRequest"
    public static let fields: MessageFields<Self> = [
        .message(1, "namespace", \.namespace),
        .bool(2, "dry_run", \.dryRun),
        .bool(3, "exported", \.isExported),
    ]
}

/// A namespace with its policy.
public struct NamespaceMessage: DescribedMessage {
    /// Letters, digits, '.', '_' and '-'.
    public var name: String = ""
    /// In a change: the version that is replaced, or 0 to create the namespace.
    public var version: UInt64 = 0
    /// The normalization steps: trim, ascii-lowercase, email, email-without-tag, email-without-dots, unicode, lookalike.
    /// Without unicode, non-ASCII characters are compared unchanged, and a namespace that gets email also gets ascii-lowercase.
    public var steps: [String] = []
    /// The ASCII characters that a value may contain, with ranges, such as a-z0-9._-. Empty allows all characters.
    /// With the step unicode it may be a list with scripts, such as Latin,Greek,0-9._-.
    public var allowed: String = ""
    public var bytesMin: UInt32 = 0
    /// The maximum length of a value; 0 for the server's limit.
    public var bytesMax: UInt32 = 0
    /// Normalized values that cannot be claimed.
    public var reserved: [String] = []
    /// The maximum number of claims, in total and per owner; 0 for no limit. The second limit needs indexes_owners.
    public var claimsMax: UInt64 = 0
    public var claimsPerOwnerMax: UInt64 = 0
    /// How long only the former owner can claim a released value again.
    public var quarantineMilliseconds: UInt64 = 0
    /// Errors do not say who owns a taken value. Only users that may change the namespace can list its claims or read their keys. For other
    /// users Find leaves out the owner, and List needs their own name as `owner`.
    public var hidesOwners: Bool = false
    /// While authentication is on, users can claim only in their own names, and cannot transfer claims to others.
    public var ownersAreUsers: Bool = false
    /// Allows listing and limiting claims by owner. Needs a second key for each claim, and cannot be changed after the first claim.
    public var indexesOwners: Bool = false
    /// The number of claims. Only in responses.
    public var claims: UInt64 = 0
    /// With the step unicode: the version of Unicode by which values are compared. Only in responses.
    public var unicodeVersion: String = ""

    public init() {}

    public static let name = "holdfast.v1.Namespace"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
        .uint64(2, "version", \.version),
        .strings(3, "steps", \.steps),
        .string(4, "allowed", \.allowed),
        .uint32(5, "bytes_min", \.bytesMin),
        .uint32(6, "bytes_max", \.bytesMax),
        .strings(7, "reserved", \.reserved),
        .uint64(8, "claims_max", \.claimsMax),
        .uint64(9, "claims_per_owner_max", \.claimsPerOwnerMax),
        .uint64(10, "quarantine_milliseconds", \.quarantineMilliseconds),
        .bool(11, "hides_owners", \.hidesOwners),
        .bool(12, "owners_are_users", \.ownersAreUsers),
        .bool(13, "indexes_owners", \.indexesOwners),
        .uint64(14, "claims", \.claims),
        .string(15, "unicode_version", \.unicodeVersion),
    ]
}

public struct DefineNamespaceResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The version of the current policy.
    public var version: UInt64 = 0
    /// The number of claims whose normalized value changes.
    public var moved: UInt64 = 0
    /// Up to 1,000 claims that conflict under the new policy, with their values as the new policy normalizes them, and the reason.
    public var collisions: [ClaimMessage] = []
    /// The number of further conflicts.
    public var moreCollisions: UInt64 = 0
    /// From a dry run: whether any number of values can change.
    public var inSlices: Bool = false

    public init() {}

    public static let name = "holdfast.v1.DefineNamespaceResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .uint64(2, "version", \.version),
        .uint64(3, "moved", \.moved),
        .messages(4, "collisions", \.collisions),
        .uint64(5, "more_collisions", \.moreCollisions),
        .bool(6, "in_slices", \.inSlices),
    ]
}

/// Allocates unique numbers of a sequence.
public struct AllocateRequest: DescribedMessage {
    /// Letters, digits, '.', '_' and '-'.
    public var sequence: String = ""
    /// How many numbers to allocate; 0 for one.
    public var count: UInt64 = 0
    /// An encoded etcdserverpb.TxnRequest. It is executed atomically with the allocation.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.AllocateRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "sequence", \.sequence),
        .uint64(2, "count", \.count),
        .bytes(15, "transaction", \.transaction),
    ]
}

public struct AllocateResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The first allocated number. The others follow it without gaps.
    public var first: UInt64 = 0
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.AllocateResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .uint64(2, "first", \.first),
        .bytes(15, "transaction", \.transaction),
    ]
}

public struct NamespacesRequest: DescribedMessage {
    /// Empty for all.
    public var name: String = ""
    /// For all namespaces: return only those after this name, up to 100.
    public var after: String = ""

    public init() {}

    public static let name = "holdfast.v1.NamespacesRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
        .string(2, "after", \.after),
    ]
}

public struct NamespacesResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var namespaces: [NamespaceMessage] = []
    /// Whether more namespaces follow the last one.
    public var more: Bool = false

    public init() {}

    public static let name = "holdfast.v1.NamespacesResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .messages(2, "namespaces", \.namespaces),
        .bool(3, "more", \.more),
    ]
}

public struct RemoveNamespaceRequest: DescribedMessage {
    public var name: String = ""
    /// Also delete its claims, blocks and quarantines.
    public var force: Bool = false

    public init() {}

    public static let name = "holdfast.v1.RemoveNamespaceRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
        .bool(2, "force", \.force),
    ]
}

public struct RemoveNamespaceResponse: DescribedMessage {
    public var header: ResponseHeader?

    public init() {}

    public static let name = "holdfast.v1.RemoveNamespaceResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
    ]
}

/// Changes some rules of a namespace, or creates it.
public struct UpdateNamespaceRequest: DescribedMessage {
    /// A rule that is empty, 0 or false does not change, unless `clear` names it. Its reserved words are added. It has no version.
    public var namespace: NamespaceMessage?
    /// Whether to return the effects of the change without making it.
    public var dryRun: Bool = false
    /// The names of rules to reset.
    public var clear: [String] = []
    /// Reserved words to remove. A word that is not reserved is an error.
    public var unreserve: [String] = []

    public init() {}

    public static let name = "holdfast.v1.UpdateNamespaceRequest"
    public static let fields: MessageFields<Self> = [
        .message(1, "namespace", \.namespace),
        .bool(2, "dry_run", \.dryRun),
        .strings(3, "clear", \.clear),
        .strings(4, "unreserve", \.unreserve),
    ]
}

/// holdfast.v1.Unique.
extension AnyMethod {
    /// Executes all changes in order, at one revision, or none of them. The error lists all conflicts: TAKEN, NOT_OWNER, NOT_FOUND, EXPIRED,
    /// STALE_TOKEN, QUARANTINED, POLICY_REJECTED, LIMIT. BUSY means that a policy change is in progress: retry later.
    /// The response contains the claims after the changes, in the same order.
    public static let uniqueChange = Method<ChangeClaimsRequest, ClaimsResponse>(
        "/holdfast.v1.Unique/Change", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// Returns the state of the given values, in the same order.
    public static let uniqueFind = Method<FindClaimsRequest, ClaimsResponse>(
        "/holdfast.v1.Unique/Find", .unary, json: .standard, page: .none,
        access: .byContents, effect: .read, needs: [.read])
    public static let uniqueList = Method<ListClaimsRequest, ClaimsResponse>(
        "/holdfast.v1.Unique/List", .unary, json: .standard, page: .events,
        access: .byContents, effect: .read, needs: [.read])
    /// Creates a namespace, or changes its policy. If two claims would become equal, fails with EXISTS. A dry run lists these claims.
    public static let uniqueDefine = Method<DefineNamespaceRequest, DefineNamespaceResponse>(
        "/holdfast.v1.Unique/Define", .unary, json: .standard, page: .none,
        access: .byContents, effect: .plainWrite, needs: [.write])
    /// Allocates numbers of a sequence, which starts with 1. Each number is allocated once, without gaps.
    public static let uniqueAllocate = Method<AllocateRequest, AllocateResponse>(
        "/holdfast.v1.Unique/Allocate", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    public static let uniqueNamespaces = Method<NamespacesRequest, NamespacesResponse>(
        "/holdfast.v1.Unique/Namespaces", .unary, json: .standard, page: .events,
        access: .byContents, effect: .read, needs: [.read])
    /// Deletes a namespace. Fails with EXISTS if it has claims, blocks or quarantines, unless it is forced.
    public static let uniqueRemove = Method<RemoveNamespaceRequest, RemoveNamespaceResponse>(
        "/holdfast.v1.Unique/Remove", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    public static let uniqueUpdate = Method<UpdateNamespaceRequest, DefineNamespaceResponse>(
        "/holdfast.v1.Unique/Update", .unary, json: .standard, page: .none,
        access: .byContents, effect: .plainWrite, needs: [.write])
}

extension APISchema {
    static let messagesUnique: [MessageDescriptor] = [
        ChangeClaimsRequest.descriptor,
        ClaimChange.descriptor,
        ClaimsResponse.descriptor,
        ClaimMessage.descriptor,
        FindClaimsRequest.descriptor,
        ListClaimsRequest.descriptor,
        DefineNamespaceRequest.descriptor,
        NamespaceMessage.descriptor,
        DefineNamespaceResponse.descriptor,
        AllocateRequest.descriptor,
        AllocateResponse.descriptor,
        NamespacesRequest.descriptor,
        NamespacesResponse.descriptor,
        RemoveNamespaceRequest.descriptor,
        RemoveNamespaceResponse.descriptor,
        UpdateNamespaceRequest.descriptor,
    ]
}
