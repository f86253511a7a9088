internal import Bytes
internal import Coordination
internal import Raft

/// How a member with an empty directory is allowed to take part.
///
///     term 0: unrecognised ──── every other initial member is blank ────► term 1: recognised
///                          └─── its disk is recorded, by a committed entry ──► that term, without a vote
///
/// An empty directory looks the same whether it is new or lost its contents, and a member that forgot its votes and acknowledgements must not vote
/// again. One of two facts is sufficient. *All other initial members are blank*: any earlier promise of this ID was made to another member,
/// which would not be blank. *Its disk is recorded as the first* by an entry that was committed without it: every later leader has that entry,
/// and with it everything that an earlier disk acknowledged before. This member then votes only in later terms.
///
/// No weaker condition is safe. Two new members of three cannot determine whether the third, silent one was never started or has entries that one of them
/// has forgotten. So a new cluster starts once all its members have been started.
///
/// A directory that was restored from a backup is blank too: its log starts with a snapshot of term 0. Initial members recognise each other only if
/// they start with the same state, or all without one. Otherwise an election could discard the state of some of them.
///
/// The durable term stores the result: it is 0 until the member is recognised.
extension ReplicaNode {
    static let bootstrapTerm = Term(1)

    /// Whether the member takes part in the cluster.
    @inline(__always)
    public var isAdmitted: Bool { raft.facts.durableTerm > .zero }

    /// Sends registrations repeatedly, because any message may be lost.
    mutating func seekAdmission(_ effects: inout Effects) {
        guard raft.term == .zero else { return }
        beginIfAllAreBlank(&effects)
        guard raft.term == .zero else { return }
        if ticks % Self.housekeepingTicks == 0 {
            for member in peers.connected { introduce(to: member, &effects) }
        }
        if ticks % UInt64(options.electionTicks) == 0, let event = admission.reportWaiting() {
            effects.events.append(event)
        }
    }

    func introduce(to member: MemberID, _ effects: inout Effects) {
        let registration = MemberRegistration(attributes, isFresh: !isAdmitted, restoredState: restoredState)
        effects.send.append(PeerEnvelope(to: member, message: .registration(registration)))
    }

    /// The hash of the state that this member was restored with, while it is blank.
    private var restoredState: UInt64? { isBlank && state.appliedIndex > 0 ? state.hash : nil }

    private mutating func beginIfAllAreBlank(_ effects: inout Effects) {
        if admission.areAllBlank { beRecognised(in: Self.bootstrapTerm, &effects) }
    }

    /// Moves to the term without a vote to give in it. The member takes part once that is durable.
    private mutating func beRecognised(in term: Term, _ effects: inout Effects) {
        invariant(raft.term == .zero, "a disk is recognised once")
        consensus(.abstain(through: term), &effects)
        invariant(raft.term == term, "a member begins in the term in which it was recognised")
        invariant(raft.facts.vote != nil, "a member gives no vote in the term in which it was recognised")
    }

    /// Recognises a new member if possible, and proposes the sender's registration.
    mutating func take(_ registration: MemberRegistration, from sender: Sender, _ effects: inout Effects) {
        let attributes = registration.attributes
        guard attributes.id == sender.member.rawValue, attributes.incarnation == sender.incarnation else { return }
        if registration.isFresh {
            let decision = decision(on: sender, restoredWith: registration.restoredState)
            let reply = RegistrationReply(storeID: sender.incarnation.storeID, decision: decision)
            reportDifferentStart(of: sender.member, registration, &effects)
            effects.send.append(PeerEnvelope(to: sender.member, message: .registrationReply(reply)))
        }
        record(attributes, of: sender.member, &effects)
        appendForAbstaining(attributes, &effects)
    }

