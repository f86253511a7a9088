internal import EtcdAPI
internal import HoldfastAPI

/// The decision of an operator about the moves of a plan.
public struct PartitionDecision: Hashable, Sendable {
    public enum Verdict: Int32, Sendable {
        /// The moves are executed.
        case approve = 0
        /// The moves are not executed, and unfinished moves of the previous plan are cancelled as well.
        case reject = 1
        /// Partitions move back to their owners at the time when the plan was approved.
        case rollBack = 2
    }

    public var verdict: Verdict
    /// The ``PartitionPlan/id`` of the plan.
    public var plan: UInt64
    /// The reason for the decision.
    public var note: String
    /// The user who decided; empty if authentication is off.
    public var user: String

    /// Nil if this client does not know the decision.
    init?(_ message: PartitionDecisionMessage) {
        guard let verdict = Verdict(rawValue: message.verdict.rawValue) else { return nil }
        self.verdict = verdict
        plan = message.plan
        note = message.note
        user = message.user
    }
}
