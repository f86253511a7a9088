internal import Bytes
internal import GRPC
internal import HPACK
internal import HTTP2
internal import LinuxSystem
internal import TLS

/// The member's side of a connection that a connection thread serves. It never waits for that thread.
///
/// It keeps its own record of the open calls, and counts a response as unsent until the thread reports otherwise. So its figures are never too low
/// by more than the thread's reporting threshold, and every limit of a ``DirectTransport`` holds here too.
final class ThreadedTransport: CallTransport {
    private struct OpenCall {
        var head: InboundBatch.Head
        var isPlain = false
        var isCancelled = false
        /// Bytes that were sent on the call, and may still be in its queue.
        var unconfirmed = 0
        /// The part of them for which a confirmation was requested.
        var confirming = 0
        /// The session waits for `ServerEvent.writable`.
        var awaitsWritable = false
    }

    let peer: SocketAddress
    let certificate: PeerCertificate?
    let isSecure: Bool
    private let key: InboundBatch.Key
    private let thread: ConnectionThread
    private let limits: GRPC.Limits
    /// Seeded, because the client chooses the numbers of its streams.
    private var calls = IntegerMap<OpenCall>(seed: SystemRandom.seed())

    private var inbox = Queue<(batch: InboundBatch, events: Range<Int>)>()
    /// Holds the bytes of the last event.
    private var current: (batch: InboundBatch, events: Range<Int>)?
    /// The cost of the events in the inbox, and of those that were handled and not credited yet.
    private var waitingCost = 0
    private var handledCost = 0
    /// How many events ``poll(_:now:)`` may still take from the inbox. ``ConnectionThreads`` shares the turn among the connections with it.
    var allowance = 0

    private var load = ConnectionLoad()
    private var hasNewLoad = false
    private var stalled = StalledCalls()
    private var responseBytes = 0
    /// The largest of the responses that the thread has not reported yet.
    private var largestInTransit = 0
    private var allowed = CallMemory()
    /// Set when the thread has reported the end of the connection.
    private var misuse: Misuse?
    /// After the end: the calls that are still to be cancelled, the first one last.
    private var cancelling: [UInt64] = []

    init(
        _ key: InboundBatch.Key, peer: SocketAddress, certificate: PeerCertificate?, isSecure: Bool,
        _ thread: ConnectionThread,
        _ limits: GRPC.Limits
    ) {
        self.key = key
        self.peer = peer
        self.certificate = certificate
        self.isSecure = isSecure
        self.thread = thread
        self.limits = limits
    }

    // MARK: Requests

    var hasEvents: Bool { !inbox.isEmpty || current?.events.isEmpty == false }

    func append(_ run: InboundBatch.Run, of batch: InboundBatch) {
        inbox.append((batch, run.events))
        waitingCost += run.cost
    }

    func poll(_ input: inout UnsafeRawBufferPointer, now: UInt64) -> ServerEvent? {
        while let number = cancelling.popLast() {
            if let event = cancel(CallID(number: UInt32(number))) { return event }
        }
        while allowance > 0 {
            if current?.events.isEmpty != false { current = inbox.popFirst() }
            guard let index = current?.events.popFirst(), let batch = current?.batch else { break }
            allowance -= 1
            if let event = take(batch.events[index], of: batch, now: now) { return event }
        }
        if current?.events.isEmpty == true { current = nil }
        return nil
    }

    /// Returns nil for events that only change the records, and for those of calls that the member has ended meanwhile.
    private func take(_ event: InboundBatch.Event, of batch: InboundBatch, now: UInt64) -> ServerEvent? {
        credit(event.cost)
        switch event {
        case .request(let head, let bytes):
            begin(head, now: now)
            return .request(head.call, method: head.method, batch.bytes(bytes))
        case .call(let head):
            begin(head, now: now)
            return .call(head.call, method: head.method)
        case .plainRequest(let head, let endStream):
            begin(head, isPlain: true, now: now)
            return .plainRequest(head.call, endStream: endStream)
        case .message(let call, let bytes): return self[call] == nil ? nil : .message(call, batch.bytes(bytes))
        case .halfClosed(let call): return self[call] == nil ? nil : .halfClosed(call)
        case .content(let call, let bytes, let isLast):
            return self[call] == nil ? nil : .content(call, batch.bytes(bytes), isLast: isLast)
        case .cancelled(let call): return cancel(call)
        case .confirmed(let call): return confirmed(call)
        case .load(let reported):
            (load, hasNewLoad) = (reported, true)
            largestInTransit = min(largestInTransit, inTransit)
        case .stalled(let calls): stalled = calls
        case .closed(let reported): misuse = reported
        }
        return nil
    }

