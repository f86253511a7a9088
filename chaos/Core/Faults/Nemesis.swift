/// A kind of fault that a run injects.
public enum Nemesis: String, Hashable, Sendable, CaseIterable {
    /// Kills members with SIGKILL and restarts them after a random short time.
    case kill
    /// Stops members with SIGSTOP, and continues them with SIGCONT after less or more than an election timeout.
    case pause
    /// Cuts links between members, in one of several shapes; see ``NetworkPartitionShape``.
    case partition
    /// Adds latency to the links from and to members, or limits their bandwidth.
    case slow
    /// Like ``partition``, but the links are cut and restored repeatedly.
    case flap
    /// Cuts links between clients and members in one or both directions, or slows them down.
    case clients
    /// Kills a member, damages its data directory and restarts it; see ``DamageKind``. Cannot be combined with others.
    case damage
    /// Transfers leadership to another member through the API.
    case transfer
    /// Restarts all members gracefully, each after the previous one is healthy.
    case rolling
    /// Removes a member from the cluster and adds it again as a new one, with an empty directory.
    case members
    /// Compacts the history after reading it from every member, and takes a snapshot every few hundred entries.
    case compact
    /// Starts copies of members' data directories while the members run, like cloned virtual machines; see ``CopyEnding``.
    case copy
    /// Resets a member's disk to an earlier copy, either completely or only the last log segment; see ``EarlierDisk``.
    case setback
    /// Changes the members' system time for a while, and adds a small drift to their other clocks for the whole run; see ``ClockFault``.
    case clock
    /// Makes disks full, or makes their flushes fail.
    case disk
    /// Kills members and discards all data that was not durable.
    case power
    /// Sends more requests than the members can process.
    case overload

    /// Whether it affects network links instead of processes.
    public var isOfNetwork: Bool {
        switch self {
        case .kill, .pause, .damage, .transfer, .rolling, .members, .compact, .copy, .setback, .clock, .disk, .power,
            .overload:
            false
        case .partition, .slow, .flap, .clients: true
        }
    }

    /// Whether members need fault injection for system calls. Only Holdfast's own members support it.
    public var isOfKernel: Bool {
        switch self {
        case .kill, .pause, .damage, .transfer, .rolling, .members, .compact, .copy, .setback, .overload, .partition,
            .slow, .flap, .clients:
            false
        case .clock, .disk, .power: true
        }
    }

    /// Whether it depends on the members' file formats or log messages, and so works only with Holdfast's own members.
    public var isForOurMembers: Bool { isOfKernel || [.damage, .copy, .setback].contains(self) }

    /// Whether it is an action that operators perform on a healthy cluster. Such actions have no fixed duration and run one at a time.
    public var isOperatorAction: Bool {
        switch self {
        case .kill, .pause, .partition, .slow, .flap, .clients, .damage, .clock, .disk, .power, .overload: false
        case .transfer, .rolling, .members, .compact, .copy, .setback: true
        }
    }

    /// The possible targets of its faults.
    public var targets: [PlannedFault.Target] {
        switch self {
        case .kill, .pause, .partition, .slow, .flap, .clients, .damage, .copy, .clock, .disk, .power, .overload:
            PlannedFault.Target.allCases
        case .transfer: [.leader]
        case .members, .setback: [.leader, .follower]
        case .rolling, .compact: [.all]
        }
    }

    /// With fewer members it would have no target, or no member would be left.
    var membersMin: Int {
        switch self {
        case .kill, .pause, .partition, .slow, .flap, .clients, .rolling, .compact, .clock, .disk, .power, .overload: 1
        case .transfer, .copy: 2
        case .members, .setback: 3
        case .damage: DamagePlan.membersMin
        }
    }

    public var explanation: String {
        switch self {
        case .kill: "kills the leader, a follower or all members (SIGKILL) and restarts them"
        case .pause: "pauses members (SIGSTOP), for less and for more than the election timeout"
        case .partition: "cuts links between members, in one or both directions: one member, halves, rings, bridges"
        case .slow: "adds latency and limits bandwidth between members"
        case .flap: "cuts links between members and restores them, several times a second"
        case .clients: "drops or delays requests and responses between clients and members"
        case .damage:
            "kills one member at a time and damages its log; it must repair the log, or not start (used alone)"
        case .transfer: "transfers leadership to another member"
        case .rolling: "stops and restarts all members, one after the other (SIGTERM)"
        case .members: "removes a member and adds it again with an empty directory, as a voter or first as a learner"
        case .compact: "compacts old revisions, and makes members take snapshots often"
        case .copy:
            "starts a second process from a copy of a running member's data directory, for one or two members; it must exit by itself"
        case .setback:
            "restores an earlier copy of a data directory, or of its last log segment; the member must catch up"
        case .clock:
            "sets the time of day wrong by seconds or years; the other clocks of members run fast or slow"
        case .disk: "fills the disks of members, or makes fsync fail"
        case .power: "kills members and discards what they had not flushed to disk"
        case .overload: "sends more requests than the members can process"
        }
    }
}
