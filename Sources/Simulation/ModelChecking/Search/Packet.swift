internal import Raft

/// A message with its sender and receiver.
struct Packet: Hashable, Sendable {
    var from: MemberID
    var to: MemberID
    var message: Message
}
