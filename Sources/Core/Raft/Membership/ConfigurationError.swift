/// Why a membership change was rejected. Nothing was appended, so the caller may retry.
public enum ConfigurationError: Error, Hashable, Sendable {
    /// This member is not the leader.
    case notLeader
    /// The leader is transferring its leadership.
    case transferInProgress
    /// No entry of this leader's term is committed yet, so the leader does not know the latest committed configuration.
    case leaderNotReady
    /// The latest configuration in the log is not committed yet.
    case changeInProgress
    /// The configuration is already joint.
    case joint
    /// The configuration is not joint, so there is nothing to leave.
    case notJoint
    /// The change would leave no voter, or the configuration has none.
    case noVoters
    /// A simple change adds or removes at most one voter (dissertation §4.1).
    case moreThanOneVoter
    /// 0 is not a valid member ID.
    case memberIsZero
    /// More than ``Configuration/membersMax`` members.
    case tooManyMembers
    /// More than ``Configuration/addressesMax`` URLs for a member, or one longer than ``Configuration/addressBytesMax``.
    case addressTooLong
    /// A tag longer than ``ConfigurationEntry/tagBytesMax``.
    case tagTooLong
}
