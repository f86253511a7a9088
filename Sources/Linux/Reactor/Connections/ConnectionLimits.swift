/// Limits for the pending output of one connection, in bytes, and for closing it.
public struct ConnectionLimits: Sendable {
    /// Above this the connection is congested: producers should stop writing.
    public var outputBytesHigh = 1 << 20
    /// At or below this the connection is no longer congested, and `writable` is called.
    public var outputBytesLow = 256 << 10
    /// Above this the connection is closed to save memory, because its peer does not read.
    public var outputBytesMax = 128 << 20
    /// How long `closeAfterFlush` waits for the peer to read the output and close its side.
    public var lingerFor: Duration = .seconds(2)
    /// How long `closeAfterLinger` keeps the connection open without reading it.
    public var restFor: Duration = .seconds(1)
    /// The most input that a lingering connection discards. Beyond that it closes immediately.
    /// Many clients send their whole request before they read, also one that is rejected as too large.
    public var lingerBytesMax = 16 << 20

    public init() {}
}
