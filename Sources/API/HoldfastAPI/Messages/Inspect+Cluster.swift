public import EtcdAPI
public import Protobuf

// holdfast.v1.Inspect: the request of all methods, and the state of the cluster.

public struct Severity: ProtobufEnum {
    public let rawValue: Int32

    public init(rawValue: Int32) { self.rawValue = rawValue }

    public static let ok = Severity(rawValue: 0)
    /// The cluster works, but something needs care soon.
    public static let warning = Severity(rawValue: 1)
    /// The cluster, or a part of it, does not work.
    public static let critical = Severity(rawValue: 2)
    public static let definedNumbers: ClosedRange<Int32> = 0...2
}

public struct InspectRequest: DescribedMessage {
    /// A key or a prefix of keys or names, as the method says.
    public var name: [UInt8] = []
    /// Where the list continues: the `next` of the previous response.
    public var from: [UInt8] = []
    /// For Locks: only the locks with exactly this name, with more of their queues.
    /// For Cluster: asks all members for a new report, and counts only those.
    public var exact = false
    /// For Keys: all keys below the prefix, instead of folders.
    public var flat = false
    /// For all but Cluster: the response includes every write that was acknowledged before. It needs a leader.
    public var linearizable = false
    /// For Keys: the deleted keys below the prefix that can still be put back, without folders.
    public var deleted = false
    /// For Revision: the time.
    public var unixMilliseconds: UInt64 = 0

    public init() {}

    public static let name = "holdfast.v1.InspectRequest"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "name", \.name), .bytes(2, "from", \.from), .bool(3, "exact", \.exact), .bool(4, "flat", \.flat),
        .bool(5, "linearizable", \.linearizable), .bool(6, "deleted", \.deleted),
        .uint64(7, "unix_milliseconds", \.unixMilliseconds),
    ]
}

/// The cluster as one member sees it.
public struct ClusterOverview: DescribedMessage {
    public var header: ResponseHeader?
    /// The highest severity of the findings.
    public var severity = Severity.ok
    /// The health of the cluster in one sentence.
    public var summary = ""
    public var findings: [Finding] = []
    public var members: [MemberOverview] = []
    /// The last five minutes, oldest first.
    public var traffic: [TrafficSample] = []
    /// The last events that this member saw, oldest first.
    public var events: [ClusterEvent] = []
    /// The caller; empty while authentication is off.
    public var user = ""
    /// The wall clock of this member.
    public var unixSeconds: UInt64 = 0
    /// There is a leader, but no quorum that acknowledges writes.
    public var writeOutage = false
    /// Why leadership was transferred to the current leader; empty if it was elected without a transfer.
    public var leaderReason = ""
    /// Whether the member has honoured `exact` of the request.
    public var exact = false
    /// With `exact`: not empty while a member has not reported or caught up, or knows no leader. Repeat the request with this as its `from`, for a few seconds.
    public var next: [UInt8] = []
    /// The revision of the last erasure; 0 if there was none.
    public var erasureRevision: Int64 = 0
    /// The public keys to which this member encrypts its backups. Only the role root gets them.
    public var backupRecipients: [String] = []

    public init() {}

    public static let name = "holdfast.v1.ClusterOverview"
    public static let fields: MessageFields<Self> = [
        .header(\.header), .enumeration(2, "severity", "holdfast.v1.Severity", \.severity),
        .string(3, "summary", \.summary), .messages(4, "findings", \.findings), .messages(5, "members", \.members),
        .messages(6, "traffic", \.traffic), .messages(7, "events", \.events), .string(8, "user", \.user),
        .uint64(9, "unix_seconds", \.unixSeconds), .bool(10, "write_outage", \.writeOutage),
        .string(11, "leader_reason", \.leaderReason), .bool(12, "exact", \.exact), .bytes(13, "next", \.next),
        .int64(14, "erasure_revision", \.erasureRevision), .strings(15, "backup_recipients", \.backupRecipients),
    ]
}

/// A problem, and what to do about it. With the severity OK it is a note.
public struct Finding: DescribedMessage {
    public var severity = Severity.ok
    public var text = ""
    /// For work that does not advance: deadlock, handover, consumer or holder. Otherwise empty.
    public var kind = ""
    /// Since when that work has waited, as far as this member has seen it; 0 if unknown.
    public var sinceUnixSeconds: UInt64 = 0
    /// The commands that free it. Each is an alternative.
    public var remedies: [Remedy] = []
    /// Only between members: replaces the text for the role root, if that may see more names than other users.
    public var textForRoot = ""

    public init() {}

    public static let name = "holdfast.v1.Finding"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "severity", "holdfast.v1.Severity", \.severity), .string(2, "text", \.text),
        .string(3, "kind", \.kind), .uint64(4, "since_unix_seconds", \.sinceUnixSeconds),
        .messages(5, "remedies", \.remedies), .string(6, "text_for_root", \.textForRoot),
    ]
}

/// A command for a shell, and when to run it.
public struct Remedy: DescribedMessage {
    public var purpose = ""
    public var command = ""

    public init() {}

    package init(_ purpose: String, _ command: String) { (self.purpose, self.command) = (purpose, command) }

