/// Remembers how the last streams were closed, to distinguish frames that were already on their way from protocol errors (RFC 9113 §5.1).
struct ClosedStreams {
    enum Manner: UInt8 {
        /// Both sides ended the stream. Further frames are an error.
        case ended
        /// This side reset the stream. The peer may not know that yet.
        case resetByUs
        /// The peer reset the stream.
        case resetByPeer
    }

    private static let capacity = 256
    private var numbers = [UInt32](repeating: 0, count: capacity)
    private var manners = [Manner](repeating: .ended, count: capacity)
    private var next = 0
    /// Whether more streams were closed than are remembered.
    private(set) var hasForgotten = false

    mutating func remember(_ number: UInt32, _ manner: Manner) {
        numbers[next] = number
        manners[next] = manner
        next = (next &+ 1) & (Self.capacity &- 1)
        if next == 0 { hasForgotten = true }
    }

    func manner(of number: UInt32) -> Manner? {
        numbers.lastIndex(of: number).map { manners[$0] }
    }
}
