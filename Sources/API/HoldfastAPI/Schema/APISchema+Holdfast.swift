internal import EtcdAPI
internal import Protobuf

extension APISchema {
    /// Holdfast's own services. Clients in other languages use the file `Protos/holdfast/v1/holdfast.proto`.
    static let holdfast = FileDescriptor(
        "holdfast/v1/holdfast.proto", package: "holdfast.v1",
        messages: messagesOfHoldfast,
        enums: [
            EnumDescriptor("holdfast.v1.OutcomeResponse.State", ["UNKNOWN", "APPLIED", "NOT_APPLIED"]),
            EnumDescriptor("holdfast.v1.BatchCall.Method", ["NONE", "RANGE", "PUT", "DELETE_RANGE", "TXN", "PUBLISH"]),
            EnumDescriptor("holdfast.v1.LockMode", ["EXCLUSIVE", "SHARED", "PERMIT"]),
            EnumDescriptor("holdfast.v1.CommitRequest.Change", ["ADVANCE", "RESET", "FORGET", "BATCH"]),
            EnumDescriptor("holdfast.v1.FinishItemRequest.Action", ["RELEASE", "COMPLETE", "GIVE_BACK", "FAIL"]),
            EnumDescriptor(
                "holdfast.v1.ClaimChange.Action",
                ["CLAIM", "CONFIRM", "RELEASE", "TRANSFER", "RENAME", "BLOCK", "UNBLOCK", "QUARANTINE", "RESTORE"]),
            EnumDescriptor("holdfast.v1.Claim.State", ["FREE", "TAKEN", "BLOCKED", "UNFIT"]),
            EnumDescriptor(
                "holdfast.v1.PartitionSettings.Assignor", ["STICKY", "RANGE", "RENDEZVOUS", "MANUAL", "LOAD"]),
            EnumDescriptor("holdfast.v1.PartitionSettings.Approval", ["NONE", "REBALANCING", "EVERYTHING"]),
            EnumDescriptor("holdfast.v1.PartitionDecision.Verdict", ["APPROVE", "REJECT", "ROLL_BACK"]),
            EnumDescriptor("holdfast.v1.MigrationResponse.State", ["NONE", "COPYING", "FINISHED"]),
            EnumDescriptor("holdfast.v1.Severity", ["OK", "WARNING", "CRITICAL"]),
        ])

    /// Messages that no method has as such: they are the values of keys, or the payloads of topics.
    private static let storedMessages: [any DescribedMessage.Type] = [AuditRecord.self, ClaimsOutcome.self]

    private static var messagesOfHoldfast: [MessageDescriptor] {
        var messages = [
            MessageDescriptor(
                "holdfast.v1.Header",
                [
                    .uint64(1, "cluster_id"), .uint64(2, "member_id"), .int64(3, "revision"), .uint64(4, "raft_term"),
                    .string(CursorFields.headerField, "cursor"),
                ])
        ]
        let types = AnyMethod.all.filter { $0.package == "holdfast.v1" }.flatMap { [$0.requestType, $0.responseType] }
        for type in types.compactMap({ $0 as? any DescribedMessage.Type }) + storedMessages {
            type.collectDescriptors(in: &messages)
        }
        return messages
    }
}
