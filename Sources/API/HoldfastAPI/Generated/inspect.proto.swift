// swift-format-ignore-file
// Generated from Definitions/holdfast/inspect.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
public import Protobuf

public struct InspectRequest: DescribedMessage {
    /// A key or a prefix of keys or names, as the method says.
    public var name: [UInt8] = []
    /// Where the list continues: the `next` of the previous response.
    public var from: [UInt8] = []
    /// For Locks: only the locks with exactly this name, with more of their queues.
    /// For Cluster: asks all members for a new report, and counts only those.
    public var exact: Bool = false
    /// For Keys: all keys below the prefix, instead of folders.
    public var flat: Bool = false
    /// For all but Cluster: the response includes every write that was acknowledged before. It needs a leader.
    public var linearizable: Bool = false
    /// For Keys: the deleted keys below the prefix that can still be put back, without folders.
    public var deleted: Bool = false
    /// For Revision: the time.
    public var unixMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.InspectRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "name", \.name),
        .bytes(2, "from", \.from),
        .bool(3, "exact", \.exact),
        .bool(4, "flat", \.flat),
        .bool(5, "linearizable", \.linearizable),
        .bool(6, "deleted", \.deleted),
        .uint64(7, "unix_milliseconds", \.unixMilliseconds),
    ]
}

/// The cluster as one member sees it.
public struct ClusterOverview: DescribedMessage {
    public var header: ResponseHeader?
    /// The highest severity of the findings.
    public var severity: Severity = .ok
    /// The health of the cluster in one sentence.
    public var summary: String = ""
    public var findings: [Finding] = []
    public var members: [MemberOverview] = []
    /// The last five minutes, oldest first.
    public var traffic: [TrafficSample] = []
    /// The last events that this member saw, oldest first.
    public var events: [ClusterEvent] = []
    /// The caller; empty while authentication is off.
    public var user: String = ""
    /// The wall clock of this member.
    public var unixSeconds: UInt64 = 0
    /// There is a leader, but no quorum that acknowledges writes.
    public var writeOutage: Bool = false
    /// Why leadership was transferred to the present leader; empty if it was elected without a transfer.
    public var leaderReason: String = ""
    /// The member has followed `exact` of the request.
    public var exact: Bool = false
    /// With `exact`: not empty while a member has not reported or caught up, or knows no leader. Repeat the request with this as its `from`, for a few seconds.
    public var next: [UInt8] = []
    /// The revision of the last erasure; 0 if there was none.
    public var erasureRevision: Int64 = 0
    /// The public keys to which this member encrypts its backups. Only the role root gets them.
    public var backupRecipients: [String] = []

    public init() {}

    public static let name = "holdfast.v1.ClusterOverview"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .enumeration(2, "severity", "holdfast.v1.Severity", \.severity),
        .string(3, "summary", \.summary),
        .messages(4, "findings", \.findings),
        .messages(5, "members", \.members),
        .messages(6, "traffic", \.traffic),
        .messages(7, "events", \.events),
        .string(8, "user", \.user),
        .uint64(9, "unix_seconds", \.unixSeconds),
        .bool(10, "write_outage", \.writeOutage),
        .string(11, "leader_reason", \.leaderReason),
        .bool(12, "exact", \.exact),
        .bytes(13, "next", \.next),
        .int64(14, "erasure_revision", \.erasureRevision),
        .strings(15, "backup_recipients", \.backupRecipients),
    ]
}

/// A problem, and what to do about it. With the severity OK it is a note.
public struct Finding: DescribedMessage {
    public var severity: Severity = .ok
    public var text: String = ""
    /// For work that does not advance: deadlock, handover, consumer or holder. Otherwise empty.
    public var kind: String = ""
    /// Since when that work has waited, as far as this member has seen it; 0 if unknown.
    public var sinceUnixSeconds: UInt64 = 0
    /// The commands that free it. Each is an alternative.
    public var remedies: [Remedy] = []
    /// The text with the names that only root may see. Members send it to each other.
    public var textForRoot: String = ""

