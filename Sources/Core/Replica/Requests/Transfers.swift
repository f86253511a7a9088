internal import Determinism
internal import Raft

/// The leadership transfers that clients of this member requested and that are not complete.
struct Transfers: Sendable {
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

    var count: Int { own.count }

    mutating func append(_ transfer: Own) { own.append(transfer) }

    /// Removes the matching transfers and returns their request IDs, in order of arrival.
    mutating func removeAll(where matches: (Own) -> Bool) -> [RequestID] {
        let removed = own.filter(matches)
        own.removeAll(where: matches)
        return removed.map(\.id)
    }
}
