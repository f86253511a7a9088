/// The limits of the peer transport.
public struct TransportLimits: Sendable {
    /// Maximum payload that a frame may declare, in bytes, including frames that are sent in parts. Appends and snapshot chunks stay near 1 MiB,
    /// except for longer entries. A longer declaration is treated as corruption, even if its checksum is correct.
    public static let payloadBytesMax = 64 << 20
    /// Maximum payload of the first frame in each direction, in bytes. Its sender is not identified yet.
    public static let greetingBytesMax = 64 << 10
    /// Maximum size of the cluster information, in bytes: the members and their addresses.
    public static let clusterInfoBytesMax = 8 << 20
    /// The capacity that a decoder keeps for the next incomplete frame, in bytes.
    static let partialBytesKept = 2 << 20
    /// Longer payloads, which come from single long entries, are sent in parts, so that heartbeats need not wait for them.
    static let wholeBytesMax = 2 << 20
    /// Payload bytes per part.
    static let partBytes = 64 << 10
    /// Maximum bytes of parts that the peer has not confirmed. The kernels' buffers would hold much more, and overtaking frames would wait behind it.
    static let partsUnderWayMax = 2 << 20
    /// A peer confirms received parts at the latest after this many bytes.
    static let partsUnreportedMax = 256 << 10

    /// Maximum bytes that wait for one peer. Above it, frames to the peer are dropped and counted, and Raft sends them again.
    /// Frames that may overtake others are dropped only if the connection itself has this many bytes pending.
    public var queueBytesMax = 64 << 20
    /// The maximum bytes that wait for all peers together. Each peer gets an equal part.
    public var allQueuesBytesMax = Int.max
    /// Maximum number of connections in the handshake. Further ones are rejected as busy.
    public var greetingsMax = 64
    /// Connections to the peer port get only descriptors below this number.
    public var descriptorsMax = Int.max
    public var connectWithin: Duration = .seconds(2)
    /// The time limit from the connection to the end of the handshake.
    public var greetWithin: Duration = .seconds(2)
    public var backoffFirst: Duration = .milliseconds(10)
    public var backoffLast: Duration = .seconds(1)
    /// After a link has lasted this long, the backoff restarts with the shortest delay.
    public var stableAfter: Duration = .seconds(1)
    /// For this long after a link closed, a refused connection still indicates that the peer's process has ended.
    public var refusedMeansDownWithin: Duration = .milliseconds(200)
    /// The kernel closes a connection if the peer acknowledges nothing for this long, and the member then dials again.
    /// Without this limit a member that was partitioned for some seconds would stay unreachable for as long again,
    /// because the kernel doubles the delay before each retransmission. The value is the same as in etcd.
    public var unacknowledgedFor: Duration = .seconds(5)
    /// The kernel probes a connection after this time without traffic.
    public var probeAfterIdle: Duration = .seconds(5)

    public init() {}
}
