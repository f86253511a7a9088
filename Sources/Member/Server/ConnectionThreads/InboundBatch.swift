internal import GRPC
internal import HPACK
internal import LinuxSystem
internal import Reactor
internal import Synchronization
internal import TLS

/// The events that one turn of a connection thread sends to the member's loop. The bytes of all messages share one
/// allocation.
///
/// Unchecked, because the thread changes a batch only before it sends it, and the member's loop only reads it.
final class InboundBatch: @unchecked Sendable {
    /// Identifies a connection among those of its thread. Never used again.
    typealias Key = UInt64

    /// The start of a call.
    struct Head {
        var call: CallID
        var method: Int
        var begunAt: UInt64
        var deadline: UInt64?
        /// The header fields; nil if the member reads none of them.
        var fields: HeaderList?
    }

    /// An event of one connection. Ranges are positions in the batch's bytes.
    enum Event {
        case request(Head, Range<Int>)
        case call(Head)
        case message(CallID, Range<Int>)
        case halfClosed(CallID)
        case plainRequest(Head, endStream: Bool)
        case content(CallID, Range<Int>, isLast: Bool)
        case cancelled(CallID)
        /// The response to ``OutboundBatch/Command/confirm(_:)``: the call's send queue is empty.
        case confirmed(CallID)
        case load(ConnectionLoad)
        case stalled(StalledCalls)
        case closed(Misuse)

        /// What the event counts against ``ThreadedConnection/creditBytes``. Responses to the member count nothing.
        var cost: Int {
            switch self {
            case .request(_, let bytes), .message(_, let bytes), .content(_, let bytes, _): Self.fixedCost + bytes.count
            case .call, .halfClosed, .plainRequest, .cancelled: Self.fixedCost
            case .confirmed, .load, .stalled, .closed: 0
            }
        }

        private static var fixedCost: Int { 256 }
    }

    /// What has become of a connection that the member gave to the thread. Comes before its events.
    enum Arrival {
        case http2(Key, SocketAddress, PeerCertificate?, isSecure: Bool)
        /// The member's loop serves HTTP/1.1 itself. The bytes were read already.
        case http1(DetachedConnection, [UInt8])
        case unserved(SniffingSession.Unserved)
        /// The thread has ended, with all its connections.
        case failure(SystemError)
    }

    /// Consecutive events of one connection.
    struct Run {
        var key: Key
        var events: Range<Int>
        var cost: Int
    }

    var arrivals: [Arrival] = []
    private(set) var events: [Event] = []
    private(set) var runs: [Run] = []
    private var storage = UnsafeMutableRawBufferPointer(start: nil, count: 0)
    private var used = 0
    private var total: Total?

    /// The memory of the batches that a thread has sent, and that the member's loop has not freed.
    final class Total: Sendable {
        let bytes = Atomic(0)
    }

    deinit {
        total?.bytes.subtract(memoryBytes, ordering: .relaxed)
        storage.deallocate()
    }

    /// Includes the calls that the batch's events may have begun, which the member's loop has not counted yet.
    var memoryBytes: Int { storage.count + events.count * GRPC.Limits.callBytes }

    /// Counts the batch until it is freed. Call this when it is complete.
    func count(in total: Total) {
        total.bytes.add(memoryBytes, ordering: .relaxed)
        self.total = total
    }

    var isEmpty: Bool { events.isEmpty && arrivals.isEmpty }

    func append(_ event: Event, for key: Key) {
        if runs.last?.key != key { runs.append(Run(key: key, events: events.count..<events.count, cost: 0)) }
        let last = runs.count - 1
        runs[last].cost += event.cost
        events.append(event)
        runs[last].events = runs[last].events.lowerBound..<events.count
    }

    /// Copies a message into the batch.
    func keep(_ message: UnsafeRawBufferPointer) -> Range<Int> {
        let place = used..<used + message.count
        if place.upperBound > storage.count {
            let larger = UnsafeMutableRawBufferPointer.allocate(
                byteCount: max(place.upperBound, 2 * storage.count, 512), alignment: 1)
            larger.copyMemory(from: bytes(0..<used))
            storage.deallocate()
            storage = larger
        }
        UnsafeMutableRawBufferPointer(rebasing: storage[place]).copyMemory(from: message)
        used = place.upperBound
        return place
    }

    /// Valid as long as the batch exists.
    func bytes(_ place: Range<Int>) -> UnsafeRawBufferPointer { UnsafeRawBufferPointer(rebasing: storage[place]) }
}

/// The memory that a connection takes on its thread, in bytes.
struct ConnectionLoad: Equatable {
    /// All bytes of responses that the thread has received from the member so far.
    var received = 0
    var queued = 0
    var queuedBesideLargest = 0
    var unsent = 0
    var inSocket = 0
    var held = CallMemory()

    /// Whether the member must learn of this change now. Smaller changes are reported once a second: a report wakes the member's loop.
    func differsMuch(from reported: ConnectionLoad) -> Bool {
        received - reported.received >= 4 << 10 || abs(unsent - reported.unsent) >= 4 << 10
            || abs(held.calls - reported.held.calls) + abs(held.arriving - reported.held.arriving) >= 64 << 10
            || abs(inSocket - reported.inSocket) >= 16 << 10
    }
}
