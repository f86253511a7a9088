public import EtcdAPI

// holdfast.v1.Inspect: lists of what the store contains.

public struct KeyListing: DescribedMessage {
    public var header: ResponseHeader?
    public var entries: [ListedKey] = []
    /// Empty at the end of the list.
    public var next: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.KeyListing"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .messages(2, "entries", \.entries), .bytes(3, "next", \.next),
    ]
}

/// A key, or a folder: the keys that share a prefix that ends with a slash.
public struct ListedKey: DescribedMessage {
    public var key: [UInt8] = []
    /// For a folder, the number of its keys that the caller may read; 0 for a key.
    public var count: UInt64 = 0
    /// Missing for a folder.
    public var current: ListedVersion?

    public init() {}

    public static let name = "holdfast.v1.ListedKey"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "key", \.key), .uint64(2, "count", \.count), .message(3, "current", \.current),
    ]
}

public struct ListedVersion: DescribedMessage {
    public var revision: Int64 = 0
    /// 0 for a deletion.
    public var version: Int64 = 0
    public var lease: Int64 = 0
    public var valueBytes: UInt64 = 0
    /// Up to 120 bytes; of the registry journal, 1,024.
    public var valueStart: [UInt8] = []
    /// When the version was written; 0 if that is not known.
    public var unixSeconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.ListedVersion"
    public static let fields: MessageFields<Self> = [
        .int64(1, "revision", \.revision), .int64(2, "version", \.version), .int64(3, "lease", \.lease),
        .uint64(4, "value_bytes", \.valueBytes), .bytes(5, "value_start", \.valueStart),
        .uint64(6, "unix_seconds", \.unixSeconds),
    ]
}

public struct KeyHistory: DescribedMessage {
    public var header: ResponseHeader?
    /// Newest first.
    public var versions: [ListedVersion] = []
    /// Empty at the end of the list.
    public var next: [UInt8] = []
    /// Versions that were replaced up to this revision are deleted.
    public var compacted: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.KeyHistory"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .messages(2, "versions", \.versions), .bytes(3, "next", \.next),
        .int64(4, "compacted", \.compacted),
    ]
}

public struct LockListing: DescribedMessage {
    public var header: ResponseHeader?
    public var locks: [ListedLock] = []
    /// Empty at the end of the list.
    public var next: [UInt8] = []
    /// For people: each deadlock with a lock that the request names, with the command that ends it. Only on the first page.
    public var deadlocks: [String] = []
    /// How long locks, elections, partitions and items still wait after a restore or a takeover.
    public var recoveryMilliseconds: UInt64 = 0
    /// How many leases from a migration do not expire, because etcd may still renew them.
    public var leasesWaitingForEtcd: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.LockListing"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .messages(2, "locks", \.locks), .bytes(3, "next", \.next),
        .strings(5, "deadlocks", \.deadlocks),
        .uint64(6, "recovery_milliseconds", \.recoveryMilliseconds),
        .uint64(7, "leases_waiting_for_etcd", \.leasesWaitingForEtcd),
    ]
}

public struct ListedLock: DescribedMessage {
    public var name: [UInt8] = []
    /// A lock or an election of etcd's API, not one of the service Locks.
    public var etcd = false
    /// The number of holders and waiters.
    public var length: UInt64 = 0
    /// The first of them, in queue order.
    public var entries: [ListedLockEntry] = []
    /// For how long a minimum time or a lock delay keeps it taken. Such a lock is listed without entries too.
    public var delayedMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.ListedLock"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "name", \.name), .bool(2, "etcd", \.etcd), .uint64(3, "length", \.length),
        .messages(4, "entries", \.entries), .uint64(5, "delayed_milliseconds", \.delayedMilliseconds),
    ]
}

public struct ListedLockEntry: DescribedMessage {
    public var token: Int64 = 0
    public var held = false
    /// exclusive, shared, or the number of permits; or ``otherKey``
    public var mode = ""

    /// The mode of a key below the name of an etcd lock that is not in its queue. etcd's clients wait for it nevertheless.
    public static let otherKey = "other key"
    /// The start of the label, or of a candidate's value.
    public var label: [UInt8] = []
    public var lease: Int64 = 0
    /// Since when the entry holds the lock or waits; 0 if this member does not know.
    public var sinceUnixSeconds: UInt64 = 0
    /// For a lock of etcd's API: the entry is also in the queue of the lock of its name.
    public var inherited = false
    /// Its lease is broken. It keeps its place until the lease ends, and does not count as held.
    public var broken = false
    /// The token as in `holdfast-fence`.
    public var fence = ""

    public init() {}

    public static let name = "holdfast.v1.ListedLockEntry"
    public static let fields: MessageFields<Self> = [
        .int64(1, "token", \.token), .bool(2, "held", \.held), .string(3, "mode", \.mode), .bytes(4, "label", \.label),
        .int64(5, "lease", \.lease), .uint64(6, "since_unix_seconds", \.sinceUnixSeconds),
        .bool(7, "inherited", \.inherited), .bool(8, "broken", \.broken), .string(9, "fence", \.fence),
    ]
}

public struct LeaseListing: DescribedMessage {
    public var header: ResponseHeader?
    public var leases: [ListedLease] = []
    /// Empty at the end of the list. A response may contain few or no leases although more follow.
    public var next: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.LeaseListing"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .messages(2, "leases", \.leases), .bytes(3, "next", \.next),
    ]
}

