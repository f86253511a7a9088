/// The kind of client operations during a run.
public enum Workload: String, Hashable, Sendable, CaseIterable {
    /// See ``RegisterWorkload``.
    case register
    /// See ``LockGenerator``.
    case lock
    case watch
    case bank
    /// See ``ListGenerator``.
    case append
    /// See ``SetGenerator``.
    case set
    case lease
    case topic
    case unique
    case partition
    case election
    case mirror
    case features
    /// Copies of the user's program. See ``ProgramChecker``.
    case program

    /// The workloads that need no program from the user.
    public static let builtIn = allCases.filter { $0 != .program }

    /// The workloads of whole simulations that it runs, with their own checks: empty for all of them, nil if `chaos` has a checker for it.
    public var sharedNames: [String]? {
        switch self {
        case .register, .lock, .append, .set, .program: nil
        case .bank, .lease, .topic, .partition, .election: [rawValue]
        case .watch: ["register"]
        case .unique: ["name"]
        case .mirror: ["cache", "register"]
        case .features: []
        }
    }

    public var explanation: String {
        switch self {
        case .register:
            "puts, compare-and-sets on mod_revision and linearizable reads of a few keys, through all members"
        case .lock:
            "processes that take turns with a lock and increment a counter in the cluster and in a file; some are"
                + " paused for longer than the TTL of the lock, or killed"
        case .watch:
            "writes through the client library, and watches; each write must execute once, each watch get all events"
        case .bank: "transfers between accounts; the total must not change, and no read may see half of a transfer"
        case .append:
            "transactions that read several lists and append to some; they must be strictly serializable"
        case .set: "additions to sets, and reads of whole sets; no element may be missing or there twice"
        case .lease: "leases that are renewed for a while; none may expire too early or much too late"
        case .topic: "messages of a topic; all subscribers must receive each once, in the same order"
        case .unique: "unique names; each may have one owner at a time"
        case .partition: "partitions of a group of workers; each may have one owner at a time"
        case .election: "elections; each may have one winner at a time"
        case .mirror:
            "keys that are created, changed and deleted, and clients that keep a copy by list and watch; each copy must"
                + " equal the store at its revision"
        case .features:
            "locks, elections, partitions, queues, topics, feeds, names, leases, transactions, request IDs, quotas and the"
                + " audit log at once, with the checks of simulate --profile whole"
        case .program: "copies of your own program, in any language, which are paused, killed and cut off too"
        }
    }

    /// Whether its clients never read old revisions, so that the history can be compacted during the run. A watch that was disconnected for long
    /// would correctly get the error that its revision was compacted.
    var toleratesCompaction: Bool {
        switch self {
        case .register, .bank, .append, .set, .mirror, .program: true
        case .lock, .watch, .lease, .topic, .unique, .partition, .election, .features: false
        }
    }

    /// Whether the workload can be combined with a nemesis.
    public func tolerates(_ nemesis: Nemesis) -> Bool {
        (nemesis != .compact || toleratesCompaction) && (nemesis != .damage || self == .register)
    }

    /// The prefix of the keys whose versions are read from each member at the end.
    public var keyPrefix: String {
        switch self {
        case .register: RegisterWorkload.keyPrefix
        case .lock: LockGenerator.countKey
        case .append: ListGenerator.keyPrefix
        case .set: SetGenerator.keyPrefix
        case .watch: "r/"
        case .bank: "bank/"
        case .lease: "leased/"
        case .mirror: "app/"
        case .unique, .partition, .election, .features: "held/"
        // No key is read.
        case .topic, .program: "chaos/none/"
        }
    }

    /// Whether no client changes or deletes an existing key.
    public var writesKeysOnce: Bool { self == .set }

    /// Whether the workload can run on etcd.
    var isForEtcd: Bool {
        switch self {
        case .register, .lock, .watch, .bank, .append, .set, .lease, .election, .mirror, .program: true
        case .topic, .unique, .partition, .features: false
        }
    }
}
