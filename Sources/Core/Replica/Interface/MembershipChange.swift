public import Coordination
public import Raft

/// A requested membership change. Either all of its steps take effect or none.
///
/// A member that is added as a voter is pending until it has started and caught up; then the leader promotes it.
/// To replace several voters without reducing their number in between, add learners first. Then promote them and remove the old voters in one change.
public struct MembershipChange: Hashable, Sendable {
    public enum Step: Hashable, Sendable {
        /// Adds a member that becomes a voter once it has caught up. Its ID must be new: IDs are never reused.
        case addVoter(MemberID, peerURLs: [String])
        /// Adds a member that receives the log and does not vote.
        case addLearner(MemberID, peerURLs: [String])
        /// Promotes a learner that has caught up to a voter.
        case promote(MemberID)
        /// Removes the member permanently.
        case remove(MemberID)
        /// Changes the member's peer URLs.
        case update(MemberID, peerURLs: [String])
    }

    /// The steps, carried out in order.
    public var steps: [Step]
    /// Fencing tokens that must be valid just before the configuration entry. Must be empty below the floor.
    public var fences: [Fence]

    public init(_ steps: [Step], fences: [Fence] = []) { (self.steps, self.fences) = (steps, fences) }

    /// Maximum number of steps in one change.
    public static let stepsMax = 128
}
