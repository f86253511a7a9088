internal import EtcdAPI

extension APISchema {
    /// Holdfast's own services. Clients in other languages use the file `Protos/holdfast/v1/holdfast.proto`.
    static let holdfast = FileDescriptor(
        "holdfast/v1/holdfast.proto", package: "holdfast.v1",
        messages: [
            MessageDescriptor(
                "holdfast.v1.Header",
                [.uint64(1, "cluster_id"), .uint64(2, "member_id"), .int64(3, "revision"), .uint64(4, "raft_term")])
        ] + messagesOfOperations + messagesOfBatches + messagesOfFences + messagesOfTopics + messagesOfLocks
            + messagesOfUnique
            + messagesOfPartitions + messagesOfMigration + messagesOfUpgrade + messagesOfInspect + messagesOfPolicies,
        enums: [
            EnumDescriptor("holdfast.v1.OutcomeResponse.State", ["UNKNOWN", "APPLIED", "NOT_APPLIED"]),
            EnumDescriptor("holdfast.v1.BatchCall.Method", ["NONE", "RANGE", "PUT", "DELETE_RANGE", "TXN", "PUBLISH"]),
            EnumDescriptor("holdfast.v1.LockMode", ["EXCLUSIVE", "SHARED", "PERMIT"]),
            EnumDescriptor("holdfast.v1.CommitRequest.Change", ["ADVANCE", "RESET", "FORGET"]),
            EnumDescriptor(
                "holdfast.v1.ClaimChange.Action",
                ["CLAIM", "CONFIRM", "RELEASE", "TRANSFER", "RENAME", "BLOCK", "UNBLOCK"]),
            EnumDescriptor("holdfast.v1.Claim.State", ["FREE", "TAKEN", "BLOCKED", "UNFIT"]),
            EnumDescriptor(
                "holdfast.v1.PartitionSettings.Assignor", ["STICKY", "RANGE", "RENDEZVOUS", "MANUAL", "LOAD"]),
            EnumDescriptor("holdfast.v1.PartitionSettings.Approval", ["NONE", "REBALANCING", "EVERYTHING"]),
            EnumDescriptor("holdfast.v1.PartitionDecision.Verdict", ["APPROVE", "REJECT", "ROLL_BACK"]),
            EnumDescriptor("holdfast.v1.MigrationResponse.State", ["NONE", "COPYING", "FINISHED"]),
            EnumDescriptor("holdfast.v1.Severity", ["OK", "WARNING", "CRITICAL"]),
        ])

    private static let messagesOfOperations = [
        OpenRequest.descriptor, OpenResponse.descriptor, CloseRequest.descriptor, CloseResponse.descriptor,
        OutcomeRequest.descriptor, OutcomeResponse.descriptor, TimeRequest.descriptor, TimeResponse.descriptor,
    ]

    private static let messagesOfBatches = [
        BatchRequest.descriptor, BatchCall.descriptor, BatchResponse.descriptor, BatchResult.descriptor,
    ]

    private static let messagesOfLocks = [
        AcquireRequest.descriptor, AcquireResponse.descriptor, PlaceRequest.descriptor, PlaceResponse.descriptor,
        DescribeLockRequest.descriptor, LockPlace.descriptor, DescribeLockResponse.descriptor,
    ]

    private static let messagesOfFences = [FenceRequest.descriptor, FenceResponse.descriptor]

    private static let messagesOfMigration = [
        MigrationStatusRequest.descriptor, MigrationApplyRequest.descriptor, MigrationResponse.descriptor,
        MigrationDigestRequest.descriptor, MigrationDigestResponse.descriptor,
        MigrationRulesRequest.descriptor, MigrationRulesResponse.descriptor,
    ]

    private static let messagesOfUpgrade = [
        UpgradeRequest.descriptor, UpgradeResponse.descriptor, MemberRelease.descriptor,
    ]

    private static let messagesOfInspect = [
        InspectRequest.descriptor, ClusterOverview.descriptor, Finding.descriptor, MemberOverview.descriptor,
        MemberReport.descriptor, TrafficSample.descriptor, ClusterEvent.descriptor, KeyListing.descriptor,
        ListedKey.descriptor, ListedVersion.descriptor, KeyHistory.descriptor, LockListing.descriptor,
        ListedLock.descriptor, ListedLockEntry.descriptor, LeaseListing.descriptor, ListedLease.descriptor,
        GroupListing.descriptor, GroupBalance.descriptor, QueueListing.descriptor, ListedQueue.descriptor,
        MessageListing.descriptor, ListedMessage.descriptor,
    ]

    private static let messagesOfPolicies = [
        AuditedRange.descriptor, PolicyListRequest.descriptor, PolicyResponse.descriptor, AuditedRanges.descriptor,
        ReadAuditRequest.descriptor, ReadAuditResponse.descriptor, AuditEntry.descriptor, TenantQuota.descriptor,
        TenantQuotas.descriptor, ClearTableRequest.descriptor,
    ]

    private static let messagesOfTopics = [
        ConfigureTopicRequest.descriptor, ConfigureTopicResponse.descriptor, PublishRequest.descriptor,
        PublishResponse.descriptor, SubscribeRequest.descriptor, TopicPosition.descriptor,
        SubscribeResponse.descriptor, PublishedMessage.descriptor, CommitRequest.descriptor, CommitResponse.descriptor,
        DescribeTopicsRequest.descriptor, DescribeTopicsResponse.descriptor, TopicDescription.descriptor,
        ConsumerPosition.descriptor, DeleteTopicRequest.descriptor, DeleteTopicResponse.descriptor,
        AuditRecord.descriptor,
    ]

    private static let messagesOfUnique = [
        ClaimChange.descriptor, ChangeClaimsRequest.descriptor, ClaimMessage.descriptor, ClaimsResponse.descriptor,
        FindClaimsRequest.descriptor, ListClaimsRequest.descriptor, NamespaceMessage.descriptor,
        DefineNamespaceRequest.descriptor, DefineNamespaceResponse.descriptor, NamespacesRequest.descriptor,
        NamespacesResponse.descriptor, ClaimsOutcome.descriptor, ClaimRejection.descriptor, AllocateRequest.descriptor,
        AllocateResponse.descriptor,
    ]

    private static let messagesOfPartitions = [
        ConfigurePartitionsRequest.descriptor, JoinPartitionsRequest.descriptor, ReleasePartitionsRequest.descriptor,
        DecidePartitionsRequest.descriptor, RemovePartitionsRequest.descriptor, PartitionsResponse.descriptor,
        PartitionsRequest.descriptor, PartitionTableResponse.descriptor, PartitionPlanResponse.descriptor,
        PartitionMoveMessage.descriptor, FindPartitionsResponse.descriptor, PartitionPlaceMessage.descriptor,
        PartitionSettingsMessage.descriptor, PartitionPinMessage.descriptor, PartitionMemberMessage.descriptor,
        PartitionBlockMessage.descriptor, PartitionDecisionMessage.descriptor, PartitionShapeMessage.descriptor,
        ReportLoadsRequest.descriptor, PartitionLoadMessage.descriptor, PartitionLoadsResponse.descriptor,
    ]
}
