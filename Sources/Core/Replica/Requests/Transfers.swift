internal import Determinism
internal import Raft

/// Requested leadership transfers that are not complete.
struct Transfers: Sendable {
    /// A transfer that a client of this member requested.
    struct Own: Sendable {
        let id: RequestID
        let deadline: Instant
        let sequence: UInt64
        let target: MemberID?
        /// The leader and its term at the time of the handover.
        let leader: MemberID
        let term: Term
    }

    private(set) var own: [Own] = []
    /// On a leader: the transfers that other members forwarded in this term.
    private(set) var ofOthers: [ProposalHeader] = []
    /// Maximum number of forwarded transfers. Further ones are rejected.
    static let ofOthersMax = 64

    var count: Int { own.count }

    mutating func append(_ transfer: Own) { own.append(transfer) }

    /// Returns false if there are too many.
    mutating func append(_ header: ProposalHeader) -> Bool {
        guard ofOthers.count < Self.ofOthersMax else { return false }
        ofOthers.append(header)
        return true
    }

    mutating func takeOfOthers() -> [ProposalHeader] {
        defer { ofOthers = [] }
        return ofOthers
    }

    /// Removes the matching transfers and returns their request IDs, in order of arrival.
    mutating func removeAll(where matches: (Own) -> Bool) -> [RequestID] {
        let removed = own.filter(matches)
        own.removeAll(where: matches)
        return removed.map(\.id)
    }
}
