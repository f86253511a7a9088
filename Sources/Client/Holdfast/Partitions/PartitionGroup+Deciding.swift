internal import EtcdAPI
internal import HoldfastAPI

extension PartitionGroup {
    /// Returns the moves that wait for approval. There are none unless the group's settings require approval.
    public func plan() async throws(HoldfastError) -> PartitionPlan {
        var request = PartitionsRequest()
        request.group = name
        let response: PartitionPlanResponse = try await client.read(.partitionsPlan, request)
        return PartitionPlan(response)
    }

    /// Approves or rejects a plan, or rolls it back.
    ///
    /// - Parameters:
    ///   - plan: the ``PartitionPlan/id`` of the plan that was reviewed; for a rollback, that of the last approved plan.
    ///   - note: the reason, for people.
    /// - Throws: ``HoldfastError/Code/stalePlan`` if the planned moves have changed since.
    public func decide(
        _ verdict: PartitionDecision.Verdict, on plan: UInt64, note: String = ""
    ) async throws(HoldfastError) {
        var decision = PartitionDecisionMessage()
        decision.verdict = .init(rawValue: verdict.rawValue)
        decision.plan = plan
        decision.note = note
        var request = DecidePartitionsRequest()
        request.group = name
        request.decision = decision
        _ = try await client.write(.partitionsDecide, request)
    }
}

/// Moves that wait for approval.
public struct PartitionPlan: Hashable, Sendable {
    /// A partition that should move to another worker.
    public struct Move: Hashable, Sendable {
        public var partition: Int
        /// The name of the current owner; nil if there is none.
        public var from: String?
        public var to: String
        /// Why the partition should move: `unowned`, `draining`, `pin`, `balance`, `load`, `split` (a move for each part) or `merge`.
        public var reason: String
    }

    /// Identifies exactly these moves; 0 if there are none.
    public var id: UInt64
    public var moves: [Move]

    init(_ message: PartitionPlanResponse) {
        id = message.plan
        moves = message.moves.map {
            Move(partition: Int($0.partition), from: $0.from.isEmpty ? nil : $0.from, to: $0.to, reason: $0.reason)
        }
    }
}
