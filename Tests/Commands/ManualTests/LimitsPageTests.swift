import Credentials
import EtcdAPI
import GRPC
import HTTP2
import HoldfastAPI
import MVCC
import ManualTestKit
import Protobuf
import Testing

@testable import ServiceCore
@testable import ClientCommands
@testable import LockCommands
@testable import Coordination
@testable import PartitionRules
@testable import Server
@testable import ServerConfiguration
@testable import Services
@testable import UserServices
@testable import OperatorServices
@testable import LockServices
@testable import TopicServices

/// The tables of `limits.md` are generated from the constants that the code checks.
@Suite struct LimitsPageTests {
    private let settings = ServerSettings()
    private let calls = GRPC.Limits()

    @Test func `the reference has the values of the code`() throws {
        func table(_ rows: [[String]]) -> String { Markdown.table(["What", "Limit"], rows) }
        try GeneratedFile("Sources/Manual/reference/limits.md").expect(blocks: [
            "requests": Markdown.table(["What", "Limit", "Above it"], requests()),
            "steps": Markdown.table(["Part of a transaction that writes", "Steps"], steps),
            "connections": Markdown.table(["What", "Limit", "Above it"], connections()),
            "store": table(store), "users": table(users), "locks": table(locks), "request IDs": table(requestIDs),
            "queues": table(queues), "topics": table(topics), "names": table(names()),
            "partitions": table(partitions()), "web page": table(webPage()),
        ])
    }

    private func requests() throws -> [[String]] {
        let overhead = size(MemberOptions.requestOverheadBytes)
        let pending = try constant("requestsPendingMax", in: "Replica/Interface/Options")
        let pendingBytes = try constant("commandBytesPendingMax", in: "Replica/Interface/Options")
        let largest = try constant("largestRequestsPending", in: "Process/MemberOptions")
        return [
            [
                "a write, as a log entry",
                "`--max-request-bytes`: by default \(count(settings.requestBytesMax)) bytes, at most \(size(SettingsLimits.requestBytes.upperBound))",
                "`etcdserver: request is too large`",
            ],
            ["a gRPC message", "\(overhead) more than a write", exhausted],
            ["a JSON body", "4/3 of a gRPC message, plus \(overhead)", "HTTP 413"],
            [
                "comparisons of a transaction; operations in each branch",
                "`--max-txn-ops`: by default \(count(settings.transactionOperationsMax))",
                "`etcdserver: too many operations in txn request`",
            ],
            // Each further level takes two messages: an operation and its transaction.
            ["nested transactions", "\((ProtobufLimits.request.depthMax - 2) / 2) deep", invalid],
            ["elements in all lists of a request", count(ProtobufLimits.request.elementsMax), invalid],
            ["calls in a batch", count(BatchRequest.callsMax), invalid],
            [
                "requests of one member that wait for the log",
                "\(count(pending)), with \(size(pendingBytes)) or \(largest) of the largest requests",
                "`etcdserver: too many requests`",
            ],
        ]
    }

    private var steps: [[String]] {
        let (lookup, copy) = (EntryBudget.lookup, EntryBudget.copy)
        return [
            ["**the budget**", count(EntryBudget.steps)],
            ["a comparison", "\(lookup); for a range \(2 * lookup), and \(EntryBudget.visit) for each key"],
            ["a put, a deletion, or a read of one key or of a range in order of keys", "about \(EntryBudget.write)"],
            ["each key in a range that is read with filters", "\(copy)"],
            ["each key in a range that is sorted", "\(2 * copy)"],
            ["each key in a range that is read at an earlier revision, deleted keys included", "\(copy) more"],
            ["with authentication, each unique name that depends on the lease of a put", "\(3 * lookup)"],
            ["each 256 bytes that are put or compared", "\(EntryBudget.steps(forBytes: 256)); 4 if they are sorted"],
        ]
    }

    private func connections() throws -> [[String]] {
        let perConnection = size(try constant("limitBytesPerConnection", in: "MemberServer+Memory"))
        let open = size(try constant("callBytesMax", in: "GRPCSession+Memory"))
        let beside = size(try constant("assembledBytesBesideLargest", in: "Process/MemberOptions"))
        let forgiven = Int(Duration.seconds(1) / LoginFailures.forgivenEvery)
        return [
            [
                "connections of a member",
                "\(count(ClientConnections.totalMax)), or one for each \(perConnection) of `--memory-limit` if that is less",
                "closed",
            ],
            [
                "connections from one address",
                "\(count(ClientConnections.perAddressMax)), or 3/4 of what the memory limit allows if that is less",
                "closed",
            ],
            ["silence of a client whose machine has vanished", "90 seconds", "closed, with its watches and waits"],
            [
                "streams of a connection; those of all JSON clients together",
                "`--max-concurrent-streams`: by default no limit", "further streams wait",
            ],
            [
                "unfinished messages of a connection",
                "\(size(calls.assembledBytesMax)), or one of the largest messages and \(beside)",
                "further messages wait, then \(exhausted)",
            ],
            [
                "open calls and watches of a connection", "\(open), of which calls \(size(calls.callBytesMax))",
                exhausted,
            ],
            [
                "calls of a connection that are canceled within \(calls.transport.rapidResetNanoseconds / 1_000_000) ms, before a response",
                "\(count(calls.transport.resetsPerSecond)) per second", "the connection is read more slowly",
            ],
            [
                "protocol violations from one address",
                "\(AbuseTracker.freePoints / AbuseTracker.pointsOfAbuse) connections",
                "for some seconds, further connections are delayed or closed",
            ],
            [
                "wrong passwords from one address", "\(LoginFailures.freeCount), and \(forgiven) more each second",
                exhausted,
            ],
            [
                "waiting logins", "\(PasswordQueue.jobsMax), and \(PasswordQueue.jobsPerSessionMax) of one connection",
                exhausted,
            ],
        ]
    }

