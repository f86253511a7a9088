internal import Raft
internal import Replica

/// A message between two members. A class, so that reading a part of it does not copy the message.
final class MessageInFlight {
    let message: PeerMessage
    let kind: MessageKind
    let sender: Sender
    let from: Int
    let to: Int
    /// The receiver's incarnation when the message was sent. A connection ends with it.
    let toIncarnation: UInt32
    let arrival: Arrival
    /// In nanoseconds.
    let sent: UInt64

    init(
        _ message: PeerMessage, _ kind: MessageKind, by sender: Sender, to: Int, toIncarnation: UInt32,
        _ arrival: Arrival,
        sent: UInt64
    ) {
        self.message = message
        self.kind = kind
        self.sender = sender
        from = Int(sender.member.rawValue) - 1
        self.to = to
        self.toIncarnation = toIncarnation
        self.arrival = arrival
        self.sent = sent
    }
}
