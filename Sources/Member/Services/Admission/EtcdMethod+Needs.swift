internal import EtcdAPI

extension EtcdMethod {
    var needs: MemberRequirements {
        switch self {
        case .status, .batchesSend: []
        case .healthCheck, .healthWatch, .reflection, .reflectionAlpha: .voter
        case .authenticate: .joined
        case .authStatus, .memberList, .migrationStatus: [.joined, .voter]
        case .inspectCluster: [.joined, .permissions]
        case .alarm, .migrationApply, .migrationDigest, .upgradeStatus: .administration
        case .memberAdd, .memberRemove, .memberUpdate, .memberPromote, .moveLeader, .upgradeFinish:
            .administration.union(.currentState)
        case .defragment, .downgrade, .leaseKeepAlive: .write.subtracting(.noCorruptAlarm)
        case .hash, .hashKV, .snapshot, .operationsTime: .read.subtracting(.noCorruptAlarm)
        case .watch: [.joined, .localData, .permissions, .noMigration, .intactData]
        case .kvRange, .inspectKeys, .inspectHistory, .inspectLocks, .inspectLeases, .inspectGroups, .inspectQueues,
            .inspectMessages:
            .read.subtracting(.voter)
        case .kvRangeStream, .kvTxn, .leaseTimeToLive, .leaseLeases, .userGet, .userList, .roleGet, .roleList,
            .electionLeader, .electionObserve, .fencesCheck, .topicsSubscribe, .topicsDescribe, .locksWait,
            .locksDescribe, .uniqueFind, .uniqueList, .uniqueNamespaces, .partitionsTable, .partitionsPlan,
            .partitionsFind, .partitionsLoads, .partitionsReport, .migrationRules, .auditRanges, .auditRead,
            .quotasList:
            .read
        case .kvPut, .kvDeleteRange, .kvCompact, .leaseGrant, .leaseRevoke, .authEnable, .authDisable, .userAdd,
            .userDelete, .userChangePassword, .userGrantRole, .userRevokeRole, .roleAdd, .roleDelete,
            .roleGrantPermission, .roleRevokePermission, .lock, .unlock, .electionCampaign, .electionProclaim,
            .electionResign, .operationsOpen, .operationsClose, .operationsOutcome, .fencesAdvance, .topicsConfigure,
            .topicsPublish, .topicsCommit, .topicsDelete, .locksAcquire, .locksRelease, .uniqueChange, .uniqueDefine,
            .uniqueAllocate, .partitionsConfigure, .partitionsJoin, .partitionsRelease, .partitionsDecide,
            .partitionsRemove, .auditConfigure, .quotasSet, .quotasClear:
            .write
        }
    }
}