    private var store: [[String]] {
        [
            [
                "size of the store, with old revisions",
                "`--quota-backend-bytes`: by default \(size(settings.quotaBytes ?? 0))",
            ],
            [
                "memory of a member",
                "`--memory-limit`: by default 9/10 of the cgroup's limit or of the machine's memory",
            ],
            ["members in `--initial-cluster`", count(SettingsLimits.membersMax)],
            ["learners", "`--max-learners`: by default \(settings.learnersMax)"],
            ["name of a member", bytes(SettingsLimits.nameBytesMax)],
            ["TTL of a lease", "\(count(TimeToLive.millisecondsMax / 1_000)) seconds"],
            ["backups that a member sends at the same time", count(MaintenanceService.backupsMax)],
            ["quotas", count(QuotaTable.countMax)],
            ["prefixes that the audit log records", count(AuditLog.rangesMax)],
        ]
    }

    private var users: [[String]] {
        [
            ["name of a user or a role", bytes(AuthLimits.nameBytesMax)],
            ["password", bytes(BcryptHash.passwordBytesMax)],
            ["all users and roles together", size(AuthLimits.recordBytesMax)],
            ["roles of a user", count(AuthLimits.rolesPerUserMax)],
            ["permissions of a role", count(AuthLimits.permissionsPerRoleMax)],
            ["simple auth tokens", count(AuthLimits.tokensMax)],
            [
                "simple auth tokens of one user; a further one replaces the first to expire",
                count(AuthLimits.tokensPerUserMax),
            ],
            ["revoked certificates that have not expired", count(AuthLimits.revokedKeysMax)],
        ]
    }

    private var locks: [[String]] {
        [
            ["name of a lock", bytes(FencedLockLimits.nameBytesMax)],
            ["label of a holder", bytes(FencedLockLimits.labelBytesMax)],
            ["holders and waiters of a lock", count(FencedLockLimits.placesMax)],
            ["locks and elections that one lease holds or waits for", count(FencedLockLimits.entriesPerLeaseMax)],
            ["locks in one request", count(FencedLockLimits.namesMax)],
            ["fencing tokens of one write", count(Conditions.fencesMax)],
            ["lock delay", "\(FencedLockLimits.delayMillisecondsMax / 60_000) minutes"],
            ["minimum time for which a lock is held", "\(FencedLockLimits.keptMillisecondsMax / 86_400_000) days"],
            ["calls that wait at one member, in `holdfast.v1.Locks`", count(WaitKind.lock.limit)],
            ["calls that wait at one member, in etcd's locks and elections", count(WaitKind.etcdLock.limit)],
        ]
    }

    private var requestIDs: [[String]] {
        let idle = ClientRequestLimits.idleNanoseconds / 3_600_000_000_000
        return [
            ["clients that number their requests (`c/…`)", count(ClientRequestLimits.clientsMax)],
            ["time for which such a client is remembered if it sends nothing", "\(idle) hours"],
            ["stored results of one such client", count(ClientRequestLimits.sequencesMax)],
            ["request IDs that applications choose (`u/…`)", count(ClientRequestLimits.namesMax)],
            ["length of such an ID", bytes(ClientRequestLimits.nameBytesMax)],
            [
                "one stored result; a longer one loses the keys and values that the request read",
                bytes(ClientRequestLimits.responseBytesMax),
            ],
            ["all stored results", size(ClientRequestLimits.bytesMax)],
        ]
    }

    private var queues: [[String]] {
        [
            ["name of a queue, for `queue put` and `queue work`", bytes(QueueCommands.nameBytesMax)],
            ["an item", "what fits into a request"],
            ["a queue", "what fits into the store"],
            ["calls that wait for an item at one member", count(WaitKind.item.limit)],
            [
                "revisions that automatic compaction keeps for a feed that is behind",
                count(FeedPosition.revisionsKeptMax),
            ],
        ]
    }

    private var topics: [[String]] {
        [
            ["name of a topic or a consumer", bytes(TopicLimits.nameBytesMax)],
            ["messages in one publish", count(TopicLimits.messagesPerPublishMax)],
            ["consumers of a topic", count(TopicLimits.consumersMax)],
            ["topics of one subscription", count(TopicLimits.subscribedMax)],
            ["topics of all subscriptions at one member", count(WaitKind.subscription.limit)],
        ]
    }

