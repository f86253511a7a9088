internal import EtcdAPI

/// Who may call a method while authentication is enabled.
enum MethodRule: Hashable {
    /// Every client, also without a token or with an invalid one.
    case everybody
    /// Every user.
    case anyUser
    /// Users with the role root.
    case root
    /// The contents of the request decide: keys when it is applied or read, names when they are looked up.
    case byContents
}

extension EtcdMethod {
    var rule: MethodRule {
        switch self {
        case .kvRange, .kvRangeStream, .kvPut, .kvDeleteRange, .kvTxn, .watch: .byContents
        // These become commands. Their permissions are checked when they are applied.
        case .kvCompact, .authEnable, .authDisable, .userAdd, .userDelete, .userChangePassword, .userGrantRole,
            .userRevokeRole, .roleAdd, .roleDelete, .roleGrantPermission, .roleRevokePermission:
            .byContents
        case .userGet, .userList, .roleGet, .roleList: .byContents
        // For every user; then the keys that are attached to the leases decide.
        case .leaseGrant, .leaseKeepAlive, .leaseLeases, .leaseTimeToLive: .anyUser
        case .leaseRevoke: .byContents
        // As in etcd since 3.6.11. An older etcdctl requests the members without its user if `--cluster` is given.
        case .memberList, .status: .anyUser
        case .memberAdd, .memberRemove, .memberUpdate, .memberPromote: .root
        // Every user may list alarms; only root may change them.
        case .alarm: .anyUser
        case .defragment, .hash, .hashKV, .snapshot, .moveLeader, .downgrade: .root
        case .authStatus, .authenticate: .everybody
        // These consist of commands, whose permissions depend on the keys that they access.
        case .lock, .unlock, .electionCampaign, .electionProclaim, .electionLeader, .electionObserve, .electionResign:
            .byContents
        // These become commands, or read the keys on which the permission depends.
        case .fencesCheck, .fencesAdvance: .byContents
        case .locksAcquire, .locksWait, .locksRelease, .locksDescribe: .byContents
        case .topicsConfigure, .topicsPublish, .topicsSubscribe, .topicsCommit, .topicsDescribe, .topicsDelete:
            .byContents
        case .uniqueChange, .uniqueFind, .uniqueList, .uniqueDefine, .uniqueNamespaces, .uniqueAllocate:
            .byContents
        case .partitionsConfigure, .partitionsJoin, .partitionsRelease, .partitionsDecide, .partitionsRemove,
            .partitionsTable, .partitionsPlan, .partitionsFind, .partitionsReport, .partitionsLoads:
            .byContents
        case .operationsOpen, .operationsClose, .operationsOutcome, .operationsTime: .anyUser
        // A finished migration has replaced the users, and `holdfast migrate` must still be able to learn that.
        case .migrationStatus: .everybody
        case .migrationApply, .migrationDigest, .migrationRules, .upgradeFinish: .root
        case .upgradeStatus: .anyUser
        // Lists leave out what the user may not read.
        case .inspectCluster, .inspectKeys, .inspectHistory, .inspectLocks, .inspectLeases, .inspectGroups,
            .inspectQueues, .inspectMessages:
            .anyUser
        case .auditConfigure, .auditRanges, .auditRead, .quotasSet, .quotasClear: .root
        case .quotasList: .anyUser
        // Each of its calls is checked as if it had come alone.
        case .batchesSend: .byContents
        case .healthCheck, .healthWatch, .reflection, .reflectionAlpha: .everybody
        }
    }
}