    private func credit(_ cost: Int) {
        waitingCost -= cost
        handledCost += cost
        guard handledCost >= ThreadedConnection.creditBytes / 2 else { return }
        send(.credit(handledCost))
        handledCost = 0
    }

    private func begin(_ head: InboundBatch.Head, isPlain: Bool = false, now: UInt64) {
        var open = OpenCall(head: head, isPlain: isPlain)
        // The thread may have read the clock after this turn began.
        open.head.begunAt = min(head.begunAt, now)
        calls.set(open, for: UInt64(head.call.number))
    }

    private func cancel(_ call: CallID) -> ServerEvent? {
        guard self[call]?.isCancelled == false else { return nil }
        self[call]?.isCancelled = true
        return .cancelled(call)
    }

    private subscript(call: CallID) -> OpenCall? {
        get { calls[UInt64(call.number)] }
        set {
            if let newValue {
                calls.set(newValue, for: UInt64(call.number))
            } else {
                _ = calls.remove(UInt64(call.number))
            }
        }
    }

    func progress(of call: CallID) -> (method: Int, begunAt: UInt64)? {
        guard let open = self[call], !open.isPlain else { return nil }
        return (open.head.method, open.head.begunAt)
    }

    func deadline(of call: CallID) -> UInt64? { self[call]?.head.deadline }
    func fields(of call: CallID) -> HeaderList? { self[call]?.head.fields }
    func pause(_ call: CallID) { send(.pause(call)) }
    func resume(_ call: CallID) { send(.resume(call)) }

    // MARK: Responses

    private func send(_ command: OutboundBatch.Command) {
        guard misuse == nil else { return }
        let bytes = command.bytes
        responseBytes += bytes
        largestInTransit = max(largestInTransit, bytes)
        thread.batch.commands.append((key, command))
    }

    /// Sends the last command of a call, unless the call has ended.
    private func end(_ call: CallID, with command: @autoclosure () -> OutboundBatch.Command) {
        if calls.remove(UInt64(call.number)) != nil { send(command()) }
    }

    func respond(_ call: CallID, _ message: [UInt8], trailing: Metadata?) {
        guard trailing == nil, message.count <= OutboundBatch.copiedBytesMax else {
            return end(call, with: .respond(call, message, trailing: trailing))
        }
        end(call, with: .respondShort(call, thread.keep(message)))
    }

    func sendInitialMetadata(_ call: CallID) { send(.sendInitialMetadata(call)) }

    func sendMessage(_ call: CallID, _ message: [UInt8]) -> SendOutcome {
        guard message.count <= limits.sentMessageBytesMax else { return .rejected }
        return stream(call, .sendMessage(call, message))
    }

    func sendMessages(_ call: CallID, _ batch: MessageBatch) -> SendOutcome { stream(call, .sendMessages(call, batch)) }

    func sendContent(_ call: CallID, _ bytes: [UInt8], isLast: Bool) -> SendOutcome {
        stream(call, .sendContent(call, bytes, isLast: isLast), isLast: isLast)
    }

    private func stream(_ call: CallID, _ command: OutboundBatch.Command, isLast: Bool = false) -> SendOutcome {
        guard var open = self[call], !open.isCancelled else { return .gone }
        guard open.isPlain || command.bytes == 0 || hasRoom(for: call, messageBytes: command.bytes) else {
            return .rejected
        }
        send(command)
        guard !isLast else {
            self[call] = nil
            return .accepted
        }
        open.unconfirmed += command.bytes
        let isCongested = open.unconfirmed > limits.transport.streamQueueBytesMax
        if isCongested { open.awaitsWritable = true }
        requestConfirmation(&open)
        self[call] = open
        return isCongested ? .congested : .accepted
    }

