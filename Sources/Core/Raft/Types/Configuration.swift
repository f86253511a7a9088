// Nearly every type of this module names members, so its users get `MemberID` with it.
@_exported public import Identifiers
internal import Bytes

/// The members of the cluster and their roles. Dissertation §4.1 to §4.3.
///
/// While `outgoing` is not empty the configuration is joint: every decision needs a majority of `voters` and one of
/// `outgoing`. All lists are in ascending order without duplicates, so equal configurations have equal encodings.
public struct Configuration: Hashable, Sendable {
    /// A member and its peer URLs.
    public struct Address: Hashable, Sendable {
        public var member: MemberID
        public var peerURLs: [String]

        public init(member: MemberID, peerURLs: [String]) {
            self.member = member
            self.peerURLs = peerURLs
        }
    }

    /// Behind one pointer, because each ``SnapshotMetadata`` contains a configuration and it rarely changes.
    private var lists: Indirect<Lists>

    private struct Lists: Hashable, Sendable {
        var voters: [MemberID]
        var outgoing: [MemberID]
        var learners: [MemberID]
        var learnersNext: [MemberID]
        var pendingVoters: [MemberID]
        var addresses: [Address]
    }

    /// The voters; in a joint configuration, those of the incoming half.
    public var voters: [MemberID] {
        _read { yield lists.value.voters }
        _modify { yield &lists.value.voters }
    }
    /// The voters of the outgoing half; empty unless the configuration is joint.
    public var outgoing: [MemberID] {
        _read { yield lists.value.outgoing }
        _modify { yield &lists.value.outgoing }
    }
    /// Members that receive the log and do not vote.
    public var learners: [MemberID] {
        _read { yield lists.value.learners }
        _modify { yield &lists.value.learners }
    }
    /// Voters of the outgoing half that become learners when the joint configuration is left.
    public var learnersNext: [MemberID] {
        _read { yield lists.value.learnersNext }
        _modify { yield &lists.value.learnersNext }
    }
    /// Members that are promoted to voters automatically once they have started and caught up (§4.2.1).
    /// Until then they receive the log and do not vote.
    public var pendingVoters: [MemberID] {
        _read { yield lists.value.pendingVoters }
        _modify { yield &lists.value.pendingVoters }
    }
    /// The known addresses, in ascending order of member ID.
    public var addresses: [Address] {
        _read { yield lists.value.addresses }
        _modify { yield &lists.value.addresses }
    }

    public init(
        voters: [MemberID],
        outgoing: [MemberID] = [],
        learners: [MemberID] = [],
        learnersNext: [MemberID] = [],
        pendingVoters: [MemberID] = [],
        addresses: [Address] = []
    ) {
        lists = Indirect(
            Lists(
                voters: voters, outgoing: outgoing, learners: learners, learnersNext: learnersNext,
                pendingVoters: pendingVoters, addresses: addresses))
    }

    public var isJoint: Bool { !outgoing.isEmpty }
}
