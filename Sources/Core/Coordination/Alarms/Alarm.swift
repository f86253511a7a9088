/// A problem of a member that the whole cluster knows until it is cleared.
public struct Alarm: Hashable, Comparable, Sendable {
    public enum Kind: UInt8, Hashable, Sendable {
        /// The store has reached its quota: commands that would make it larger are rejected.
        case noSpace = 1
        /// The member's state differs from that of the majority: it stops serving clients, and the others continue. For ``Alarm/everyone``:
        /// there is no majority, and all client requests are rejected.
        case corrupt = 2
    }

    public var member: UInt64
    public var kind: Kind

    /// Stands for all members. No member has this ID.
    public static let everyone: UInt64 = 0

    public init(member: UInt64, kind: Kind) {
        self.member = member
        self.kind = kind
    }

    public static func < (a: Self, b: Self) -> Bool { (a.member, a.kind.rawValue) < (b.member, b.kind.rawValue) }
}
