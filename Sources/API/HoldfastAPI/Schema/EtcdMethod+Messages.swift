public import EtcdAPI

extension EtcdMethod {
    /// The full names of a method's request and response messages. For a stream, these are the types of each message.
    public struct Messages: Hashable, Sendable {
        public let request: String
        public let response: String

        init(_ request: String, _ response: String) {
            self.request = request
            self.response = response
        }
    }

    /// The method's messages, by their names in ``APISchema``.
    public var messages: Messages {
        switch self {
        case .kvRange: Messages("etcdserverpb.RangeRequest", "etcdserverpb.RangeResponse")
        case .kvRangeStream: Messages("etcdserverpb.RangeRequest", "etcdserverpb.RangeStreamResponse")
        case .kvPut: Messages("etcdserverpb.PutRequest", "etcdserverpb.PutResponse")
        case .kvDeleteRange: Messages("etcdserverpb.DeleteRangeRequest", "etcdserverpb.DeleteRangeResponse")
        case .kvTxn: Messages("etcdserverpb.TxnRequest", "etcdserverpb.TxnResponse")
        case .kvCompact: Messages("etcdserverpb.CompactionRequest", "etcdserverpb.CompactionResponse")
        case .watch: Messages("etcdserverpb.WatchRequest", "etcdserverpb.WatchResponse")
        case .leaseGrant: Messages("etcdserverpb.LeaseGrantRequest", "etcdserverpb.LeaseGrantResponse")
        case .leaseRevoke: Messages("etcdserverpb.LeaseRevokeRequest", "etcdserverpb.LeaseRevokeResponse")
        case .leaseKeepAlive: Messages("etcdserverpb.LeaseKeepAliveRequest", "etcdserverpb.LeaseKeepAliveResponse")
        case .leaseTimeToLive: Messages("etcdserverpb.LeaseTimeToLiveRequest", "etcdserverpb.LeaseTimeToLiveResponse")
        case .leaseLeases: Messages("etcdserverpb.LeaseLeasesRequest", "etcdserverpb.LeaseLeasesResponse")
        case .memberAdd: Messages("etcdserverpb.MemberAddRequest", "etcdserverpb.MemberAddResponse")
        case .memberRemove: Messages("etcdserverpb.MemberRemoveRequest", "etcdserverpb.MemberRemoveResponse")
        case .memberUpdate: Messages("etcdserverpb.MemberUpdateRequest", "etcdserverpb.MemberUpdateResponse")
        case .memberList: Messages("etcdserverpb.MemberListRequest", "etcdserverpb.MemberListResponse")
        case .memberPromote: Messages("etcdserverpb.MemberPromoteRequest", "etcdserverpb.MemberPromoteResponse")
        case .alarm: Messages("etcdserverpb.AlarmRequest", "etcdserverpb.AlarmResponse")
        case .status: Messages("etcdserverpb.StatusRequest", "etcdserverpb.StatusResponse")
        case .defragment: Messages("etcdserverpb.DefragmentRequest", "etcdserverpb.DefragmentResponse")
        case .hash: Messages("etcdserverpb.HashRequest", "etcdserverpb.HashResponse")
        case .hashKV: Messages("etcdserverpb.HashKVRequest", "etcdserverpb.HashKVResponse")
        case .snapshot: Messages("etcdserverpb.SnapshotRequest", "etcdserverpb.SnapshotResponse")
        case .moveLeader: Messages("etcdserverpb.MoveLeaderRequest", "etcdserverpb.MoveLeaderResponse")
        case .downgrade: Messages("etcdserverpb.DowngradeRequest", "etcdserverpb.DowngradeResponse")
        case .authEnable: Messages("etcdserverpb.AuthEnableRequest", "etcdserverpb.AuthEnableResponse")
        case .authDisable: Messages("etcdserverpb.AuthDisableRequest", "etcdserverpb.AuthDisableResponse")
        case .authStatus: Messages("etcdserverpb.AuthStatusRequest", "etcdserverpb.AuthStatusResponse")
        case .authenticate: Messages("etcdserverpb.AuthenticateRequest", "etcdserverpb.AuthenticateResponse")
        case .userAdd: Messages("etcdserverpb.AuthUserAddRequest", "etcdserverpb.AuthUserAddResponse")
        case .userGet: Messages("etcdserverpb.AuthUserGetRequest", "etcdserverpb.AuthUserGetResponse")
        case .userList: Messages("etcdserverpb.AuthUserListRequest", "etcdserverpb.AuthUserListResponse")
        case .userDelete: Messages("etcdserverpb.AuthUserDeleteRequest", "etcdserverpb.AuthUserDeleteResponse")
        case .userChangePassword:
            Messages("etcdserverpb.AuthUserChangePasswordRequest", "etcdserverpb.AuthUserChangePasswordResponse")
        case .userGrantRole: Messages("etcdserverpb.AuthUserGrantRoleRequest", "etcdserverpb.AuthUserGrantRoleResponse")
        case .userRevokeRole:
            Messages("etcdserverpb.AuthUserRevokeRoleRequest", "etcdserverpb.AuthUserRevokeRoleResponse")
        case .roleAdd: Messages("etcdserverpb.AuthRoleAddRequest", "etcdserverpb.AuthRoleAddResponse")
        case .roleGet: Messages("etcdserverpb.AuthRoleGetRequest", "etcdserverpb.AuthRoleGetResponse")
        case .roleList: Messages("etcdserverpb.AuthRoleListRequest", "etcdserverpb.AuthRoleListResponse")
        case .roleDelete: Messages("etcdserverpb.AuthRoleDeleteRequest", "etcdserverpb.AuthRoleDeleteResponse")
        case .roleGrantPermission:
            Messages("etcdserverpb.AuthRoleGrantPermissionRequest", "etcdserverpb.AuthRoleGrantPermissionResponse")
        case .roleRevokePermission:
            Messages("etcdserverpb.AuthRoleRevokePermissionRequest", "etcdserverpb.AuthRoleRevokePermissionResponse")
        case .lock: Messages("v3lockpb.LockRequest", "v3lockpb.LockResponse")
        case .unlock: Messages("v3lockpb.UnlockRequest", "v3lockpb.UnlockResponse")
        case .electionCampaign: Messages("v3electionpb.CampaignRequest", "v3electionpb.CampaignResponse")
        case .electionProclaim: Messages("v3electionpb.ProclaimRequest", "v3electionpb.ProclaimResponse")
        case .electionLeader: Messages("v3electionpb.LeaderRequest", "v3electionpb.LeaderResponse")
        case .electionObserve: Messages("v3electionpb.LeaderRequest", "v3electionpb.LeaderResponse")
        case .electionResign: Messages("v3electionpb.ResignRequest", "v3electionpb.ResignResponse")
        case .operationsOpen: Messages(OpenRequest.name, OpenResponse.name)
        case .operationsClose: Messages(CloseRequest.name, CloseResponse.name)
        case .operationsOutcome: Messages(OutcomeRequest.name, OutcomeResponse.name)
        case .operationsTime: Messages(TimeRequest.name, TimeResponse.name)
        case .batchesSend: Messages(BatchRequest.name, BatchResponse.name)
        case .fencesCheck, .fencesAdvance: Messages(FenceRequest.name, FenceResponse.name)
        case .migrationStatus: Messages(MigrationStatusRequest.name, MigrationResponse.name)
        case .migrationApply: Messages(MigrationApplyRequest.name, MigrationResponse.name)
        case .migrationDigest: Messages(MigrationDigestRequest.name, MigrationDigestResponse.name)
        case .migrationRules: Messages(MigrationRulesRequest.name, MigrationRulesResponse.name)
        case .upgradeStatus, .upgradeFinish: Messages(UpgradeRequest.name, UpgradeResponse.name)
        case .inspectCluster: Messages(InspectRequest.name, ClusterOverview.name)
        case .inspectKeys: Messages(InspectRequest.name, KeyListing.name)
        case .inspectHistory: Messages(InspectRequest.name, KeyHistory.name)
        case .inspectLocks: Messages(InspectRequest.name, LockListing.name)
        case .inspectLeases: Messages(InspectRequest.name, LeaseListing.name)
        case .inspectGroups: Messages(InspectRequest.name, GroupListing.name)
        case .inspectQueues: Messages(InspectRequest.name, QueueListing.name)
        case .inspectMessages: Messages(InspectRequest.name, MessageListing.name)
        case .auditConfigure: Messages(AuditedRange.name, PolicyResponse.name)
        case .auditRanges: Messages(PolicyListRequest.name, AuditedRanges.name)
        case .auditRead: Messages(ReadAuditRequest.name, ReadAuditResponse.name)
        case .quotasSet: Messages(TenantQuota.name, PolicyResponse.name)
        case .quotasList: Messages(PolicyListRequest.name, TenantQuotas.name)
        case .quotasClear: Messages(ClearTableRequest.name, PolicyResponse.name)
        case .locksAcquire: Messages(AcquireRequest.name, AcquireResponse.name)
        case .locksWait, .locksRelease: Messages(PlaceRequest.name, PlaceResponse.name)
        case .locksDescribe: Messages(DescribeLockRequest.name, DescribeLockResponse.name)
        case .topicsConfigure: Messages(ConfigureTopicRequest.name, ConfigureTopicResponse.name)
        case .topicsPublish: Messages(PublishRequest.name, PublishResponse.name)
        case .topicsSubscribe: Messages(SubscribeRequest.name, SubscribeResponse.name)
        case .topicsCommit: Messages(CommitRequest.name, CommitResponse.name)
        case .topicsDescribe: Messages(DescribeTopicsRequest.name, DescribeTopicsResponse.name)
        case .topicsDelete: Messages(DeleteTopicRequest.name, DeleteTopicResponse.name)
        case .uniqueChange: Messages(ChangeClaimsRequest.name, ClaimsResponse.name)
        case .uniqueFind: Messages(FindClaimsRequest.name, ClaimsResponse.name)
        case .uniqueList: Messages(ListClaimsRequest.name, ClaimsResponse.name)
        case .uniqueDefine: Messages(DefineNamespaceRequest.name, DefineNamespaceResponse.name)
        case .uniqueAllocate: Messages(AllocateRequest.name, AllocateResponse.name)
        case .uniqueNamespaces: Messages(NamespacesRequest.name, NamespacesResponse.name)
        case .partitionsConfigure: Messages(ConfigurePartitionsRequest.name, PartitionsResponse.name)
        case .partitionsJoin: Messages(JoinPartitionsRequest.name, PartitionsResponse.name)
        case .partitionsRelease: Messages(ReleasePartitionsRequest.name, PartitionsResponse.name)
        case .partitionsDecide: Messages(DecidePartitionsRequest.name, PartitionsResponse.name)
        case .partitionsRemove: Messages(RemovePartitionsRequest.name, PartitionsResponse.name)
        case .partitionsTable: Messages(PartitionsRequest.name, PartitionTableResponse.name)
        case .partitionsPlan: Messages(PartitionsRequest.name, PartitionPlanResponse.name)
        case .partitionsFind: Messages(PartitionsRequest.name, FindPartitionsResponse.name)
        case .partitionsReport: Messages(ReportLoadsRequest.name, PartitionsResponse.name)
        case .partitionsLoads: Messages(PartitionsRequest.name, PartitionLoadsResponse.name)
        case .healthCheck, .healthWatch:
            Messages(
                "grpc.health.v1.HealthCheckRequest", "grpc.health.v1.HealthCheckResponse")
        case .reflection:
            Messages(
                "grpc.reflection.v1.ServerReflectionRequest", "grpc.reflection.v1.ServerReflectionResponse")
        case .reflectionAlpha:
            Messages(
                "grpc.reflection.v1alpha.ServerReflectionRequest", "grpc.reflection.v1alpha.ServerReflectionResponse")
        }
    }
}
