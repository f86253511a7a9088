public import EtcdAPI
public import Protobuf

// holdfast.v1.Unique

/// One change of the claim to a value.
public struct ClaimChange: DescribedMessage {
    /// The kind of change.
    public struct Action: ProtobufEnum {
        public let rawValue: Int32

        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let claim = Self(rawValue: 0)
        public static let confirm = Self(rawValue: 1)
        public static let release = Self(rawValue: 2)
        public static let transfer = Self(rawValue: 3)
        public static let rename = Self(rawValue: 4)
        public static let block = Self(rawValue: 5)
        public static let unblock = Self(rawValue: 6)
        public static let quarantine = Self(rawValue: 7)
        public static let restore = Self(rawValue: 8)
        public static let definedNumbers: ClosedRange<Int32> = 0...8
    }

    public var action = Action.claim
    public var namespace = ""
    /// The value as the user wrote it, before normalization.
    public var value = ""
    public var owner = ""
    /// Fails unless the claim has this token; 0 accepts any.
    public var token: Int64 = 0
    public var lease: Int64 = 0
    /// The duration of a reservation or a block; 0 for no expiry.
    public var milliseconds: UInt64 = 0
    public var metadata: [UInt8] = []
    /// Only for a transfer.
    public var newOwner = ""
    /// Only for a rename.
    public var newValue = ""
    /// The number of random characters that the server appends to the value.
    public var drawnCharacters: UInt32 = 0
    /// Whether empty metadata erases that of the claim.
    public var replacesMetadata = false

    public init() {}

    public static let name = "holdfast.v1.ClaimChange"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "action", "holdfast.v1.ClaimChange.Action", \.action), .string(2, "namespace", \.namespace),
        .string(3, "value", \.value), .string(4, "owner", \.owner), .int64(5, "token", \.token),
        .int64(6, "lease", \.lease), .uint64(7, "milliseconds", \.milliseconds), .bytes(8, "metadata", \.metadata),
        .string(9, "new_owner", \.newOwner), .string(10, "new_value", \.newValue),
        .uint32(11, "drawn_characters", \.drawnCharacters), .bool(12, "replaces_metadata", \.replacesMetadata),
    ]
}

public struct ChangeClaimsRequest: DescribedMessage {
    public var changes: [ClaimChange] = []
    /// The topic to which a ``ClaimsOutcome`` is published instead of a response; empty for a response.
    public var outcomeTopic = ""
    /// An encoded ``TxnRequest``. It is executed atomically with the changes.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.ChangeClaimsRequest"
    public static let fields: MessageFields<Self> = [
        .messages(1, "changes", \.changes), .string(2, "outcome_topic", \.outcomeTopic),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// The state of a value in a namespace.
public struct ClaimMessage: DescribedMessage {
    /// Whether the value can be claimed.
    public struct State: ProtobufEnum {
        public let rawValue: Int32

        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let free = Self(rawValue: 0)
        public static let taken = Self(rawValue: 1)
        public static let blocked = Self(rawValue: 2)
        /// Invalid: the namespace's policy does not allow the value.
        public static let unfit = Self(rawValue: 3)
        public static let definedNumbers: ClosedRange<Int32> = 0...3
    }

    public var state = State.free
    public var namespace = ""
    /// The normalized value, which is compared.
    public var value = ""
    /// The value as the owner wrote it.
    public var original = ""
    public var owner = ""
    /// The revision at which the owner got the value.
    public var token: Int64 = 0
    public var lease: Int64 = 0
    /// The cluster time at which a reservation or a block expires; 0 for no expiry.
    public var endsMilliseconds: UInt64 = 0
    public var metadata: [UInt8] = []
    /// Why the value is invalid or blocked.
    public var reason = ""
    /// In the response of Find: the normalized form of the requested value, followed by its look-alike forms.
    public var compared: [String] = []
    /// In the responses of Find and List: the time until ``endsMilliseconds``.
    public var remainingMilliseconds: UInt64 = 0
    /// The token as text, for the metadata `holdfast-fence`.
    public var fence = ""

    public init() {}

    public static let name = "holdfast.v1.Claim"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "state", "holdfast.v1.Claim.State", \.state), .string(2, "namespace", \.namespace),
        .string(3, "value", \.value), .string(4, "original", \.original), .string(5, "owner", \.owner),
        .int64(6, "token", \.token), .int64(7, "lease", \.lease), .uint64(8, "ends_milliseconds", \.endsMilliseconds),
        .bytes(9, "metadata", \.metadata), .string(10, "reason", \.reason), .strings(11, "compared", \.compared),
        .uint64(12, "remaining_milliseconds", \.remainingMilliseconds), .string(13, "fence", \.fence),
    ]
}