    /// On a leader of an idle cluster: appends an entry if a member that is already recorded registers again.
    /// The member may abstain until an entry is committed that is newer than its start, and without writes there would be none.
    private mutating func appendForAbstaining(_ attributes: MemberAttributes, _ effects: inout Effects) {
        let election = UInt64(options.electionTicks) * options.tickNanoseconds
        guard raft.facts.isLeader, mode == .serving, !isDiskFull, state.members[attributes.id] == attributes,
            raft.commitIndex == raft.lastIndex, raft.lastStamp.nanoseconds + election <= clusterTime(at: now)
        else { return }
        _ = proposeOwn(.stamp, &effects)
    }

    private func decision(on sender: Sender, restoredWith hash: UInt64?) -> RegistrationReply.Decision {
        if state.members[sender.member.rawValue]?.incarnation.storeID == sender.incarnation.storeID {
            return .recorded(raft.term)
        }
        return admission.isInitialMember && isBlank && hash == restoredState ? .blank : .unknown
    }

    /// Reports once for each initial member that it starts with another state than this member. Neither will ever recognise the other.
    private mutating func reportDifferentStart(
        of member: MemberID, _ registration: MemberRegistration, _ effects: inout Effects
    ) {
        guard raft.term == .zero, registration.restoredState != restoredState,
            let event = admission.reportDifferentState(of: member)
        else { return }
        effects.events.append(event)
    }

    mutating func take(_ reply: RegistrationReply, from sender: MemberID, _ effects: inout Effects) {
        if reply == .nothing { sendKnownState(to: sender, &effects) }
        guard raft.term == .zero, reply.storeID == storeID else { return }
        switch reply.decision {
        case .blank:
            admission.recordBlank(sender)
            beginIfAllAreBlank(&effects)
        case .recorded(let term): beRecognised(in: term, &effects)
        case .unknown: break
        }
    }

    /// Makes sure that the log records this member's current incarnation.
    mutating func keepRecorded(_ effects: inout Effects) {
        guard isAdmitted, mode == .serving, state.members[id.rawValue] != attributes, let leader = reachableLeader
        else { return }
        if leader == id { record(attributes, of: id, &effects) } else { introduce(to: leader, &effects) }
    }

    /// Contacts the other members if there is no leader and this member may not campaign. It may have been removed meanwhile,
    /// and the others then notify it.
    ///
    /// The message contains no registration, so no member records a process that may have been started from a copy of the member's directory.
    mutating func callIfForgotten(_ effects: inout Effects) {
        guard isAdmitted, mode == .serving, raft.facts.leader == nil, !raft.configuration.isVoter(id) else { return }
        for member in peers.connected {
            effects.send.append(PeerEnvelope(to: member, message: .registrationReply(.nothing)))
        }
    }

    /// On a leader: proposes a member's registration, once per term.
    private mutating func record(_ attributes: MemberAttributes, of member: MemberID, _ effects: inout Effects) {
        guard raft.facts.isLeader, mode == .serving, !isDiskFull, raft.configuration.contains(member),
            state.members[attributes.id] != attributes, leadership?.hasProposed(attributes) == false
        else { return }
        if proposeOwn(.publish(attributes), &effects) != nil { leadership?.proposed(attributes) }
    }

    /// On a leader: appends a command of its own. Returns the sequence number that identifies the entry, or nil if it could not be appended.
    mutating func proposeOwn(_ command: Command, _ effects: inout Effects) -> UInt64? {
        let bytes = command.encode()
        return mayLog(bytes[...]) ? appendOwn(bytes, &effects) : nil
    }

    /// The same for an encoded command that all members are known to support.
    mutating func appendOwn(_ bytes: [UInt8], _ effects: inout Effects) -> UInt64? {
        let header = ProposalHeader(origin: id, incarnationID: incarnationID, sequence: pending.nextSequence)
        let payload = header.payload(with: bytes)
        guard isExecutable(payload) else { return nil }
        _ = pending.takeSequences(1)
        let wanted = stepCore(.propose([Proposal(id: ProposalID(header.sequence), payload: payload)]), &effects)
        carryOut(wanted, &effects)
        return wanted.dropped.isEmpty ? header.sequence : nil
    }
}
