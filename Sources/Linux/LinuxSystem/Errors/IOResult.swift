/// The result of a non-blocking read or write.
public enum IOResult: Hashable, Sendable {
    /// The number of bytes transferred; 0 from a read means end of stream.
    case done(Int)
    /// The call would have blocked.
    case wouldBlock
}
