public import Coordination
public import Raft

/// The sender of a message: a member, its disk and its process. The transport knows it from the handshake.
public struct Sender: Hashable, Sendable {
    public var member: MemberID
    public var incarnation: MemberIncarnation

    public init(member: MemberID, incarnation: MemberIncarnation) {
        self.member = member
        self.incarnation = incarnation
    }
}
