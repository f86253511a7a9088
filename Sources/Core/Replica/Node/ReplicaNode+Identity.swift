internal import Coordination
internal import Raft

/// Decides which processes may take part: one disk for each member, in its latest incarnation, until the member is removed.
extension ReplicaNode {
    /// Why messages of a sender must be ignored; nil if they are accepted. The transport calls this before it accepts a peer's connection.
    ///
    /// Committed entries decide: removals, and the first disk that was recorded for a member. Until a disk is recorded,
    /// the first disk from which a message arrived since this member took part in the cluster counts. A later incarnation does not count if it was
    /// only seen and has neither voted for this member nor acknowledged anything to it: it may have been a copy of the directory.
    @inline(__always)
    public func rejectionReason(for sender: Sender) -> PeerRejectionReason? {
        if state.members.isRemoved(sender.member.rawValue) { return .removed }
        let recorded = state.members.incarnation(of: sender.member.rawValue)
        if let recorded {
            guard recorded.storeID == sender.incarnation.storeID else { return .otherStore }
            guard recorded.mayBecome(sender.incarnation) else { return .staleIncarnation }
        }
        guard let seen = peers.incarnation(of: sender.member) else { return nil }
        if seen.storeID == sender.incarnation.storeID {
            return seen.mayBecome(sender.incarnation) || !peers.states.hasPromised(seen, of: sender.member)
                ? nil : .staleIncarnation
        }
        return recorded != nil || isBlank ? nil : .otherStore
    }

    /// Whether this member has made no promise and has counted none of others. A restored state is of term 0 and does not matter here.
    @inline(__always)
    var isBlank: Bool { raft.term <= Self.bootstrapTerm && raft.facts.lastTerm == .zero }

    mutating func mayListen(to sender: Sender, _ effects: inout Effects) -> Bool {
        if let rejectionReason = rejectionReason(for: sender) {
            effects.rejectedPeers.append(PeerRejection(sender, because: rejectionReason))
            return false
        }
        lifecycle.receivedMessage(from: sender.member)
        // Store nothing about unknown members, because any process can claim any ID.
        if peers.incarnation(of: sender.member) != sender.incarnation, raft.configuration.contains(sender.member) {
            peers.record(sender)
        }
        return true
    }

    // MARK: This member itself

    /// Checks what the log says about this member.
    mutating func checkOwnRecord(_ effects: inout Effects) {
        if state.members.isRemoved(id.rawValue) { beRemoved(&effects) }
        guard let recorded = state.members[id.rawValue]?.incarnation else { return }
        if recorded == attributes.incarnation, let event = admission.reportRegistered() { effects.events.append(event) }
        guard !recorded.mayBecome(attributes.incarnation) else { return }
        fail(recorded.storeID == storeID ? .directoryOutdated : .diskLost, &effects)
    }

    mutating func handleRejection(_ peerRejection: PeerRejection, by peer: MemberID, _ effects: inout Effects) {
        guard peerRejection.sender == sender, peer != id else { return }
        switch peerRejection.because {
        case .removed where hasOwnRecord && raft.configuration.isVoter(id) && raft.facts.leader != peer:
            leaveIfConfirmed(by: peer, &effects)
        case .removed: beRemoved(&effects)
        case .otherStore where hasOwnRecord: stopIfOutnumbered(by: peer, &effects)
        case .otherStore: fail(.diskLost, &effects)
        case .staleIncarnation: fail(.directoryOutdated, &effects)
        case .memberInUse: stopIfInUse(&effects)
        }
    }

    /// Whether a committed entry of this member's own log records its disk.
    private var hasOwnRecord: Bool { state.members.incarnation(of: id.rawValue)?.storeID == storeID }

    /// Stops this member if most voters belong to another cluster with the same ID: both clusters were started with the
    /// same flags, or restored from the same file. A majority is required, so that one leftover member cannot stop a
    /// cluster.
    private mutating func stopIfOutnumbered(by peer: MemberID, _ effects: inout Effects) {
        let configuration = raft.configuration
        let (strangers, voters) = (
            lifecycle.rejectedAsStranger(by: peer), configuration.members.count(where: configuration.isVoter)
        )
        // The first member of a cluster that has grown knows none of the others, if it starts without its disk.
        let outside = strangers.count { !configuration.contains($0) }
        if strangers.count(where: configuration.isVoter) > voters / 2 || outside > voters {
            fail(.otherCluster, &effects)
        }
    }

    /// Leaves the cluster after a peer has reported this member's removal. That peer may be left over from a cluster
    /// with the same ID, so most other voters must agree, or no member must be sending anything.
    private mutating func leaveIfConfirmed(by peer: MemberID, _ effects: inout Effects) {
        let configuration = raft.configuration
        let agreeing = lifecycle.rejectedAsStranger(by: peer).count(where: configuration.isVoter)
        let isSilent = lifecycle.rejectedInSilence(at: ticks) >= 2 * UInt64(options.electionTicks)
        guard isSilent || 2 * agreeing > configuration.members.count(where: configuration.isVoter) - 1 else { return }
        beRemoved(&effects)
    }

    /// Stops a process that was started from a copy of a running member's directory.
    ///
    /// No member sends anything to the copy, because the others are connected to the original. A member that restarts after a power failure gets the
    /// same rejection until the others' connections to its previous process have timed out, so only a rejection that is repeated after that time counts.
    private mutating func stopIfInUse(_ effects: inout Effects) {
        let timeout = max(3 * UInt64(options.electionTicks), Self.inUseNanoseconds / options.tickNanoseconds)
        if lifecycle.rejectedInSilence(at: ticks) >= timeout { fail(.memberInUse, &effects) }
    }

    /// Longer than it takes to detect a broken connection to a machine without power.
    private static let inUseNanoseconds: UInt64 = 10_000_000_000

    /// Whether this member has learned that its removal is committed, from its log or from its peers.
    public var isRemoved: Bool { lifecycle.isRemoved(forAtLeast: 0, at: ticks) }

    /// Starts leaving the cluster. The member closes after an election timeout:
    /// as a leader it may have to notify other removed members, and responses are pending.
    mutating func beRemoved(_ effects: inout Effects) {
        guard lifecycle.beRemoved(at: ticks) else { return }
        pending.rejectHeld(&effects)
        effects.events.append(.removed)
    }
}
