/// Counters for the traffic between this member and one peer.
public struct LinkCounters: Hashable, Sendable {
    public var framesSent: UInt64 = 0
    public var bytesSent: UInt64 = 0
    /// Frames that were dropped because too many bytes were waiting.
    public var framesDroppedFull: UInt64 = 0
    /// Frames that were dropped because there was no link.
    public var framesDroppedUnlinked: UInt64 = 0
    public var framesReceived: UInt64 = 0
    public var bytesReceived: UInt64 = 0
    /// Links that this member has established.
    public var links: UInt64 = 0
    /// Failed connection attempts and handshakes.
    public var failures: UInt64 = 0
    /// Number of rejected handshakes of processes that identified as this peer, by reason.
    public var rejections: [HandshakeError: UInt64] = [:]

    public init() {}
}
