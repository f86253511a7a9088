/// Why clients are better served by another member than by this running one.
public enum Impairment: Hashable, Sendable {
    case noLeader
    /// The leader's messages arrive, but this member's messages do not reach the leader.
    case unheardByLeader
    case diskFull
    /// It has not applied what the leader had committed an election timeout ago.
    case behind
    /// Another voter is several times faster.
    case slowDisk(Duration)
    case slowNetwork(roundTrip: Duration)

    /// Whether calls succeed nevertheless.
    public var isOnlySlow: Bool {
        switch self {
        case .slowDisk, .slowNetwork: true
        case .noLeader, .unheardByLeader, .diskFull, .behind: false
        }
    }
}
