internal import Bytes
public import HPACK

/// One HTTP/2 connection (RFC 9113), server or client, as a state machine over bytes without I/O or a clock.
///
///     socket ─ bytes ─► poll(&input, now:) ─ Event ─► owner
///     socket ◄─ withOutput / markWritten ◄─ sendHeaders, sendData, sendTrailers, reset … ─┘
///
/// The owner is the code that drives the connection. It calls ``poll(_:now:)`` with the bytes that were read until that returns nil, and
/// also after ``markWritten(_:now:)`` and ``checkDeadlines(now:)``, without input, because these can cause events as well. It writes the
/// bytes from ``withOutput(_:)`` once per turn of the event loop, stops reading while ``wantsInput`` is false, and closes the socket when
/// ``isFinished``.
///
/// An error of the peer ends in an ``Event/reset(_:_:)`` of one stream or in ``Event/closed(_:)``, and is also reported to the peer.
/// No input can trap.
public struct Connection: ~Copyable {
    public enum Role: Sendable { case server, client }

    public let role: Role
    public let limits: Limits
    /// For an owner that limits its responses itself: the memory of all send queues but the largest above which new
    /// streams are rejected, if that is more than ``Limits/sendQueueBytesMax``.
    public var queueMemoryAllowed = 0
    /// The header fields of the last `headers` or `trailers` event.
    public internal(set) var fields = HeaderList()

    /// Unused. A type with an existential is always passed by its address. Without it, each call of a method that does not mutate would first copy
    /// the whole connection, if that is a property of a class.
    private let addressOnly: (any Sendable)? = nil

    // MARK: Input

    /// The number of client preface octets received so far (server only).
    var prefaceSeen = 0
    var hasPeerSettings = false
    /// The start of an incomplete frame; never a DATA frame.
    var partial: [UInt8] = []
    /// The deadline for the rest of the frame in `partial`, or of the current DATA frame; 0 for none.
    var frameDeadline: UInt64 = 0
    var data: DataInProgress?
    var block: HeaderBlock?
    var decoder: HeaderDecoder

    // MARK: Output

    var output: [UInt8] = []
    /// The number of bytes of `output` that the socket has accepted.
    var written = 0
    /// When ``checkDeadlines(now:)`` first found pending output; 0 if it has not yet, or after the socket accepted some.
    var outputWaitsSince: UInt64 = 0
    var encoder: HeaderEncoder
    var peer = PeerSettings()

    // MARK: Streams

    var table = SlotTable()
    var streams: ContiguousArray<Stream> = []
    /// The queues of the streams that have data to send, in no particular order.
    var queues: ContiguousArray<SendQueue> = []
    /// The index of the largest queue. See ``queuedBytesBesideLargest()``.
    var largestQueue = 0
    var queries = 0
    var freeSlots: [Int] = []
    var closedStreams = ClosedStreams()
    /// The highest stream number so far.
    var lastStream: UInt32 = 0
    /// The FIFO queue of streams that have data to send and, as far as known, an open window.
    var line: [UInt32] = []
    var lineHead = 0
    /// The number of bytes in all queues.
    public internal(set) var queuedBytes = 0
    /// An upper bound of ``Stream/sendBalance`` over all streams.
    var sendBalanceMax = 0
    /// Counts how often the socket accepted output. Anything written at an earlier count may have reached the peer.
    var outputRound: UInt32 = 1
    /// The number of frames that the peer may have sent before it learned that this side closed their streams.
    var lateFrames = 0
    var sendWindow = 65_535
    /// Whether credit has arrived that is used at the end of the input.
    var isPumpDue = false
    var receiveWindow = 65_535
    var uncredited = 0

    // MARK: Time and abuse limits

    var now: UInt64
    let startedAt: UInt64
    var lastContactAt: UInt64
    /// When ``checkDeadlines(now:)`` first found no open stream; 0 if it has not yet.
    var idleSince: UInt64
    /// When this side sent its SETTINGS; 0 once they are acknowledged.
    var settingsSentAt: UInt64
    /// When the keepalive ping was sent; 0 while none is outstanding.
    var pingSentAt: UInt64 = 0
    var budget: ControlBudget
    var resets: ResetAccount

    // MARK: Shutdown

    var closing: Closing = .open
    var peerWentAway = false
    var events: [Event] = []
    var eventsHead = 0

    /// Starts a connection. SETTINGS, and for a client the preface, are in the output immediately.
    ///
    /// - Parameter now: monotonic nanoseconds, as in all other methods.
    public init(role: Role, limits: Limits = Limits(), now: UInt64) {
        self.role = role
        self.limits = limits
        self.now = now
        startedAt = now
        lastContactAt = now
        idleSince = max(now, 1)
        settingsSentAt = max(now, 1)
        decoder = HeaderDecoder(
            tableBytesMax: limits.headerTableBytesMax, listBytesMax: limits.headerListBytesMax,
            fieldsMax: limits.fieldsMax)
        encoder = HeaderEncoder(tableBytesMax: min(limits.headerTableBytesMax, 4_096))
        budget = ControlBudget(burst: limits.controlFramesBurst, perSecond: limits.controlFramesPerSecond, now: now)
        resets = ResetAccount(now: now)
        greet()
    }

    /// Whether the socket should be read. False while too much output is pending, because more input would add to it, and while the
    /// peer resets too many streams. That pause ends in ``checkDeadlines(now:)``.
    public var wantsInput: Bool {
        pendingOutputBytes < limits.outputBytesMax && !isOver && !resets.isOverdrawn(now: now)
    }

    /// Whether the connection has ended and all output is written.
    public var isFinished: Bool { isOver && pendingOutputBytes == 0 }

    /// The number of streams that are open or not yet released.
    public var streamCount: Int { table.count }

    /// Whether the connection has ended. Pending output should still be written.
    public var isOver: Bool {
        if case .over = closing { return true }
        return false
    }

    /// How much of the limits for resets and for frames without useful content the peer has used up lately, in percent.
    /// A peer that disconnects just below a limit has cost nearly as much as one that exceeds it.
    public func tolerancePercentUsed(now: UInt64) -> Int {
        max(resets.percentUsed(now: now, limits), budget.percentUsed(now: now))
    }

    enum Closing {
        case open
        /// GOAWAY with the highest stream number was sent, followed by a ping whose reply shows that it has arrived.
        case announced(at: UInt64)
        /// GOAWAY with this last stream was sent.
        case draining(last: UInt32)
        case over
    }

    struct DataInProgress {
        /// The stream's number; 0 if the payload is to be discarded.
        var stream: UInt32
        /// The number of payload octets still to come, including padding.
        var remaining: Int
        var padding: Int
        var awaitsPadLength: Bool
        var endStream: Bool
    }

    struct HeaderBlock {
        var stream: UInt32
        var endStream: Bool
        var dependsOnItself: Bool
        var bytes: [UInt8]
        var continuations: Int
        var deadline: UInt64
    }
}
