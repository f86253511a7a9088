public import Raft

/// The limits of one search. The search tries everything within them.
public struct Scope: Hashable, Sendable {
    /// How elections run.
    public enum Votes: Hashable, Sendable {
        /// Vote requests and replies are messages like any other.
        case byMessage
        /// A campaign, the votes that win it and the victory are one step; the search leaves out all other elections. Requires ``Disk/instant``.
        case atOnce
    }

    /// When a disk write completes.
    public enum Disk: Hashable, Sendable {
        /// The search chooses: other actions may happen before, including a crash.
        case slow
        /// Immediately: everything in memory is also durable.
        case instant
    }

    /// What the network may do. It may always lose and reorder messages.
    public enum Network: Hashable, Sendable {
        /// Any message that was ever sent may arrive at any time, also repeatedly.
        case repeating
        /// The same, but messages that can no longer affect the receiver are lost: see `StalePackets`.
        case forgetful
    }

    public var name: String
    /// Number of voters. Their IDs start at 1.
    public var voters: Int
    /// Number of members with the next IDs, which are in no configuration yet. At most ``membersMax`` together with the voters.
    public var joiners = 0
    /// The highest term that a member may start.
    public var termsMax: Int
    /// Number of commands, besides the no-op of each term.
    public var proposalsMax = 0
    /// Membership changes. Each is started at most once, by any leader that accepts it. At most ``changesMax``.
    public var changes: [ConfigurationChange] = []
    /// Number of crashes over all members. The member restarts immediately.
    public var crashesMax = 0
    public var votes = Votes.byMessage
    public var disk = Disk.slow
    /// Maximum number of unfinished writes on a slow disk. Until one completes, the search skips actions that would add another.
    public var writesMax = 1
    public var network = Network.forgetful
    /// Whether leaders send heartbeats, and so detect lost messages.
    public var hasHeartbeats = false
    /// Whether an append carries all entries that a member lacks, or only one.
    public var isBatching = false
    /// Maximum number of appends in flight to one member.
    public var window = 2
    /// Whether each step of the core is also compared with the specification (S18). If not, a wrong step is found only by its consequences.
    public var isRefined = true
    /// The search stops after this number of states.
    public var statesMax = 20_000_000

    public static let membersMax = 5
    public static let changesMax = 16

    public init(_ name: String, voters: Int, termsMax: Int) {
        self.name = name
        self.voters = voters
        self.termsMax = termsMax
    }

    /// Why this scope cannot be searched; nil if it can.
    public var fault: String? {
        if voters < 1 || joiners < 0 || voters + joiners > Self.membersMax { return "1 to \(Self.membersMax) members" }
        if termsMax < 1 || termsMax > 15 { return "1 to 15 terms" }
        if proposalsMax < 0 || proposalsMax > 255 { return "0 to 255 proposals" }
        if crashesMax < 0 || crashesMax > 255 { return "0 to 255 crashes" }
        if changes.count > Self.changesMax { return "\(Self.changesMax) changes at most" }
        if votes == .atOnce, disk == .slow { return "votes are counted at once only where disks are instant" }
        if writesMax < 1 || window < 1 || statesMax < 1 || statesMax > Int(UInt32.max) {
            return "writes, a window, and states that have a number"
        }
        return nil
    }

    var members: [MemberID] { (1...voters + joiners).map { MemberID(UInt64($0)) } }

    /// The snapshot before a member's log: the initial configuration of the cluster, or an empty one for a joiner.
    func base(of member: MemberID) -> SnapshotMetadata {
        let isVoter = member.rawValue <= UInt64(voters)
        return .bootstrap(Configuration(voters: isVoter ? Array(members.prefix(voters)) : []))
    }

    /// The shortest possible timeouts: each expires in one step.
    var options: Options {
        var options = Options()
        options.heartbeatTicks = 2
        options.electionTicks = 3
        options.appendsInFlightMax = window
        if !isBatching { options.appendBytesMax = 1 }
        return options
    }
}

/// A description of what the scope allows.
extension Scope {
    public var explanation: String {
        var parts = ["\(voters) members"]
        if joiners > 0 { parts.append("\(joiners) that may join") }
        parts.append(Self.count(termsMax, "term"))
        if proposalsMax > 0 { parts.append(Self.count(proposalsMax, "command")) }
        if !changes.isEmpty { parts.append(Self.count(changes.count, "change") + " of the membership") }
        if crashesMax > 0 { parts.append(Self.count(crashesMax, "crash", many: "crashes")) }
        if hasHeartbeats { parts.append("heartbeats") }
        if disk == .slow { parts.append("slow disks") }
        parts.append(votes == .byMessage ? "votes by message" : "votes at once")
        if network == .repeating { parts.append("a network that forgets nothing") }
        return parts.joined(separator: ", ")
    }

    private static func count(_ number: Int, _ one: String, many: String? = nil) -> String {
        "\(number) \(number == 1 ? one : many ?? one + "s")"
    }
}