    public static let name = "holdfast.v1.Remedy"
    public static let fields: MessageFields<Self> = [
        .string(1, "purpose", \.purpose), .string(2, "command", \.command),
    ]
}

public struct MemberOverview: DescribedMessage {
    public var id: UInt64 = 0
    public var name = ""
    public var clientURLs: [String] = []
    public var version = ""
    /// leader, follower, candidate, learner, unreachable or not started
    public var role = ""
    /// How many committed entries the member had not applied at its last report.
    public var entriesBehind: UInt64 = 0
    /// Missing if the member is unreachable, or runs a release that sends none.
    public var report: MemberReport?
    /// True for a learner, and for an added member that has not caught up.
    public var nonVoter = false

    public init() {}

    public static let name = "holdfast.v1.MemberOverview"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "id", \.id), .string(2, "name", \.name), .strings(3, "client_urls", \.clientURLs),
        .string(4, "version", \.version), .string(5, "role", \.role), .uint64(6, "entries_behind", \.entriesBehind),
        .message(7, "report", \.report), .bool(8, "non_voter", \.nonVoter),
    ]
}

/// What each member sends to the others once a second.
public struct MemberReport: DescribedMessage {
    public var term: UInt64 = 0
    /// 0 if the member knows none.
    public var leader: UInt64 = 0
    public var campaigning = false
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
    /// The limit for `residentBytes`; 0 if there is none.
    public var memoryLimitBytes: UInt64 = 0
    /// How much of its share of that limit the store takes. At 100 writes fail.
    public var storeMemoryPercent: UInt64 = 0
    /// Whether the member's NOSPACE alarm must stay for lack of memory.
    public var outOfMemory = false
    /// The members from which it receives nothing. It counts only with `lists_unheard`.
    public var unheard: [UInt64] = []
    public var listsUnheard = false
    /// What is slow at this member; empty if nothing is.
    public var slowness = ""
    /// What takes most of a store that is nearly full, with the commands that free it; otherwise empty.
    public var usage = ""
    /// For a mirror: how far it is behind. Otherwise empty.
    public var mirror = ""
    /// The member's own peer URLs, according to its log. A peer that has missed their change learns them from here.
    public var peerURLs: [String] = []
    /// The peers that it reaches at a URL from before a member update: for each the ID in hexadecimal digits, a space and that URL.
    public var formerURLs: [String] = []
    /// The sender's clock in nanoseconds.
    public var sentAt: UInt64 = 0
    /// The last `sent_at` that the sender has received from the receiver of this report.
    public var echo: UInt64 = 0
    /// Asks the receiver for its report at once.
    public var wantsReport = false
    /// The log index of the last erasure before the member last rewrote its files, and the compacted revision then; 0 for none.
    public var rewrittenErasure: UInt64 = 0
    public var rewrittenRevision: Int64 = 0
    /// Facts that an operator should know and that are not problems, such as other copies of erased data.
    public var notes: [String] = []

    public init() {}

    public static let name = "holdfast.v1.MemberReport"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "term", \.term), .uint64(2, "leader", \.leader), .bool(3, "campaigning", \.campaigning),
        .uint64(4, "applied", \.applied), .uint64(5, "store_bytes", \.storeBytes),
        .uint64(6, "quota_bytes", \.quotaBytes), .uint64(7, "disk_free_bytes", \.diskFreeBytes),
        .uint64(8, "resident_bytes", \.residentBytes), .uint64(9, "watchers", \.watchers),
        .uint64s(10, "durations", \.durations), .uint64(11, "failures", \.failures),
        .messages(12, "problems", \.problems), .uint64(13, "backup_unix_seconds", \.backupUnixSeconds),
        .uint64(14, "memory_limit_bytes", \.memoryLimitBytes),
        .uint64(15, "store_memory_percent", \.storeMemoryPercent),
        .bool(16, "out_of_memory", \.outOfMemory), .uint64s(17, "unheard", \.unheard),
        .bool(18, "lists_unheard", \.listsUnheard), .string(19, "slowness", \.slowness), .string(20, "usage", \.usage),
        .string(21, "mirror", \.mirror), .strings(22, "peer_urls", \.peerURLs),
        .strings(23, "former_urls", \.formerURLs), .uint64(24, "sent_at", \.sentAt), .uint64(25, "echo", \.echo),
        .bool(26, "wants_report", \.wantsReport), .uint64(27, "rewritten_erasure", \.rewrittenErasure),
        .int64(28, "rewritten_revision", \.rewrittenRevision), .strings(29, "notes", \.notes),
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
        .uint64(1, "unix_seconds", \.unixSeconds), .uint64(2, "requests", \.requests),
        .uint64(3, "failures", \.failures), .uint64(4, "p50_microseconds", \.p50Microseconds),
        .uint64(5, "p99_microseconds", \.p99Microseconds),
    ]
}

public struct ClusterEvent: DescribedMessage {
    public var unixMilliseconds: UInt64 = 0
    public var text = ""

    public init() {}

    public static let name = "holdfast.v1.ClusterEvent"
    public static let fields: MessageFields<Self> = [
        .uint64(1, "unix_milliseconds", \.unixMilliseconds), .string(2, "text", \.text),
    ]
}
