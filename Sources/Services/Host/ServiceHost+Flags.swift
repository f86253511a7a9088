internal import Coordination
internal import Raft
internal import Replica

/// What every call needs to know about the replica. It is read once after each step, because that costs less.
struct ReplicaFlags {
    var hasStarted = false
    /// This member's data differs from the majority's, or no version of the data has a majority.
    var isCorrupt = false
    /// The cluster is the target of an unfinished migration.
    var isMigrating = false
    var isAuthEnabled = false
    /// No token was issued in a cluster whose leader has never had a user, so that leader need not look for one in each call.
    var mayBeBehindToken = true
    var hasQuotas = false
    var isAudited = false
    var appliedIndex: UInt64 = 0
    var term: UInt64 = 0
}

extension ServiceHost {
    /// Call this after each change of the replica.
    func readFlags() {
        flags = ReplicaFlags(
            hasStarted: true, isCorrupt: node?.state.alarms.isCorrupt(id.rawValue) == true,
            isMigrating: node?.state.isMigrating == true, isAuthEnabled: node?.state.auth.isEnabled == true,
            mayBeBehindToken: node?.state.auth.revision != .initial || node?.raft.isLeader != true,
            hasQuotas: node?.state.quotas.isEmpty == false, isAudited: node?.state.audit.isRecording == true,
            appliedIndex: node?.state.appliedIndex ?? 0, term: node?.raft.term.number ?? 0)
    }

    var isMigrating: Bool { flags.isMigrating }
    var isAuthEnabled: Bool { flags.isAuthEnabled }
}