public struct ClaimsResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var claims: [ClaimMessage] = []
    /// For a list: the `after` of the next request. Empty at the end of the list.
    public var next = ""
    /// The offset of the published outcome.
    public var outcomeOffset: Int64 = 0
    /// Whether the request had `blocks`.
    public var listsBlocks = false
    /// An encoded ``TxnResponse``, if there was a transaction.
    public var transaction: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.ClaimsResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .messages(2, "claims", \.claims), .string(3, "next", \.next),
        .int64(4, "outcome_offset", \.outcomeOffset), .bool(5, "lists_blocks", \.listsBlocks),
        .bytes(15, "transaction", \.transaction),
    ]
}

/// Requests the state of some values.
public struct FindClaimsRequest: DescribedMessage {
    public var namespace = ""
    /// The values as their users wrote them, before normalization.
    public var values: [String] = []
    /// The revision to read at; 0 for the latest.
    public var revision: Int64 = 0
    /// Whether the member may respond from its own, possibly stale, state.
    public var serializable = false

    public init() {}

    public static let name = "holdfast.v1.FindClaimsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "namespace", \.namespace), .strings(2, "values", \.values), .int64(3, "revision", \.revision),
        .bool(4, "serializable", \.serializable),
    ]
}

/// Requests claims in the order of their values.
public struct ListClaimsRequest: DescribedMessage {
    public var namespace = ""
    /// Return only claims of this owner.
    public var owner = ""
    /// Return only values with this prefix.
    public var prefix = ""
    /// Return only values after this one: the `next` of the previous response.
    public var after = ""
    /// The maximum number of claims; 0 for as many as fit into one response.
    public var limit: Int64 = 0
    public var serializable = false
    /// Return blocks and quarantines instead of claims.
    public var blocks = false
    /// The revision to read; 0 for the latest. For a list of one state, send the header's revision of the first page with the others.
    public var revision: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.ListClaimsRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "namespace", \.namespace), .string(2, "owner", \.owner), .string(3, "prefix", \.prefix),
        .string(4, "after", \.after), .int64(5, "limit", \.limit), .bool(6, "serializable", \.serializable),
        .bool(7, "blocks", \.blocks), .int64(8, "revision", \.revision),
    ]
}

/// holdfast.v1.Unique.
extension AnyMethod {
    static let ofUnique: [AnyMethod] = [
        .uniqueChange, .uniqueFind, .uniqueList, .uniqueDefine, .uniqueAllocate, .uniqueNamespaces, .uniqueRemove,
        .uniqueUpdate,
    ]

    public static let uniqueChange = Method<ChangeClaimsRequest, ClaimsResponse>(
        "/holdfast.v1.Unique/Change", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let uniqueFind = Method<FindClaimsRequest, ClaimsResponse>(
        "/holdfast.v1.Unique/Find", .unary, json: .standard, page: .none,
        access: .byContents, effect: .read, needs: .read)
    public static let uniqueList = Method<ListClaimsRequest, ClaimsResponse>(
        "/holdfast.v1.Unique/List", .unary, json: .standard, page: .events,
        access: .byContents, effect: .read, needs: .read)
    public static let uniqueDefine = Method<DefineNamespaceRequest, DefineNamespaceResponse>(
        "/holdfast.v1.Unique/Define", .unary, json: .standard, page: .none,
        access: .byContents, effect: .plainWrite, needs: .write)
    public static let uniqueUpdate = Method<UpdateNamespaceRequest, DefineNamespaceResponse>(
        "/holdfast.v1.Unique/Update", .unary, json: .standard, page: .none,
        access: .byContents, effect: .plainWrite, needs: .write)
    public static let uniqueAllocate = Method<AllocateRequest, AllocateResponse>(
        "/holdfast.v1.Unique/Allocate", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let uniqueNamespaces = Method<NamespacesRequest, NamespacesResponse>(
        "/holdfast.v1.Unique/Namespaces", .unary, json: .standard, page: .events,
        access: .byContents, effect: .read, needs: .read)
    public static let uniqueRemove = Method<RemoveNamespaceRequest, RemoveNamespaceResponse>(
        "/holdfast.v1.Unique/Remove", .unary, json: .standard, page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
}
