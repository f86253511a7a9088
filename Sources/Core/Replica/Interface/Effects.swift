public import Coordination
public import Raft
public import Storage

/// The work that a replica requests from its caller after one step.
public struct Effects: Sendable {
    /// Operations to carry out in order, after those of earlier steps.
    public var disk: [DiskOperation] = []
    /// Messages to send. Any of them may be lost.
    public var send: [PeerEnvelope] = []
    /// Senders whose messages were ignored. Notify them and close their connections. See ``ReplicaNode/rejectionReason(for:)``.
    public var rejectedPeers: [PeerRejection] = []
    /// Responses to requests. Each request gets at most one.
    public var results: [RequestResult] = []
    public var events: [ReplicaEvent] = []
    /// The steps of the consensus core, in order. Empty unless ``Options/reportsConsensusSteps`` is set.
    public var consensusSteps: [ConsensusStep] = []
    /// There is more work that should not delay other input. Pass ``Input/proceed`` after serving the sockets.
    public var hasMoreWork = false

    public init() {}
}

/// A request's ID and its result.
public struct RequestResult: Sendable {
    public var id: RequestID
    public var result: Reply

    @inlinable
    public init(id: RequestID, result: Reply) {
        self.id = id
        self.result = result
    }
}

/// Events that the caller logs or handles.
public enum ReplicaEvent: Sendable {
    case leadershipChanged(LeadershipChange)
    /// The configuration in force changed: connect to these peers.
    case configurationChanged(Configuration)
    case snapshotStarted(SnapshotMetadata)
    case snapshotTaken(SnapshotMetadata, bytes: Int)
    case snapshotFailed(SnapshotMetadata, DiskError)
    /// The state was replaced by a snapshot from another member.
    case restoredFromLeader(SnapshotMetadata)
    /// Entries that this member's disk had lost were received from a peer.
    case entriesRecovered(first: LogIndex, last: LogIndex, from: MemberID)
    /// Another member knows more of this member's log or votes than its disk has: the disk was reset to an earlier
    /// copy. The log now ends at `to`, and ended at `from` before the reset.
    case diskSetBack(to: LogEnd, from: LogEnd, by: MemberID)
    /// The disk was reset to an earlier copy.
    /// This member neither votes nor acknowledges entries until these members have reported how far their logs reach.
    case abstaining(until: [MemberID])
    /// No connected peer has the next missing entry, and there is no leader. The member keeps asking.
    case repairStalled(LogEnd)
    /// The log is complete again up to the promised end, or a leader has replaced the lost entries.
    case logRepaired(LogEnd)
    /// A part of the stored data is corrupt or unreadable. The member continues and rewrites it. ``damageRepaired(_:)``
    /// follows.
    case damageFound(StoredDamage)
    /// The content of the damaged file is durable in other files, so a restart loses nothing.
    case damageRepaired(StoredDamage)
    /// The log and snapshot files no longer contain data that was deleted up to this entry.
    case filesRewritten(through: LogIndex)
    /// ``Input/rewriteFiles`` was given up for lack of space.
    case rewriteFailed(DiskError)
    /// The disk is full. Writes are rejected until ``diskRecovered``.
    case diskFull(DiskError)
    case diskRecovered
    /// The leader's flush takes longer than an election timeout, so the leader transfers its leadership.
    case diskSlow(nanoseconds: UInt64)
    /// A transfer of leadership has succeeded. Every member reports it.
    case leaderMoved(LeaderMove)
    /// This leader has committed nothing for two election timeouts. It holds writes, and no lease expires until ``commitsResumed``.
    case commitsStalled
    case commitsResumed
    /// A member with an empty directory does not take part until it is certain that its ID was not used from another directory before.
    /// The listed initial members have not yet reported that they are new as well. The list is empty for a member that joins an existing cluster.
    case waitingForAdmission(from: [MemberID])
    /// Members' states differ at a checkpoint. Each member that differs from the majority now has an alarm.
    case statesDiffer(CheckpointResult)
    /// All members support this feature level, and its features can be used from now on.
    case featureLevelRaised(UInt32)
    /// An initial member was restored from another backup than this member, or only one of the two was restored. The cluster cannot start.
    case initialStateDiffers(MemberID)
    /// The member's current process is recorded in the replicated member table.
    case registered
    /// This member was removed from the cluster. It closes its log after an election timeout, and ``closed`` follows.
    case removed
    /// These entries are applied next. Only with ``Options/reportsCommittedEntries``.
    case committed([Entry])
    /// The member must stop now.
    case failed(ReplicaError)
    case closed
}

/// Why a member stopped.
public enum ReplicaError: Error, Sendable {
    case storage(StorageError)
    /// Another disk is recorded for this member than the one it was started with. The votes and acknowledgements on the recorded disk are lost.
    /// Remove the member and add it again.
    case diskLost
    /// This member's own log records its disk, but most voters record another one. They are a second cluster with the same ID.
    case otherCluster
    /// Other members have seen a later incarnation of this member, so its directory is an older copy. Remove the member and add it again.
    case directoryOutdated
    /// Another process runs as this member, and the others are connected to it. This process was started from a copy of the member's directory and
    /// has not taken part in the cluster.
    case memberInUse
    /// The data on the disk is inconsistent.
    case recoveredState(RecoveredState.Fault)
    /// A snapshot has valid checksums but cannot be decoded. A newer release may have written it.
    case snapshotNotUnderstood(SnapshotMetadata)
    /// The cluster has a higher feature level than this release supports. Its log may contain commands that this member cannot execute.
    case releaseTooOld(clusterLevel: UInt32)
    /// The log contains a command that this release does not support.
    case commandNotUnderstood(LogIndex, CommandDecodingError)
}