    public init() {}

    public static let name = "holdfast.v1.Finding"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "severity", "holdfast.v1.Severity", \.severity),
        .string(2, "text", \.text),
        .string(3, "kind", \.kind),
        .uint64(4, "since_unix_seconds", \.sinceUnixSeconds),
        .messages(5, "remedies", \.remedies),
        .string(6, "text_for_root", \.textForRoot),
    ]
}

/// A command for a shell, and when to run it.
public struct Remedy: DescribedMessage {
    public var purpose: String = ""
    public var command: String = ""

    public init() {}

    public static let name = "holdfast.v1.Remedy"
    public static let fields: MessageFields<Self> = [
        .string(1, "purpose", \.purpose),
        .string(2, "command", \.command),
    ]
}

public struct MemberOverview: DescribedMessage {
    public var id: UInt64 = 0
    public var name: String = ""
    public var clientURLs: [String] = []
    public var version: String = ""
    /// leader, follower, candidate, learner, unreachable or not started
    public var role: String = ""
    /// How many committed entries the member had not applied at its last report.
    public var entriesBehind: UInt64 = 0
    /// Missing if the member is unreachable, or runs a release that sends none.
    public var report: MemberReport?
    /// True for a learner, and for an added member that has not caught up.
    public var nonVoter: Bool = false

    public init() {}

    public static let name = "holdfast.v1.MemberOverview"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "id", \.id),
        .string(2, "name", \.name),
        .strings(3, "client_urls", \.clientURLs),
        .string(4, "version", \.version),
        .string(5, "role", \.role),
        .uint64(6, "entries_behind", \.entriesBehind),
        .message(7, "report", \.report),
        .bool(8, "non_voter", \.nonVoter),
    ]
}

/// What each member sends to the others once a second.
public struct MemberReport: DescribedMessage {
    public var term: UInt64 = 0
    /// 0 if the member knows none.
    public var leader: UInt64 = 0
    public var campaigning: Bool = false
    /// The index of the last log entry that the member has applied.
    public var applied: UInt64 = 0
    public var storeBytes: UInt64 = 0
    /// 0 if there is no quota.
    public var quotaBytes: UInt64 = 0
    /// Free space on the file system of the data directory.
    public var diskFreeBytes: UInt64 = 0
    public var residentBytes: UInt64 = 0
    public var watchers: UInt64 = 0
    /// The requests that ended in the last second. Element N counts those that took less than 2^N microseconds, and at least half of that.
    public var durations: [UInt64] = []
    /// How many of them failed because of the cluster, not because of the request.
    public var failures: UInt64 = 0
    public var problems: [Finding] = []
    /// The time of the member's last verified backup; 0 if there is none.
    public var backupUnixSeconds: UInt64 = 0
    /// The limit for resident_bytes; 0 if there is none.
    public var memoryLimitBytes: UInt64 = 0
    /// How much of its share of that limit the store takes. At 100 writes fail.
    public var storeMemoryPercent: UInt64 = 0
    /// Whether the member's NOSPACE alarm must stay for lack of memory.
    public var outOfMemory: Bool = false
    /// The members from which it receives nothing. It counts only if lists_unheard is true.
    public var unheard: [UInt64] = []
    public var listsUnheard: Bool = false
    /// What is slow at this member; empty if nothing is.
    public var slowness: String = ""
    /// What takes most of a store that is nearly full, with the commands that free it; otherwise empty.
    public var usage: String = ""
    /// For a mirror: how far it is behind. Otherwise empty.
    public var mirror: String = ""
    /// Its own, by its log. A peer that has missed their change finds it with them.
    public var peerURLs: [String] = []
    /// The peers that it reaches at a URL from before a member update: for each the ID in hexadecimal digits, a space and that URL.
    public var formerURLs: [String] = []
    /// The sender's clock in nanoseconds.
    public var sentAt: UInt64 = 0
    /// The last `sent_at` that the sender has received from the receiver of this report.
    public var echo: UInt64 = 0
    /// Asks the receiver for its report at once.
    public var wantsReport: Bool = false
    /// The log index of the last erasure before the member last rewrote its files, and the compacted revision then; 0 for none.
    public var rewrittenErasure: UInt64 = 0
    public var rewrittenRevision: Int64 = 0
    /// What an operator should know and is no problem, such as other copies of erased data.
    public var notes: [String] = []