public struct ListedLease: DescribedMessage {
    public var id: Int64 = 0
    public var ttlMilliseconds: UInt64 = 0
    public var remainingMilliseconds: UInt64 = 0
    public var keyCount: UInt64 = 0
    /// The first 256 bytes of the first three keys. Empty if the lease has more than 64.
    public var keys: [[UInt8]] = []

    public init() {}

    public static let name = "holdfast.v1.ListedLease"
    public static let fields: MessageFields<Self> = [
        .int64(1, "id", \.id), .uint64(2, "ttl_milliseconds", \.ttlMilliseconds),
        .uint64(3, "remaining_milliseconds", \.remainingMilliseconds), .uint64(4, "key_count", \.keyCount),
        .byteStrings(5, "keys", \.keys),
    ]
}

public struct GroupListing: DescribedMessage {
    public var header: ResponseHeader?
    public var groups: [String] = []
    /// Empty at the end of the list.
    public var next: [UInt8] = []
    /// One for each group, in the same order.
    public var balances: [GroupBalance] = []

    public init() {}

    public static let name = "holdfast.v1.GroupListing"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .strings(2, "groups", \.groups), .bytes(3, "next", \.next),
        .messages(4, "balances", \.balances),
    ]
}

/// How the partitions of a group are divided among its workers.
public struct GroupBalance: DescribedMessage {
    public var partitions: UInt64 = 0
    public var members: UInt64 = 0
    /// The fewest and the most partitions that a worker owns.
    public var fewest: UInt64 = 0
    public var most: UInt64 = 0
    public var unowned: UInt64 = 0
    public var moving: UInt64 = 0
    public var byLoad = false

    public init() {}

    public static let name = "holdfast.v1.GroupBalance"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "partitions", \.partitions), .uint64(2, "members", \.members), .uint64(3, "fewest", \.fewest),
        .uint64(4, "most", \.most), .uint64(5, "unowned", \.unowned), .uint64(6, "moving", \.moving),
        .bool(7, "by_load", \.byLoad),
    ]
}

public struct QueueListing: DescribedMessage {
    public var header: ResponseHeader?
    public var queues: [ListedQueue] = []
    /// Empty at the end of the list. A response may contain no queue although more follow.
    public var next: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.QueueListing"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .messages(2, "queues", \.queues), .bytes(3, "next", \.next),
    ]
}

public struct ListedQueue: DescribedMessage {
    public var name: [UInt8] = []
    public var waiting: UInt64 = 0
    public var taken: UInt64 = 0
    public var failed: UInt64 = 0
    public var idleWorkers: UInt64 = 0
    /// When the oldest item that has not failed was added; 0 if there is none.
    public var oldestUnixSeconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.ListedQueue"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "name", \.name), .uint64(2, "waiting", \.waiting), .uint64(3, "taken", \.taken),
        .uint64(4, "failed", \.failed), .uint64(5, "idle_workers", \.idleWorkers),
        .uint64(6, "oldest_unix_seconds", \.oldestUnixSeconds),
    ]
}

public struct MessageListing: DescribedMessage {
    public var header: ResponseHeader?
    /// Newest first.
    public var messages: [ListedMessage] = []
    /// Empty at the end of the list.
    public var next: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.MessageListing"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .messages(2, "messages", \.messages), .bytes(3, "next", \.next),
    ]
}

public struct ListedMessage: DescribedMessage {
    public var offset: Int64 = 0
    /// The payload, as the value of a key.
    public var payload: ListedVersion?
    public var user = ""

    public init() {}

    public static let name = "holdfast.v1.ListedMessage"
    public static let fields: MessageFields<Self> = [
        .int64(1, "offset", \.offset), .message(2, "payload", \.payload), .string(3, "user", \.user),
    ]
}

/// holdfast.v1.Inspect.
extension AnyMethod {
    static let ofInspect: [AnyMethod] = [
        .inspectCluster, .inspectKeys, .inspectHistory, .inspectLocks, .inspectLeases, .inspectGroups, .inspectQueues,
        .inspectMessages, .inspectChanges, .inspectRevision,
    ]

    public static let inspectCluster = Method<InspectRequest, ClusterOverview>(
        "/holdfast.v1.Inspect/Cluster", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: [.joined, .permissions])
    /// This list and the following ones leave out what the user may not read.
    public static let inspectKeys = Method<InspectRequest, KeyListing>(
        "/holdfast.v1.Inspect/Keys", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: .read.subtracting([.voter, .current]))
    public static let inspectHistory = Method<InspectRequest, KeyHistory>(
        "/holdfast.v1.Inspect/History", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: .read.subtracting([.voter, .current]))
    public static let inspectLocks = Method<InspectRequest, LockListing>(
        "/holdfast.v1.Inspect/Locks", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: .read.subtracting([.voter, .current]))
    public static let inspectLeases = Method<InspectRequest, LeaseListing>(
        "/holdfast.v1.Inspect/Leases", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: .read.subtracting([.voter, .current]))
    public static let inspectGroups = Method<InspectRequest, GroupListing>(
        "/holdfast.v1.Inspect/Groups", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: .read.subtracting([.voter, .current]))
    public static let inspectQueues = Method<InspectRequest, QueueListing>(
        "/holdfast.v1.Inspect/Queues", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: .read.subtracting([.voter, .current]))
    public static let inspectMessages = Method<InspectRequest, MessageListing>(
        "/holdfast.v1.Inspect/Messages", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: .read.subtracting([.voter, .current]))
}
