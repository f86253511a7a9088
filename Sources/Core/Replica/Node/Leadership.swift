internal import Bytes
internal import Coordination
internal import Raft

/// What only a leader has. It begins in the step of the core that wins a term and is dropped in the step that ends the leadership,
/// so nothing of it reaches another term.
struct Leadership: Sendable {
    /// Maximum number of forwarded transfers. Further ones are rejected.
    static let forwardedTransfersMax = 64

    let term: Term
    /// The tick at which the member became leader.
    let since: UInt64
    var followers = FollowerProgress()
    /// The period in which no other member can be leader.
    var lease = LeaderLease(after: 0)
    /// The time of day at cluster time 0 that was last logged.
    var loggedEpoch: UInt64?
    /// The last request of each member that was appended or rejected.
    private var forwarded: [MemberID: ForwardedSequence] = [:]
    /// The leadership transfers that other members have forwarded, while they are in progress.
    private var forwardedTransfers: [ProposalHeader] = []
    /// The last registration of each member that was proposed.
    private var registrations: [UInt64: MemberAttributes] = [:]

    init(of term: Term, since tick: UInt64) {
        invariant(term > .zero, "only a recognised member leads")
        self.term = term
        since = tick
    }

    // MARK: Forwarded requests

    /// The last request of the member that was appended or rejected. Only later ones are accepted.
    func lastForwarded(by member: MemberID) -> ForwardedSequence? { forwarded[member] }

    /// Remembers the last of the requests that are appended or rejected now. `term` is the one that they were sent for.
    mutating func recordForwarded(_ last: ForwardedSequence, by member: MemberID, in term: Term) {
        invariant(term == self.term, "forwarded requests are accepted only in the term that they name")
        forwarded[member] = last
    }

    /// Returns false if there are too many.
    mutating func addForwardedTransfer(_ header: ProposalHeader) -> Bool {
        guard forwardedTransfers.count < Self.forwardedTransfersMax else { return false }
        forwardedTransfers.append(header)
        return true
    }

    mutating func takeForwardedTransfers() -> [ProposalHeader] {
        defer { forwardedTransfers = [] }
        return forwardedTransfers
    }

    // MARK: Registrations

    func hasProposed(_ attributes: MemberAttributes) -> Bool { registrations[attributes.id] == attributes }

    mutating func proposed(_ attributes: MemberAttributes) {
        invariant(!hasProposed(attributes), "a registration is not proposed twice in a row")
        registrations[attributes.id] = attributes
    }
}
