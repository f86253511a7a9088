public import Raft

/// Why a membership change was not started, or leadership was not transferred. Nothing has changed.
public enum MembershipError: Error, Hashable, Sendable {
    /// The change has no steps, or more than ``MembershipChange/stepsMax``.
    case malformed
    /// 0 is not a valid member ID.
    case memberIsZero
    case unknownMember(MemberID)
    case alreadyMember(MemberID)
    /// The ID belonged to a member that was removed. A member that returns needs a new ID.
    case removedBefore(MemberID)
    /// The member has no peer URL.
    case noPeerURL(MemberID)
    /// Another member already has one of the URLs.
    case peerURLTaken(by: MemberID)
    /// Only learners can be promoted.
    case notLearner(MemberID)
    /// The learner does not respond to the leader, or its log has not caught up yet.
    case notCaughtUp(MemberID)
    /// An earlier change is not committed, or its joint phase has not ended.
    case changeInProgress
    /// More than `Configuration.membersMax` members.
    case tooManyMembers
    /// A member has too many URLs or one that is too long, or the configuration does not fit in a log entry.
    case addressTooLong
    /// The change would leave no voter.
    case noVoters
    /// Too few of the resulting voters respond to the leader for a quorum. With ``MembershipRules/isStrict`` also: a voter does not respond.
    case unhealthy
    /// Too few of the resulting voters have ever been started.
    case notEnoughStarted
    /// The cluster already has as many learners as ``MembershipRules/learnersMax`` allows.
    case tooManyLearners
    /// Only a voter can become leader.
    case notVoter(MemberID)
    /// A leadership transfer to another member is in progress.
    case transferInProgress
    /// The member did not become leader within an election timeout, or another member did.
    case transferFailed
    /// A fencing token of the change is not valid.
    case staleToken
}
