internal import EtcdAPI

extension EtcdMethod {
    var effect: MethodEffect {
        switch self {
        case .kvRange, .kvRangeStream, .watch, .leaseTimeToLive, .leaseLeases, .memberList, .status, .hash, .hashKV,
            .snapshot, .authStatus, .userGet, .userList, .roleGet, .roleList, .electionLeader, .electionObserve,
            .operationsTime, .fencesCheck, .topicsSubscribe, .topicsDescribe, .locksWait, .locksDescribe, .uniqueFind,
            .uniqueList, .uniqueNamespaces, .partitionsTable, .partitionsPlan, .partitionsFind, .partitionsLoads,
            .migrationStatus, .migrationDigest, .migrationRules, .upgradeStatus, .inspectCluster, .inspectKeys,
            .inspectHistory, .inspectLocks, .inspectLeases, .inspectGroups, .inspectQueues, .inspectMessages,
            .auditRanges, .auditRead, .quotasList, .healthCheck, .healthWatch, .reflection, .reflectionAlpha:
            .read
        case .kvPut, .kvDeleteRange, .kvTxn, .kvCompact, .leaseGrant, .leaseRevoke, .unlock, .electionProclaim,
            .electionResign, .fencesAdvance, .topicsConfigure, .topicsPublish, .topicsCommit, .topicsDelete,
            .locksAcquire, .locksRelease, .uniqueChange, .uniqueAllocate, .partitionsConfigure, .partitionsJoin,
            .partitionsRelease, .partitionsDecide, .partitionsRemove:
            .conditionalWrite
        case .leaseKeepAlive, .memberAdd, .memberRemove, .memberUpdate, .memberPromote, .alarm, .defragment,
            .moveLeader,
            .downgrade, .authEnable, .authDisable, .userAdd, .userDelete, .userChangePassword, .userGrantRole,
            .userRevokeRole, .roleAdd, .roleDelete, .roleGrantPermission, .roleRevokePermission, .lock,
            .electionCampaign, .operationsOpen, .operationsClose, .operationsOutcome, .uniqueDefine, .partitionsReport,
            .migrationApply, .upgradeFinish, .auditConfigure, .quotasSet, .quotasClear:
            .plainWrite
        case .authenticate: .login
        case .batchesSend: .batch
        }
    }
}