    private func names() throws -> [[String]] {
        let conflicts = try constant("collisionsMax", in: "PolicyChange")
        return [
            ["name of a namespace", bytes(UniqueLimits.namespaceBytesMax)],
            ["a unique name, before and after it is normalized", bytes(UniqueLimits.valueBytesMax)],
            ["an owner", bytes(UniqueLimits.ownerBytesMax)],
            ["metadata of a name", bytes(UniqueLimits.metadataBytesMax)],
            ["changes in one request", count(UniqueLimits.stepsMax)],
            ["highest value of `--claims-per-owner-max`", count(UniqueLimits.claimsPerOwnerMax)],
            ["all reserved names of a namespace", bytes(UniqueLimits.reservedBytesMax)],
            [
                "keys of the names that share a lease. A name has 1, and 1 more for `--index-owners`, for `--for` and for each look-alike form",
                count(UniqueLimits.keysPerLeaseMax),
            ],
            ["conflicts that a dry run lists; it counts the others", count(conflicts)],
        ]
    }

    private func partitions() throws -> [[String]] {
        let reports = try constant("bytesPerSecondMax", in: "LoadTracker")
        let round = PartitionLimits.roundSeconds
        return [
            ["partitions of a group", count(PartitionLimits.partitionsMax)],
            ["workers of a group", count(PartitionLimits.membersMax)],
            ["workers that wait for one with the same name to leave", count(PartitionLimits.membersMax)],
            ["workers that share a lease", count(PartitionLimits.membersPerLeaseMax)],
            ["name of a group, a worker or a zone; a note", bytes(PartitionLimits.textBytesMax)],
            ["metadata of a worker", bytes(PartitionLimits.metadataBytesMax)],
            ["weight of a worker", count(PartitionLimits.weightMax)],
            ["standbys of a partition", count(PartitionLimits.standbysMax)],
            ["a key in `--boundaries`", bytes(PartitionLimits.boundaryBytesMax)],
            ["pins of a group", count(PartitionLimits.pinsMax)],
            ["partitions that splits may add, for each worker", count(PartitionLimits.addedPerMemberMax)],
            ["splits of one plan; merges of one plan", "\(LoadDraft.reshapedMax) each"],
            ["key at which a range is split", bytes(PartitionLimits.splitKeyBytesMax - 1)],
            ["time between two plans, `--round`", "\(round.lowerBound) to \(count(round.upperBound)) seconds"],
            ["partitions in one load report", count(ReportLoadsRequest.loadsMax)],
            ["keys of a partition in a load report", count(PartitionLoadMessage.keysMax)],
            ["load reports of a group to one member", "\(size(reports)) per second"],
        ]
    }

    private func webPage() throws -> [[String]] {
        let warnings = try constant("warningsMax", in: "Listings+Stalls")
        let notes = try constant("notesMax", in: "Listings+Stalls")
        let searched = try constant("searchedMax", in: "Listings+Queues")
        return [
            ["open pages of a member; a page in a hidden tab does not count", count(PageFeeds.pagesMax)],
            ["rows of a list on one page", count(Listings.rowsMax)],
            ["stuck work that is shown", "\(warnings) warnings and \(notes) notes"],
            ["keys that one page of the list of queues searches", count(searched)],
        ]
    }

    private let exhausted = "`RESOURCE_EXHAUSTED`"
    private let invalid = "`INVALID_ARGUMENT`"
}

/// Such as 16,384.
private func count(_ number: some BinaryInteger) -> String {
    guard number >= 1_000 else { return String(number) }
    return "\(count(number / 1_000)),\(String(Int(number % 1_000) + 1_000).dropFirst())"
}

private func bytes(_ number: Int) -> String { "\(count(number)) bytes" }

/// In the largest unit that divides the number.
private func size(_ number: some BinaryInteger) -> String {
    let number = Int(number)
    let units: [(shift: Int, name: String)] = [(30, "GiB"), (20, "MiB"), (10, "KiB")]
    guard let unit = units.first(where: { number.isMultiple(of: 1 << $0.shift) }) else { return bytes(number) }
    return "\(number >> unit.shift) \(unit.name)"
}

private let sourcePaths = Result { try RepositoryFiles.paths(below: "Sources", ending: [".swift"]) }

/// Reads a constant that a test cannot import from its source. It is a number, perhaps with a shift.
private func constant(_ name: String, in file: String) throws -> Int {
    let path = try #require(try sourcePaths.get().first { $0.hasSuffix("/\(file).swift") })
    let line = try #require(
        try RepositoryFiles.text(of: path).split(separator: "\n").first { $0.contains(" \(name) = ") })
    let match = try #require(line.firstMatch(of: #/ = ([0-9_]+)(?: << ([0-9]+))?$/#))
    let number = try #require(Int(match.1.replacing("_", with: "")))
    return number << (match.2.flatMap { Int($0) } ?? 0)
}