    /// Asks at half of the limit already, so that a stream whose client keeps up is never congested.
    private func requestConfirmation(_ open: inout OpenCall) {
        let isDue = open.awaitsWritable || open.unconfirmed > limits.transport.streamQueueBytesMax / 2
        guard isDue, open.confirming == 0, open.unconfirmed > 0 else { return }
        open.confirming = open.unconfirmed
        send(.confirm(open.head.call))
    }

    private func confirmed(_ call: CallID) -> ServerEvent? {
        guard var open = self[call], !open.isCancelled else { return nil }
        open.unconfirmed -= open.confirming
        open.confirming = 0
        let isWritable = open.awaitsWritable && open.unconfirmed == 0
        if isWritable { open.awaitsWritable = false }
        requestConfirmation(&open)
        self[call] = open
        return isWritable ? .writable(call) : nil
    }

    func finish(_ call: CallID, _ status: Status, trailing: Metadata) {
        end(call, with: .finish(call, status, trailing: trailing))
    }

    func sendPlainHead(_ call: CallID, _ fields: HeaderList, endStream: Bool) {
        guard self[call]?.isCancelled == false else { return }
        if endStream { self[call] = nil }
        send(.sendPlainHead(call, fields, endStream: endStream))
    }

    func reset(_ call: CallID, _ code: ErrorCode) { end(call, with: .reset(call, code)) }

    func cutShort(_ call: CallID, _ status: Status, trailing: Metadata) {
        self[call] = nil
        send(.cutShort(call, status, trailing: trailing))
    }

    // MARK: Backpressure and memory

    private var inTransit: Int { responseBytes - load.received }

    var queuedBytes: Int { load.queued + inTransit }
    var unsentBytes: Int { load.unsent + inTransit }
    var bytesInOtherThread: Int { load.inSocket }
    var held: CallMemory { CallMemory(calls: load.held.calls, arriving: load.held.arriving + waitingCost) }

    /// Small changes are not sent: the limit changes with every call.
    func allow(_ memory: CallMemory) {
        func differs(_ new: Int, _ old: Int) -> Bool { abs(new - old) > abs(old) / 16 }
        guard differs(memory.calls, allowed.calls) || differs(memory.arriving, allowed.arriving) else { return }
        allowed = memory
        send(.allow(memory))
    }

    func queuedBytes(of call: CallID) -> Int { min(self[call]?.unconfirmed ?? 0, queuedBytes) }
    func queuedBytesBesideLargest() -> Int { load.queuedBesideLargest + inTransit - largestInTransit }

    func hasRoom(for call: CallID, messageBytes: Int) -> Bool {
        guard let open = self[call] else { return true }
        let (most, others) = (limits.transport.sendQueueBytesMax, queuedBytesBesideLargest())
        if open.unconfirmed <= most, others <= most { return true }
        // A direct transport accepts what it can write at once, so that stalled streams do not stop the others. Here
        // only the thread knows the flow-control windows. So accept one frame of a stream that has kept up, until twice
        // the limit is queued.
        return messageBytes <= Self.frameBytes && open.unconfirmed <= limits.transport.streamQueueBytesMax
            && others <= 2 * most
    }

    private static let frameBytes = 16 << 10

    func awaitsWritable(_ call: CallID) -> Bool {
        guard var open = self[call], open.unconfirmed > 0 else { return false }
        open.awaitsWritable = true
        requestConfirmation(&open)
        self[call] = open
        return true
    }

    /// As of the thread's last report, at most a second ago.
    func stalledCalls() -> StalledCalls { stalled }

    // MARK: The connection

    var needsFlush: Bool { hasNewLoad || misuse != nil }

    func writeOutput(now: UInt64) -> Int? {
        hasNewLoad = false
        return 0
    }

    var hasMoreOutput: Bool { false }
    func endTurn() -> Bool { misuse != nil }
    /// Does nothing, because the connection thread checks the deadlines.
    func checkDeadlines(now: UInt64) {}
    func shutDown() { send(.shutDown) }

    func disconnect() { send(.disconnect) }

    func end(now: UInt64) -> Misuse? {
        cancelling = calls.keys { _, _ in true }.reversed()
        // If the member ends the connection, the thread has not reported its end, and requests may still wait.
        (inbox, current) = (Queue(), nil)
        thread.ended(key)
        return misuse ?? Misuse()
    }
}
