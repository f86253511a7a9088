/// A change of what an entry does that came with feature level 6 or lower.
///
/// No member serves clients below the floor, but logs that were written there must replay bit for bit. Only the modules of the state
/// machine import this type.
@usableFromInline
package enum OldFeature {
    /// An approved plan stores the previous owners of the partitions, for a rollback.
    case partitionRollback

    /// A full table of client IDs evicts old ones, and audit records lose their values before they are deleted.
    case reclaim
    /// A rejection that changed nothing does not use up a named request ID.
    case reusableRequestIDs
    /// A reservation that is sent again leaves a confirmed name confirmed.
    case lastingConfirmations
    /// The keys of a lock or election do not count for another one whose name is a prefix of its name.
    case nestedLockNames
    /// The workers of a queue can empty it although the store is full.
    case queueDraining
    /// A takeover begins a new history: it keeps lock delays, takes its revision from the time of day, and makes sequences jump.
    case takeoverHistory
    /// A migration or a takeover never disables authentication.
    case lastingAuthentication

    /// A lock delay takes up only the place of its own holder, and a holder can keep its place for a minimum time: ``LockDelays``.
    case delayPerHolder
    /// A worker of a partition group can wait for its name, and then gets the partitions of the worker that had it.
    case partitionSuccessors
    /// Each block and quarantine of a name has its own end, a claim keeps what a request leaves out, a namespace of any size can get
    /// new steps (``PolicyConversion``), and a namespace can be removed.
    case nameRules
    /// In a group that follows load, a worker without partitions takes over those of a worker that is drained.
    case replacementByLoad
    /// A quota counts the branch that a transaction takes, and a tenant above its quota cannot exchange the marks of queues for other keys.
    case exactQuotas
    /// A ``Reclaim`` can make a revision, so that the tombstones of the last one can be compacted.
    case revisionForCompaction
    /// A new history raises the revision of users and roles, so that no auth token of another history is current.
    case raisedAuthRevision
    /// Checkpoints compare the copy of a mirror or a migration too.
    case checkpointsOfCopies
    /// Other keys below the name of an etcd lock do not make its holder's token stale.
    case dataBelowLocks
    /// Where owners are users, a lease with a user's claim is closed to other users.
    case leasesOfOwners
    /// A publish deletes thousands of old messages if the retention asks for that. So does a new retention, also in a full store.
    case promptRetention
    /// Items with IDs of any length can leave a full queue.
    case shortQueueIDs
    /// The entry that configures an audited range merges its settings and checks the size of all ranges. A clearing has its own action.
    case auditRules
    /// A new cluster gets an ID that its restored copies keep.
    case dataID
    /// A cluster that is restored with its revisions names the history that it continues.
    case predecessors
    /// A semaphore waits for holders of other modes.
    case semaphoresWait
    /// A commit with a transaction must move the consumer's position.
    case transactionsOfCommitsRunOnce
    /// For a day after a takeover or a restore, the outcome of a request ID that the cluster does not have is unknown.
    case outcomesAfterTakeover
    /// A new history raises the offsets of topics also if its data has come back from etcd.
    case offsetsAfterEtcd
    /// The client IDs of a new cluster begin at a random number.
    case randomClientIDs
    /// Each leader begins a timeline, and a mirror stores a bookmark of its first site.
    case timelines
    /// A migration records that fenced locks must wait for the locks that it has brought from etcd.
    case inheritedLocks
    /// A request ID that an operator has removed is rejected with any expiry, and only for its user.
    case removedNamesOfAnyExpiry
    /// Consumers of topics can start and commit in a full store.
    case consumersInFullStore
    /// A commit of an offset from a deleted topic of the same name is rejected.
    case commitsOfDeletedTopics
    /// A takeover that undoes a part of a revision gives the keys their old revisions and versions, not only their old values.
    case takeoverKeepsRevisions

    @inlinable
    package var level: UInt32 {
        switch self {
        case .partitionRollback: 4
        case .reclaim, .reusableRequestIDs, .lastingConfirmations, .nestedLockNames, .queueDraining, .takeoverHistory,
            .lastingAuthentication:
            5
        case .delayPerHolder, .partitionSuccessors, .nameRules, .replacementByLoad, .exactQuotas,
            .revisionForCompaction, .raisedAuthRevision, .checkpointsOfCopies, .dataBelowLocks, .leasesOfOwners,
            .promptRetention, .shortQueueIDs, .auditRules, .dataID, .predecessors, .semaphoresWait,
            .transactionsOfCommitsRunOnce, .outcomesAfterTakeover, .offsetsAfterEtcd, .randomClientIDs, .timelines,
            .inheritedLocks, .removedNamesOfAnyExpiry, .consumersInFullStore, .commitsOfDeletedTopics,
            .takeoverKeepsRevisions:
            6
        }
    }
}
