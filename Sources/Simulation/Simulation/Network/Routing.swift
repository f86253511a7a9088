public import Determinism
public import Replica

/// What happens to a message that was sent.
public enum Routing: Hashable, Sendable {
    /// The message arrives, and perhaps a duplicate too, if ``SimulatedNetwork/delivers(_:_:from:to:at:)`` still allows it then.
    case arrives(Arrival, again: Arrival?)
    case lost(Loss)
    /// The connection breaks. The sender has to be notified, and all messages in flight on the link are lost.
    case breaks

    public enum Loss: UInt8, CaseIterable, Hashable, Sendable {
        /// A fault cuts the link for this message.
        case cut
        case dropped
        /// The queue of the link was full.
        case queueFull
    }
}

/// A message in flight.
public struct Arrival: Hashable, Sendable {
    public var due: Instant
    /// The connection that carries the message, which is lost if the connection ends. Nil for duplicates and replays, which use no connection.
    public var connection: UInt32?
    /// The message has a wrong checksum, so the receiver closes the connection.
    public var isCorrupted: Bool
}

/// An old message that the network sends again.
public struct Replay: Sendable {
    public var message: PeerMessage
    public var from: NetworkNode
    public var to: NetworkNode
    /// When it was first sent.
    public var sent: Instant
    public var arrival: Arrival
}

/// The result of an attempt to connect.
public enum Handshake: Hashable, Sendable {
    case established
    /// The other machine refuses the connection.
    case rejected
    /// There is no response.
    case timedOut
}
