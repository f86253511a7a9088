internal import Coordination
public import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import Raft
internal import Replica

/// The conditions that keep a member from serving some methods. Call dispatch, probes, the status, the web page and
/// backups all use it.
public struct MemberCondition {
    /// Empty for a healthy voter.
    public private(set) var unmet: MemberRequirements = [.joined, .localData, .permissions, .floor]

    /// Whether the member is one of the cluster's initial members. Its state can then be behind, but is never empty by
    /// mistake.
    private let isInitialMember: Bool
    /// Whether the log is known to contain everything that was committed before this member first started.
    private var isConfirmed: Bool
    /// The commit index at the start; nil once it is applied.
    private var replayEnd: LogIndex?
    /// The last entry in the log at the start that may restrict access; nil once it is applied or replaced.
    private(set) var awaitedRestriction: (index: LogIndex, term: Term)?
    /// Whether the configuration in force has this member as a learner.
    public internal(set) var isLearner = false

    /// - Parameter entries: the log entries that the member has read after its snapshot.
    init(_ node: ReplicaNode, entries: [Entry], isInitialMember: Bool) {
        awaitedRestriction = entries.last {
            $0.kind == .command && Command.mayRestrictAccess($0.payload.dropFirst(ProposalHeader.byteCount))
        }.map { ($0.index, $0.term) }
        (self.isInitialMember, replayEnd) = (isInitialMember, node.raft.commitIndex)
        // A member that restarts or was restored may find no quorum, and must still serve its local data. A member that
        // was added has caught up if its log has an entry that it has proposed itself.
        isConfirmed =
            node.raft.commitIndex > .zero && node.raft.committedConfiguration.contains(node.id)
            && (isInitialMember
                || entries.contains { $0.kind == .command && ProposalHeader(frontOf: $0.payload)?.origin == node.id })
        isLearner = node.raft.configuration.learners.contains(node.id)
    }

    /// The member was added to a cluster, and does not have its state yet.
    public var isJoining: Bool { unmet.contains(.joined) }

    public static let joiningText = "this member is joining the cluster, and has not received its data yet"

    /// Call this when a linearizable read has succeeded.
    mutating func confirm() { isConfirmed = true }

    /// Whether ``followStart(_:)`` has anything left to do.
    var isStarting: Bool { !unmet.isDisjoint(with: [.localData, .permissions]) }

    /// Call this after each change of the replica. It takes no node, because that would be copied.
    @inline(__always)
    mutating func update(isMigrating: Bool, isBelowFloor: Bool, isLeftBehind: Bool, alarms: AlarmTable, of id: MemberID)
    {
        unmet.formIntersection([.joined, .localData, .permissions])
        if isLearner { unmet.insert(.voter) }
        if isMigrating { unmet.insert(.noMigration) }
        if isLeftBehind { unmet.insert(.current) }
        if isBelowFloor { unmet.insert(.floor) }
        if alarms.isCorrupt(id.rawValue) {
            unmet.insert(.noCorruptAlarm)
            if alarms.doubtsData(of: id.rawValue) { unmet.insert(.intactData) }
        }
    }

    /// Updates the requirements that stay met for the rest of the process, once they are met. Call ``update(isMigrating:isBelowFloor:isLeftBehind:alarms:of:)`` next.
    mutating func followStart(_ node: ReplicaNode) {
        // The entry that records this directory was committed after the directory was created.
        if node.state.members[node.id.rawValue]?.incarnation.storeID == node.storeID { isConfirmed = true }
        if let end = replayEnd, node.appliedIndex >= end { replayEnd = nil }
        // The log is applied in slices, and its last entries only when a leader has confirmed them.
        if let awaited = awaitedRestriction,
            node.appliedIndex >= awaited.index || node.state.appliedTerm > awaited.term.number
        {
            awaitedRestriction = nil
        }
        unmet = awaitedRestriction == nil ? [] : .permissions
        if !isConfirmed, !isInitialMember { unmet.insert(.joined) }
        if !isConfirmed || replayEnd != nil { unmet.insert(.localData) }
    }
}

extension RequestError {
    /// The error for a call whose method has these unmet requirements; nil if the call can wait for them.
    init?(unmet: MemberRequirements) {
        if unmet.contains(.voter) {
            self.init(.notSupportedForLearner)
        } else if unmet.contains(.current) {
            self = .memberIsLeftBehind
        } else if unmet.contains(.permissions) {
            self = .memberAwaitsPermissions
        } else if !unmet.isDisjoint(with: [.joined, .localData, .floor]) {
            // Wait, because the migrations and alarms in this member's state may be long outdated.
            return nil
        } else if unmet.contains(.noMigration) {
            self = .closedForMigration
        } else if unmet.contains(.noCorruptAlarm) {
            self.init(EtcdError.corrupt)
        } else {
            self = .corruptData
        }
    }

    /// Clients continue a stream at another member after this code.
    static let corruptData = RequestError(
        .unavailable, "holdfast: this member has a CORRUPT alarm, so its data may be wrong; use another member")

    static let memberIsLeftBehind = RequestError(
        .unavailable, Failover.unablePrefix + "it falls behind the others, because its disk is full or hangs",
        .memberUnable)

    static let memberAwaitsPermissions = RequestError(
        .unavailable,
        "holdfast: this member is still starting; it needs a quorum to confirm a change of access at the end of its log. Use another member, or retry. If the quorum is lost permanently, restart this member with --force-new-cluster"
    )

    static let memberIsJoining = RequestError(
        .unavailable, "holdfast: \(MemberCondition.joiningText); retry later, or use another member")
}

extension RequestError {
    /// The error for calls during a migration. Its code makes clients try another endpoint.
    package static var closedForMigration: RequestError {
        RequestError(
            .unavailable,
            "holdfast: this cluster serves no clients until `holdfast migrate` has finished, or until `holdfast mirror takeover`"
        )
    }
}