    public init() {}

    public static let name = "holdfast.v1.MemberReport"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "term", \.term),
        .uint64(2, "leader", \.leader),
        .bool(3, "campaigning", \.campaigning),
        .uint64(4, "applied", \.applied),
        .uint64(5, "store_bytes", \.storeBytes),
        .uint64(6, "quota_bytes", \.quotaBytes),
        .uint64(7, "disk_free_bytes", \.diskFreeBytes),
        .uint64(8, "resident_bytes", \.residentBytes),
        .uint64(9, "watchers", \.watchers),
        .uint64s(10, "durations", \.durations),
        .uint64(11, "failures", \.failures),
        .messages(12, "problems", \.problems),
        .uint64(13, "backup_unix_seconds", \.backupUnixSeconds),
        .uint64(14, "memory_limit_bytes", \.memoryLimitBytes),
        .uint64(15, "store_memory_percent", \.storeMemoryPercent),
        .bool(16, "out_of_memory", \.outOfMemory),
        .uint64s(17, "unheard", \.unheard),
        .bool(18, "lists_unheard", \.listsUnheard),
        .string(19, "slowness", \.slowness),
        .string(20, "usage", \.usage),
        .string(21, "mirror", \.mirror),
        .strings(22, "peer_urls", \.peerURLs),
        .strings(23, "former_urls", \.formerURLs),
        .uint64(24, "sent_at", \.sentAt),
        .uint64(25, "echo", \.echo),
        .bool(26, "wants_report", \.wantsReport),
        .uint64(27, "rewritten_erasure", \.rewrittenErasure),
        .int64(28, "rewritten_revision", \.rewrittenRevision),
        .strings(29, "notes", \.notes),
    ]
}

/// The requests that ended at all members, per second. Streams and calls that wait for a lock do not count.
public struct TrafficSample: DescribedMessage {
    public var unixSeconds: UInt64 = 0
    public var requests: UInt64 = 0
    public var failures: UInt64 = 0
    public var p50Microseconds: UInt64 = 0
    public var p99Microseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.TrafficSample"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "unix_seconds", \.unixSeconds),
        .uint64(2, "requests", \.requests),
        .uint64(3, "failures", \.failures),
        .uint64(4, "p50_microseconds", \.p50Microseconds),
        .uint64(5, "p99_microseconds", \.p99Microseconds),
    ]
}

public struct ClusterEvent: DescribedMessage {
    public var unixMilliseconds: UInt64 = 0
    public var text: String = ""

    public init() {}

    public static let name = "holdfast.v1.ClusterEvent"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "unix_milliseconds", \.unixMilliseconds),
        .string(2, "text", \.text),
    ]
}

public struct KeyListing: DescribedMessage {
    public var header: ResponseHeader?
    public var entries: [ListedKey] = []
    /// Empty at the end of the list.
    public var next: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.KeyListing"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .messages(2, "entries", \.entries),
        .bytes(3, "next", \.next),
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
        .bytes(1, "key", \.key),
        .uint64(2, "count", \.count),
        .message(3, "current", \.current),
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
        .int64(1, "revision", \.revision),
        .int64(2, "version", \.version),
        .int64(3, "lease", \.lease),
        .uint64(4, "value_bytes", \.valueBytes),
        .bytes(5, "value_start", \.valueStart),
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
        .header(\.header),
        .messages(2, "versions", \.versions),
        .bytes(3, "next", \.next),
        .int64(4, "compacted", \.compacted),
    ]
}

