public import Raft

/// A transfer of leadership, with its reason.
public struct LeaderMove: Hashable, Sendable {
    /// The raw values are sent to peers.
    public enum Reason: UInt8, CaseIterable, Sendable {
        case requested = 1
        case stopping = 2
        case diskFull = 3
        case corrupt = 4
        case slowDisk = 5
        case slowNetwork = 6
        /// The new leader reaches more voters.
        case missingLinks = 7
        case priority = 8
    }

    public var from: MemberID
    public var to: MemberID
    /// The term of the old leader.
    public var term: Term
    public var reason: Reason

    public init(from: MemberID, to: MemberID, term: Term, reason: Reason) {
        (self.from, self.to, self.term, self.reason) = (from, to, term, reason)
    }
}
