public import EtcdAPI
public import Protobuf

// holdfast.v1.Migration

public struct MigrationStatusRequest: DescribedMessage {
    /// The member responds at once, with what it knows.
    public var serializable = false

    public init() {}

    public static let name = "holdfast.v1.MigrationStatusRequest"
    public static let fields: MessageFields<Self> = [.bool(1, "serializable", \.serializable)]
}

/// Proposes a command of a migration.
public struct MigrationApplyRequest: DescribedMessage {
    /// The command as the log stores it.
    public var command: [UInt8] = []
    /// For a mirror: the cluster time of the source. The leader advances its own to it, so that reservations end on time after a takeover.
    public var sourceMilliseconds: UInt64 = 0
    /// For a mirror's report: the history of the source, as in ``TimeResponse``.
    public var sourceHistory: UInt64 = 0
    /// For a mirror's report: the copy has every write that was acknowledged before this time of day.
    public var completeUnixMilliseconds: UInt64 = 0
    /// For a mirror's report: the latest bookmark of the source, as in ``TimeResponse``.
    public var sourceBookmark = ""
    /// For a claim: 1 plus the attempt number in the status that its sender has read. The claim is rejected if the
    /// attempt is another one by now. 0 accepts any.
    public var afterAttempt: UInt64 = 0
    /// For a mirror's report: the longest hold time of the source, as in ``TimeResponse``.
    public var longestHoldMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.MigrationApplyRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "command", \.command), .uint64(2, "source_milliseconds", \.sourceMilliseconds),
        .uint64(3, "source_history", \.sourceHistory),
        .uint64(4, "complete_unix_milliseconds", \.completeUnixMilliseconds),
        .string(7, "source_bookmark", \.sourceBookmark), .uint64(8, "after_attempt", \.afterAttempt),
        .uint64(9, "longest_hold_milliseconds", \.longestHoldMilliseconds),
    ]
}

public struct MigrationResponse: DescribedMessage {
    public struct State: ProtobufEnum {
        public let rawValue: Int32

        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let none = State(rawValue: 0)
        public static let copying = State(rawValue: 1)
        public static let finished = State(rawValue: 2)
        public static let definedNumbers: ClosedRange<Int32> = 0...2
    }

    public var header: ResponseHeader?
    public var state = State.none
    /// The ID of the etcd cluster.
    public var source: UInt64 = 0
    public var attempt: UInt64 = 0
    /// Every revision up to this one is copied; 0 until a whole snapshot is.
    public var revision: Int64 = 0
    /// Whether the copy is a mirror. The following fields are set only then.
    public var mirror = false
    /// The prefix of the mirrored keys; empty for the whole cluster.
    public var prefix: [UInt8] = []
    /// The latest revision of the source that is known.
    public var sourceRevision: Int64 = 0
    /// The copy has every write that the source had acknowledged this long ago.
    public var lagMilliseconds: UInt64 = 0
    /// The history from which the copy is; 0 if that is not known.
    public var sourceHistory: UInt64 = 0
    /// Whether clients must log in; for a mirror, after the takeover. This and the level are set in every state.
    public var authenticates = false
    public var featureLevel: UInt64 = 0
    /// Whether a takeover would enable the users of the first site.
    public var mirrorsUsers = false
    /// The time since the mirror last reported, which it does only while it reaches the source. At least 1.
    public var silentMilliseconds: UInt64 = 0
    /// As in the response of Time. It is set in every state.
    public var history: UInt64 = 0
    /// An ID that is the same in a cluster and in all its restores, moves and takeovers.
    public var origin: UInt32 = 0
    /// The source's bookmark in the mirror's last report; empty for etcd.
    public var sourceBookmark = ""
    /// Whether a new copy is being made. The other fields describe the old one, which stays until then.
    public var copiesAgain = false

    public init() {}

    public static let name = "holdfast.v1.MigrationResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .enumeration(2, "state", "holdfast.v1.MigrationResponse.State", \.state),
        .uint64(3, "source", \.source), .uint64(4, "attempt", \.attempt), .int64(5, "revision", \.revision),
        .bool(6, "mirror", \.mirror), .bytes(7, "prefix", \.prefix), .int64(8, "source_revision", \.sourceRevision),
        .uint64(9, "lag_milliseconds", \.lagMilliseconds), .uint64(10, "source_history", \.sourceHistory),
        .bool(11, "authenticates", \.authenticates), .uint64(12, "feature_level", \.featureLevel),
        .bool(13, "mirrors_users", \.mirrorsUsers), .uint64(14, "silent_milliseconds", \.silentMilliseconds),
        .uint64(15, "history", \.history), .string(16, "source_bookmark", \.sourceBookmark),
        .bool(17, "copies_again", \.copiesAgain), .uint32(20, "origin", \.origin),
    ]
}

/// Requests the hash of the copied keys from `key` on.
public struct MigrationDigestRequest: DescribedMessage {
    public var key: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.MigrationDigestRequest"
    public static let fields: MessageFields<Self> = [.bytes(1, "key", \.key)]
}

