internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HTTP2
internal import MVCC

/// The output of one client's watch stream: what has been sent and not read yet.
final class WatchStream {
    let id: WatchStreamID
    let call: Call
    private unowned let writer: WatchResponseWriter
    /// The client's metadata requests an error while there is no leader.
    let requiresLeader: Bool
    /// The caller, if a watcher has been created while authentication is enabled.
    var caller: Caller?
    var user: UserName? { caller?.user }
    /// The watcher that gets only the changes of one worker of a partition group.
    var follower: (watchID: Int64, member: PartitionFollower)?
    /// The client has not read what was sent. Nothing more is sent before it has.
    private var isCongested = false
    /// The client sends no more requests.
    var isHalfClosed = false
    private(set) var hasEnded = false
    /// The member has no memory for the events of the next revision.
    var lacksMemory = false
    /// Responses of this turn. Those to many watchers are sent in one frame.
    private var gathered = MessageBatch()
    private var lastBatchBytes = 0
    /// Responses for which the connection had no room. They are sent before all others.
    private var unsent: [MessageBatch] = []
    /// At this size responses are passed on before the turn has ended. One more response usually still fits into the frame.
    private static let gatheredBytesMax = 8 << 10
    /// Bytes of responses to requests that arrived while the client did not read.
    private var unreadBytes = 0
    /// The memory of this stream's watchers, and that of `unsent`.
    let watcherMemory: Reservation
    private var unsentMemory: Reservation?

    /// The member stops reading requests of a client that does not read responses.
    /// Requests that are already on their way cause fewer bytes than this. The stream of a client that exceeds its flow-control window is ended.
    private static let unreadBytesMax = 4 << 20

    var exceedsUnreadLimit: Bool { unreadBytes > Self.unreadBytesMax }

    /// Whether to send nothing more until the client has read what was sent.
    var isFull: Bool {
        // Ask the connection only if this stream has gathered nothing since it last asked.
        if !isCongested, gathered.count == 0 { isCongested = call.holdsBack() }
        return isCongested
    }

    var hasUnsent: Bool { !unsent.isEmpty }

    init(_ id: WatchStreamID, _ call: Call, writer: WatchResponseWriter) {
        self.writer = writer
        self.id = id
        self.call = call
        requiresLeader = call.requiresLeader
        watcherMemory = Reservation(for: .calls, in: call.account)
    }

    /// Sends the response to a request.
    func respond(_ bytes: [UInt8]) {
        send { $0 += bytes }
        guard isFull else { return }
        if unreadBytes == 0 { call.pauseRequests() }
        unreadBytes += bytes.count
    }

    /// Makes the stream count as full until the member has memory again.
    func waitForMemory() {
        isCongested = true
        call.waitForMemory()
    }

    /// Sends the response that `encode` appends, at the latest when the turn ends.
    func send(_ encode: (inout [UInt8]) -> Void) {
        if gathered.count == 0 { writer.gathers(self) }
        gathered.append { [source = call.cursorSource] bytes in
            let start = bytes.count
            encode(&bytes)
            source?.addCursor(to: &bytes, at: start)
        }
        if gathered.bytes.count >= Self.gatheredBytesMax { handOver() }
    }

    /// Sends a response whose parts are already encoded.
    @inline(__always)
    func send(header: [UInt8], watchID: Int64, fragment: Bool, events: [UInt8]) {
        let header = call.cursorSource == nil ? header : writer.addingCursor(to: header)
        if gathered.count == 0 {
            writer.gathers(self)
            gathered.reserve(bytes: min(lastBatchBytes, 2 * Self.gatheredBytesMax))
        }
        gathered.append(events, afterAtMost: header.count + WatchResponse.ownBytesMax) {
            WatchResponse.encodeFront(header: header, watchID: watchID, fragment: fragment, to: &$0)
        }
        if gathered.bytes.count >= Self.gatheredBytesMax { handOver() }
    }

    /// Passes the collected responses to the connection.
    func handOver() {
        guard gathered.count > 0 else { return }
        var batch = MessageBatch()
        swap(&batch, &gathered)
        lastBatchBytes = batch.bytes.count
        send(batch)
    }

    /// The call has ended: nothing more can be sent.
    func end() {
        gathered = MessageBatch()
        (unsent, unsentMemory) = ([], nil)
        hasEnded = true
    }

    /// Keeps responses for which there is no room until there is: their events count as delivered.
    private func send(_ batch: MessageBatch) {
        if unsent.isEmpty {
            switch call.send(batch) {
            case .accepted, .gone: return
            case .congested:
                isCongested = true
                return
            case .rejected: break
            }
        }
        isCongested = true
        unsent.append(batch)
        unsentMemory = unsentMemory ?? Reservation(for: .responses, in: call.account)
        unsentMemory?.bytes += batch.bytes.count
    }

    /// There is room again.
    func resume() {
        isCongested = false
        var waiting: [MessageBatch] = []
        swap(&waiting, &unsent)
        unsentMemory = nil
        if unreadBytes > 0 { call.resumeRequests() }
        unreadBytes = 0
        for batch in waiting { send(batch) }
    }
}