public struct LockListing: DescribedMessage {
    public var header: ResponseHeader?
    public var locks: [ListedLock] = []
    /// Empty at the end of the list.
    public var next: [UInt8] = []
    /// Earlier releases have used the number 4.
    /// For people: each deadlock with a lock that the request names, with the command that ends it. Only on the first page.
    public var deadlocks: [String] = []
    /// How long locks, elections, partitions and items still wait after a restore or a takeover.
    public var recoveryMilliseconds: UInt64 = 0
    /// How many leases from a migration do not expire, because etcd may still renew them.
    public var leasesWaitingForEtcd: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.LockListing"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .messages(2, "locks", \.locks),
        .bytes(3, "next", \.next),
        .strings(5, "deadlocks", \.deadlocks),
        .uint64(6, "recovery_milliseconds", \.recoveryMilliseconds),
        .uint64(7, "leases_waiting_for_etcd", \.leasesWaitingForEtcd),
    ]
}

public struct ListedLock: DescribedMessage {
    public var name: [UInt8] = []
    /// A lock or an election of etcd's API, not one of the service Locks.
    public var etcd: Bool = false
    /// The number of holders and waiters.
    public var length: UInt64 = 0
    /// The first of them, in queue order.
    public var entries: [ListedLockEntry] = []
    /// For how long a minimum time or a lock delay keeps it taken. Such a lock is listed without entries too.
    public var delayedMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.ListedLock"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "name", \.name),
        .bool(2, "etcd", \.etcd),
        .uint64(3, "length", \.length),
        .messages(4, "entries", \.entries),
        .uint64(5, "delayed_milliseconds", \.delayedMilliseconds),
    ]
}

public struct ListedLockEntry: DescribedMessage {
    public var token: Int64 = 0
    public var held: Bool = false
    /// exclusive, shared, or the number of permits; or "other key" for a key below the name of an etcd lock that is not in its queue
    public var mode: String = ""
    /// The start of the label, or of a candidate's value.
    public var label: [UInt8] = []
    public var lease: Int64 = 0
    /// Since when the entry holds the lock or waits; 0 if this member does not know.
    public var sinceUnixSeconds: UInt64 = 0
    /// For a lock of etcd's API: the entry is also in the queue of the lock of its name.
    public var inherited: Bool = false
    /// Its lease is broken. It keeps its place until the lease ends, and does not count as held.
    public var broken: Bool = false
    /// The token as in holdfast-fence.
    public var fence: String = ""

    public init() {}

    public static let name = "holdfast.v1.ListedLockEntry"
    public static let fields: MessageFields<Self> = [
        .int64(1, "token", \.token),
        .bool(2, "held", \.held),
        .string(3, "mode", \.mode),
        .bytes(4, "label", \.label),
        .int64(5, "lease", \.lease),
        .uint64(6, "since_unix_seconds", \.sinceUnixSeconds),
        .bool(7, "inherited", \.inherited),
        .bool(8, "broken", \.broken),
        .string(9, "fence", \.fence),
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
        .header(\.header),
        .messages(2, "leases", \.leases),
        .bytes(3, "next", \.next),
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
        .int64(1, "id", \.id),
        .uint64(2, "ttl_milliseconds", \.ttlMilliseconds),
        .uint64(3, "remaining_milliseconds", \.remainingMilliseconds),
        .uint64(4, "key_count", \.keyCount),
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
        .header(\.header),
        .strings(2, "groups", \.groups),
        .bytes(3, "next", \.next),
        .messages(4, "balances", \.balances),
    ]
}

/// How the partitions of a group are divided among its members.
public struct GroupBalance: DescribedMessage {
    public var partitions: UInt64 = 0
    public var members: UInt64 = 0
    /// The fewest and the most partitions that a member owns.
    public var fewest: UInt64 = 0
    public var most: UInt64 = 0
    public var unowned: UInt64 = 0
    public var moving: UInt64 = 0
    /// Whether the group is balanced by load, not by the number of partitions.
    public var byLoad: Bool = false

    public init() {}

