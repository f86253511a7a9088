internal import Coordination
internal import EtcdAPI
internal import Raft
internal import Replica

/// Facts about the replica that every call needs. They are cached after each step, which costs less than reading them
/// for each call.
struct ReplicaFlags {
    var isAuthEnabled = false
    /// Whether a call may have an auth token that this member has not applied yet. False at a leader that has never had
    /// a user, because no token was ever issued then.
    var mayBeBehindToken = true
    var hasQuotas = false
    var isAudited = false
    var revokedCount = 0
    /// Whether clients are better served by another member.
    var isImpaired = false
    var appliedIndex: UInt64 = 0
    var term: UInt64 = 0
    /// The ID of the history; 0 in the first moments of a cluster.
    var history: UInt64 = 0
}

extension ServiceHost {
    /// Call this after each change of the replica.
    func readFlags() {
        if condition.isStarting { followStart() }
        condition.update(
            isMigrating: node.state.isMigrating, isBelowFloor: node.isBelowFloor, isLeftBehind: node.isLeftBehind,
            alarms: node.state.alarms, of: id)
        flags = ReplicaFlags(
            isAuthEnabled: node.state.auth.isEnabled,
            mayBeBehindToken: node.state.auth.revision != .initial || !node.raft.isLeader,
            hasQuotas: !node.state.quotas.isEmpty, isAudited: node.state.audit.isRecording,
            revokedCount: node.state.auth.revokedCount,
            // A leader that is only slow does not count as impaired, because no other member can be faster.
            isImpaired: node.impairment.map { !$0.isOnlySlow || !node.raft.isLeader } == true
                || !condition.unmet.isDisjoint(with: .ownData),
            appliedIndex: node.state.appliedIndex, term: node.raft.term.number, history: node.state.history.id)
    }

    @inline(never)
    private func followStart() { condition.followStart(node) }

    package var isMigrating: Bool { condition.unmet.contains(.noMigration) }
    var isLeftBehind: Bool { condition.unmet.contains(.current) }
    package var isLearner: Bool { condition.isLearner }
    package var isAuthEnabled: Bool { flags.isAuthEnabled }
}
