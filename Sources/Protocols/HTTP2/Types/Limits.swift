/// All limits of one connection, with their units and what happens beyond them.
///
/// One hostile peer can make this side hold: `outputBytesMax` and as much again for acknowledgements, twice `sendQueueBytesMax` and
/// a message each, `headerBlockBytesMax` and one frame for a header block, the decoded header list, two header tables, and about 100 bytes
/// for each stream. With the defaults this is less than 20 MiB and two messages, plus the streams. Without `streamsMax` the owner has to
/// limit the memory of the streams, as ``GRPC`` does. Received data is not buffered here.
public struct Limits: Sendable {
    // MARK: Input

    /// The maximum number of streams that are open or not yet released. Beyond: REFUSED_STREAM.
    public var streamsMax = Int(UInt32.max)
    /// SETTINGS_MAX_FRAME_SIZE. Beyond: FRAME_SIZE_ERROR for the connection.
    public var frameBytesMax = 16_384
    /// The maximum size of an encoded header block. Beyond: the connection is closed with ENHANCE_YOUR_CALM.
    public var headerBlockBytesMax = 16_384
    /// The maximum number of CONTINUATION frames of a header block. Beyond: the connection is closed with ENHANCE_YOUR_CALM.
    public var continuationsMax = 8
    /// SETTINGS_MAX_HEADER_LIST_SIZE: the decoded names and values, plus 32 for each field. Beyond: ENHANCE_YOUR_CALM.
    public var headerListBytesMax = 16_384
    /// The maximum number of fields in a header list. Beyond: ENHANCE_YOUR_CALM.
    public var fieldsMax = 100
    /// The maximum size of the dynamic table in each direction.
    public var headerTableBytesMax = 4_096

    // MARK: Flow control

    /// SETTINGS_INITIAL_WINDOW_SIZE: the maximum number of body bytes of one stream that are in flight or not consumed.
    /// At least 64.
    public var streamWindowBytes = 65_535
    /// The same for all streams of the connection together. At least 65,535.
    public var connectionWindowBytes = 1 << 20

    // MARK: Output

    /// The limit for bytes that wait for the socket. Beyond it, data stays in its stream's queue, and ``Connection/wantsInput`` is false.
    public var outputBytesMax = 1 << 20
    /// The limit for bytes of one stream that wait for a window or the socket. Beyond it, sending returns `.congested`.
    public var streamQueueBytesMax = 1 << 20
    /// The limit for the largest queue, and for all other queues together. Beyond it, messages are rejected and new streams get
    /// REFUSED_STREAM. The largest queue is counted separately so that one long download does not block everything else.
    public var sendQueueBytesMax = 8 << 20
    /// The capacity that the output buffer keeps when it is empty.
    public var outputBytesKept = 65_536
    /// Whether messages beyond ``sendQueueBytesMax`` are rejected. False for an owner that has applied the limit before it sends.
    public var rejectsData = true

    // MARK: Abuse limits

    /// The length of the time window in which stream errors are counted, in nanoseconds.
    public var abuseWindowNanoseconds: UInt64 = 10_000_000_000
    /// How many streams the peer may reset soon after opening them and before it could see a response, at once and per second.
    /// Beyond: ``Connection/wantsInput`` is false for up to a second.
    public var resetsPerSecond = 1_000
    /// The reset of an older stream does not count: it is a client's timeout, not an attack.
    public var rapidResetNanoseconds: UInt64 = 100_000_000
    /// The maximum number of stream errors caused by the peer in one time window. Beyond: ENHANCE_YOUR_CALM.
    public var streamErrorsMax = 20
    /// The number of frames without useful content that the peer may send at once …
    public var controlFramesBurst = 4_000
    /// … and per second, in addition to those that useful traffic earns. Beyond: ENHANCE_YOUR_CALM.
    public var controlFramesPerSecond = 1_000

    // MARK: Timeouts, in nanoseconds; 0 disables them

    /// The time limit for the peer's preface and first SETTINGS, and for the acknowledgement of this side's SETTINGS.
    public var handshakeNanoseconds: UInt64 = 10_000_000_000
    /// The time limit for receiving a header block, or any frame except DATA, from the first octet to the last.
    public var headersNanoseconds: UInt64 = 5_000_000_000
    /// The time limit for receiving a DATA frame, from the first octet to the last.
    public var dataFrameNanoseconds: UInt64 = 30_000_000_000
    /// The connection is closed if output is pending and the socket accepts none of it for this long.
    public var writeStallNanoseconds: UInt64 = 30_000_000_000
    /// A stream is reset with CANCEL if it has data to send and the peer does not open its window for this long. 0 leaves that to the owner
    /// (``Connection/streamsStalled(for:)``).
    public var streamStallNanoseconds: UInt64 = 120_000_000_000
    /// The connection is shut down with GOAWAY if no stream is open for this long.
    public var idleNanoseconds: UInt64 = 3_600_000_000_000
    /// At this age the connection sends GOAWAY, and ends with its last stream.
    public var ageNanosecondsMax: UInt64 = 0
    /// If nothing arrives from the peer for this long (etcd: two hours), a ping is sent …
    public var keepAliveNanoseconds: UInt64 = 7_200_000_000_000
    /// … and if there is no reply for this long, the connection is closed.
    public var keepAliveTimeoutNanoseconds: UInt64 = 20_000_000_000
    /// The maximum time that a graceful shutdown waits for the round trip in which streams already on their way arrive.
    public var drainNanoseconds: UInt64 = 1_000_000_000

    public init() {}
}