    public static let name = "holdfast.v1.GroupBalance"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "partitions", \.partitions),
        .uint64(2, "members", \.members),
        .uint64(3, "fewest", \.fewest),
        .uint64(4, "most", \.most),
        .uint64(5, "unowned", \.unowned),
        .uint64(6, "moving", \.moving),
        .bool(7, "by_load", \.byLoad),
    ]
}

public struct QueueListing: DescribedMessage {
    public var header: ResponseHeader?
    public var queues: [ListedQueue] = []
    /// Empty at the end of the list. A response searches 5,000 keys, so it may contain no queue although more follow.
    public var next: [UInt8] = []

    public init() {}

    public static let name = "holdfast.v1.QueueListing"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .messages(2, "queues", \.queues),
        .bytes(3, "next", \.next),
    ]
}

public struct ListedQueue: DescribedMessage {
    public var name: [UInt8] = []
    public var waiting: UInt64 = 0
    public var taken: UInt64 = 0
    public var failed: UInt64 = 0
    public var idleWorkers: UInt64 = 0
    /// When the oldest item that has not failed was added, by the clock of its producer; 0 if there is none.
    public var oldestUnixSeconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.ListedQueue"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "name", \.name),
        .uint64(2, "waiting", \.waiting),
        .uint64(3, "taken", \.taken),
        .uint64(4, "failed", \.failed),
        .uint64(5, "idle_workers", \.idleWorkers),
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
        .header(\.header),
        .messages(2, "messages", \.messages),
        .bytes(3, "next", \.next),
    ]
}

public struct ListedMessage: DescribedMessage {
    public var offset: Int64 = 0
    /// The payload, as the value of a key.
    public var payload: ListedVersion?
    /// The publisher; empty while authentication is off.
    public var user: String = ""

    public init() {}

    public static let name = "holdfast.v1.ListedMessage"
    public static let fields: MessageFields<Self> = [
        .int64(1, "offset", \.offset),
        .message(2, "payload", \.payload),
        .string(3, "user", \.user),
    ]
}

public struct ChangeListing: DescribedMessage {
    public var header: ResponseHeader?
    /// Newest first. The last one may continue in the next response.
    public var revisions: [ListedRevision] = []
    /// Empty at the end of the list. A response may contain no revision although more follow.
    public var next: [UInt8] = []
    /// The changes up to this revision are compacted.
    public var compacted: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.ChangeListing"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .messages(2, "revisions", \.revisions),
        .bytes(3, "next", \.next),
        .int64(4, "compacted", \.compacted),
    ]
}

/// The changes of one revision to the keys that the caller has named and may read.
public struct ListedRevision: DescribedMessage {
    public var revision: Int64 = 0
    /// When it was written; 0 if that is not known.
    public var unixSeconds: UInt64 = 0
    public var puts: UInt64 = 0
    public var deletions: UInt64 = 0
    /// The first five keys that were put, and that were deleted.
    public var putKeys: [[UInt8]] = []
    public var deletedKeys: [[UInt8]] = []

    public init() {}

    public static let name = "holdfast.v1.ListedRevision"
    public static let fields: MessageFields<Self> = [
        .int64(1, "revision", \.revision),
        .uint64(2, "unix_seconds", \.unixSeconds),
        .uint64(3, "puts", \.puts),
        .uint64(4, "deletions", \.deletions),
        .byteStrings(5, "put_keys", \.putKeys),
        .byteStrings(6, "deleted_keys", \.deletedKeys),
    ]
}

/// The last revision that is known to have been written by a time.
public struct RevisionAtTime: DescribedMessage {
    public var header: ResponseHeader?
    /// 0 if the cluster's record of times begins later.
    public var revision: Int64 = 0

    public init() {}

    public static let name = "holdfast.v1.RevisionAtTime"
    public static let fields: MessageFields<Self> = [
        .header(\.header),
        .int64(2, "revision", \.revision),
    ]
}

public struct Severity: ProtobufEnum {
    public var rawValue: Int32

    @inlinable @inline(__always)
    public init(rawValue: Int32) { self.rawValue = rawValue }

