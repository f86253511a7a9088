/// A requested membership change. Either all of its steps take effect or none.
public struct ConfigurationChange: Hashable, Sendable {
    public enum Step: Hashable, Sendable {
        /// Adds a voter, or promotes a learner or a pending voter, at once. Nil keeps the known address.
        case addVoter(MemberID, peerURLs: [String]?)
        /// Adds a member that is promoted to voter automatically once it has caught up (dissertation §4.2.1). An existing voter stays a voter.
        case addPendingVoter(MemberID, peerURLs: [String]?)
        /// Adds a learner, or demotes a voter. Nil keeps the known address.
        case addLearner(MemberID, peerURLs: [String]?)
        /// Removes a member. Has no effect for an unknown member.
        case remove(MemberID)
        /// Changes the address of a member. Has no effect for an unknown member.
        case update(MemberID, peerURLs: [String])
    }

    /// The steps, carried out in order.
    public var steps: [Step]

    public init(_ steps: [Step]) { self.steps = steps }
}