public struct MigrationDigestResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The end of the range that the hash covers.
    public var rangeEnd: [UInt8] = []
    public var count: Int64 = 0
    public var hash: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.MigrationDigestResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .bytes(2, "range_end", \.rangeEnd), .int64(3, "count", \.count), .uint64(4, "hash", \.hash),
    ]
}

/// Requests the users, roles and quotas.
public struct MigrationRulesRequest: DescribedMessage {
    /// The version that the caller has; 0 for none.
    public var version: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.MigrationRulesRequest"
    public static let fields: MessageFields<Self> = [.uint64(1, "version", \.version)]
}

public struct MigrationRulesResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var version: UInt64 = 0
    /// As the log stores them; empty if the caller has this version.
    public var rules: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.MigrationRulesResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .uint64(2, "version", \.version), .bytes(3, "rules", \.rules),
    ]
}

/// Requests which of these leases are those of keys with a TTL. They may have ended.
public struct MigrationLeasesRequest: DescribedMessage {
    /// At most 2,048.
    public var ids: [Int64] = []
    /// None of the leases had ended at this revision. The call fails as compacted if the record of one may be gone.
    public var revision: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.MigrationLeasesRequest"
    public static let fields: MessageFields<Self> = [.int64s(1, "ids", \.ids), .int64(2, "revision", \.revision)]
}

public struct MigrationLease: DescribedMessage {
    public var id: Int64 = 0
    public var ttlMilliseconds: UInt64 = 0
    /// In cluster time.
    public var deadlineNanoseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.MigrationLease"
    public static let fields: MessageFields<Self> = [
        .int64(1, "id", \.id), .uint64(2, "ttl_milliseconds", \.ttlMilliseconds),
        .uint64(3, "deadline_nanoseconds", \.deadlineNanoseconds),
    ]
}

public struct MigrationLeasesResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var leases: [MigrationLease] = []

    public init() {}

    public static let name = "holdfast.v1.MigrationLeasesResponse"
    public static let fields: MessageFields<Self> = [.header(\.header), .messages(2, "leases", \.leases)]
}

/// Requests the first keys of a range of a mirror's complete copy. The range is as in etcd's requests, and must have an end.
public struct MigrationKeysRequest: DescribedMessage {
    public var key: [UInt8] = []
    public var rangeEnd: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.MigrationKeysRequest"
    public static let fields: MessageFields<Self> = [.bytes(1, "key", \.key), .bytes(2, "range_end", \.rangeEnd)]
}

public struct MigrationKey: DescribedMessage {
    public var key: [UInt8] = []
    public var value: [UInt8] = []
    public var modRevision: Int64 = 0
    public var lease: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.MigrationKey"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "key", \.key), .bytes(2, "value", \.value), .int64(3, "mod_revision", \.modRevision),
        .int64(4, "lease", \.lease),
    ]
}

public struct MigrationKeysResponse: DescribedMessage {
    public var header: ResponseHeader?
    /// The keys are as of its revision.
    public var status: MigrationResponse?
    public var keys: [MigrationKey] = []
    /// Where the rest of the range begins; empty after the last page.
    public var next: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.MigrationKeysResponse"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .message(2, "status", \.status), .messages(3, "keys", \.keys), .bytes(4, "next", \.next),
    ]
}

/// holdfast.v1.Migration.
extension AnyMethod {
    static let ofMigration: [AnyMethod] = [
        .migrationStatus, .migrationApply, .migrationDigest, .migrationRules, .migrationLeases, .migrationKeys,
    ]

    /// For every client: a finished migration has replaced the users, and `holdfast migrate` must still be able to learn that.
    public static let migrationStatus = Method<MigrationStatusRequest, MigrationResponse>(
        "/holdfast.v1.Migration/Status", .unary, json: .standard, page: .none,
        access: .everybody, effect: .read, needs: [.joined, .voter])
    public static let migrationApply = Method<MigrationApplyRequest, MigrationResponse>(
        "/holdfast.v1.Migration/Apply", .unary, json: .standard, page: .none,
        access: .root, effect: .plainWrite, needs: .administration.union(.floor))
    public static let migrationDigest = Method<MigrationDigestRequest, MigrationDigestResponse>(
        "/holdfast.v1.Migration/Digest", .unary, json: .standard, page: .none,
        access: .root, effect: .read, needs: .administration.union(.floor))
    public static let migrationRules = Method<MigrationRulesRequest, MigrationRulesResponse>(
        "/holdfast.v1.Migration/Rules", .unary, json: .standard, page: .none,
        access: .root, effect: .read, needs: .read)
    /// It reveals no more than Lease/LeaseTimeToLive does.
    public static let migrationLeases = Method<MigrationLeasesRequest, MigrationLeasesResponse>(
        "/holdfast.v1.Migration/Leases", .unary, json: .standard, page: .none,
        access: .anyUser, effect: .read, needs: .read)
    public static let migrationKeys = Method<MigrationKeysRequest, MigrationKeysResponse>(
        "/holdfast.v1.Migration/Keys", .unary, json: .standard, page: .none,
        access: .root, effect: .read, needs: .administration.union(.floor))
}