    public static let ok = Self(rawValue: 0)
    /// The cluster works, but something needs care soon.
    public static let warning = Self(rawValue: 1)
    /// The cluster, or a part of it, does not work.
    public static let critical = Self(rawValue: 2)

    public static var definedNumbers: ClosedRange<Int32> { 0...2 }
}

/// holdfast.v1.Inspect.
extension AnyMethod {
    /// Returns the health of the cluster, its members, and its recent traffic and events.
    public static let inspectCluster = Method<InspectRequest, ClusterOverview>(
        "/holdfast.v1.Inspect/Cluster", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: [.joined, .permissions])
    /// Lists the keys and folders directly below the prefix `name`.
    /// This list and the following ones leave out what the user may not read.
    public static let inspectKeys = Method<InspectRequest, KeyListing>(
        "/holdfast.v1.Inspect/Keys", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: MemberRequirements([.read]).subtracting([.voter, .current]))
    /// Lists the versions and deletions of the key `name`.
    public static let inspectHistory = Method<InspectRequest, KeyHistory>(
        "/holdfast.v1.Inspect/History", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: MemberRequirements([.read]).subtracting([.voter, .current]))
    /// Lists the locks and elections whose names begin with `name`.
    public static let inspectLocks = Method<InspectRequest, LockListing>(
        "/holdfast.v1.Inspect/Locks", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: MemberRequirements([.read]).subtracting([.voter, .current]))
    public static let inspectLeases = Method<InspectRequest, LeaseListing>(
        "/holdfast.v1.Inspect/Leases", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: MemberRequirements([.read]).subtracting([.voter, .current]))
    /// Lists the partition groups.
    public static let inspectGroups = Method<InspectRequest, GroupListing>(
        "/holdfast.v1.Inspect/Groups", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: MemberRequirements([.read]).subtracting([.voter, .current]))
    /// Lists the queues whose names begin with `name`, if they have items or idle workers.
    public static let inspectQueues = Method<InspectRequest, QueueListing>(
        "/holdfast.v1.Inspect/Queues", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: MemberRequirements([.read]).subtracting([.voter, .current]))
    /// Lists the messages of the topic `name`.
    public static let inspectMessages = Method<InspectRequest, MessageListing>(
        "/holdfast.v1.Inspect/Messages", .unary, json: .standard, page: .events,
        access: .anyUser, effect: .read, needs: MemberRequirements([.read]).subtracting([.voter, .current]))
    /// Lists the revisions that have changed keys with the prefix `name`.
    public static let inspectChanges = Method<InspectRequest, ChangeListing>(
        "/holdfast.v1.Inspect/Changes", .unary, json: .standard, page: .none,
        access: .anyUser, effect: .read, needs: MemberRequirements([.read]).subtracting([.voter, .current]))
    /// Returns the last revision that is known to have been written by `unix_milliseconds`.
    public static let inspectRevision = Method<InspectRequest, RevisionAtTime>(
        "/holdfast.v1.Inspect/Revision", .unary, json: .standard, page: .none,
        access: .anyUser, effect: .read, needs: MemberRequirements([.read]).subtracting([.voter, .current]))
}

extension APISchema {
    static let messagesInspect: [MessageDescriptor] = [
        InspectRequest.descriptor,
        ClusterOverview.descriptor,
        Finding.descriptor,
        Remedy.descriptor,
        MemberOverview.descriptor,
        MemberReport.descriptor,
        TrafficSample.descriptor,
        ClusterEvent.descriptor,
        KeyListing.descriptor,
        ListedKey.descriptor,
        ListedVersion.descriptor,
        KeyHistory.descriptor,
        LockListing.descriptor,
        ListedLock.descriptor,
        ListedLockEntry.descriptor,
        LeaseListing.descriptor,
        ListedLease.descriptor,
        GroupListing.descriptor,
        GroupBalance.descriptor,
        QueueListing.descriptor,
        ListedQueue.descriptor,
        MessageListing.descriptor,
        ListedMessage.descriptor,
        ChangeListing.descriptor,
        ListedRevision.descriptor,
        RevisionAtTime.descriptor,
    ]
}
