internal import Determinism
internal import GRPC
internal import HPACK
internal import HTTP2
internal import Reactor
internal import Services
internal import Synchronization

/// A gRPC connection on its connection thread. It forwards calls to the member's loop, and carries out the commands of its ``ThreadedTransport``.
final class ThreadedConnection: ConnectionHandler {
    /// The connection is not read while the member has not handled events of this cost: about a thousand small requests.
    static let creditBytes = 256 << 10
    /// A read of up to this size is handled even while the member is behind, so that light clients hardly wait.
    private static let lightReadBytes = 1 << 10

    let key: InboundBatch.Key
    private let transport: DirectTransport
    private unowned let worker: ConnectionWorker
    private var isDirty = false
    private var hasEnded = false
    private var isThrottled = false
    /// What was read last before the connection was throttled. As calls it would take many times its size.
    private var unparsed: [UInt8] = []
    /// The cost of the events that the member has not credited yet.
    private var forwarded = 0
    private var responseBytes = 0
    private var bytesInSocket = 0
    private var reported = ConnectionLoad()
    private var hasReportedStalls = false
    /// The calls for which the member waits for ``InboundBatch/Event/confirmed(_:)``.
    private var confirming: Set<CallID> = []

    init(_ key: InboundBatch.Key, _ transport: DirectTransport, on worker: ConnectionWorker) {
        self.key = key
        self.transport = transport
        self.worker = worker
    }

    private var now: UInt64 { worker.loop.now.nanoseconds }

    // MARK: From the socket

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Reactor.Connection) {
        worker.channel.bytesReceived.wrappingAdd(UInt64(bytes.count), ordering: .relaxed)
        let waits = isThrottled || worker.throttles
        if waits, !unparsed.isEmpty || bytes.count > Self.lightReadBytes { unparsed += bytes } else { poll(bytes) }
        if waits, !isThrottled {
            isThrottled = true
            worker.throttle(self, hasInput: !unparsed.isEmpty)
        }
        markDirty()
    }

    func endThrottling() {
        isThrottled = false
        unparsed.withUnsafeBytes { poll($0) }
        unparsed = []
        markDirty()
    }

    func outputHasChanged(to bytes: Int) {
        let hasFallen = bytes < bytesInSocket
        bytesInSocket = bytes
        guard hasFallen, !hasEnded else { return }
        // Sockets are written after the worker has ended its turn.
        markDirty()
        worker.loop.requestTurn()
    }

    func writable(_ connection: Reactor.Connection) { markDirty() }

    func closed(_ connection: Reactor.Connection, _ reason: CloseReason) { end() }

    /// The member cancels the remaining calls itself.
    private func end() {
        guard !hasEnded else { return }
        hasEnded = true
        forward(.closed(transport.end(now: now) ?? Misuse()))
        worker.ended(self)
    }

    private func poll(_ bytes: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: nil, count: 0)) {
        var input = bytes
        let (batch, now) = (worker.batch, now)
        while let event = transport.poll(&input, now: now) {
            switch event {
            case .request(let call, let method, let message): forward(.request(head(call, method), batch.keep(message)))
            case .call(let call, let method): forward(.call(head(call, method)))
            case .message(let call, let message): forward(.message(call, batch.keep(message)))
            case .halfClosed(let call): forward(.halfClosed(call))
            case .plainRequest(let call, let endStream):
                let head = InboundBatch.Head(call: call, method: 0, begunAt: now, fields: transport.fields(of: call))
                forward(.plainRequest(head, endStream: endStream))
            case .content(let call, let bytes, let isLast): forward(.content(call, batch.keep(bytes), isLast: isLast))
            case .cancelled(let call):
                // Free the stream at once: a client at its limit of streams may begin the next call in the same bytes.
                transport.finish(call, Status(.cancelled), trailing: Metadata())
                forward(.cancelled(call))
            case .writable(let call): if confirming.remove(call) != nil { forward(.confirmed(call)) }
            case .closed: break
            }
        }
    }

    private func head(_ call: CallID, _ method: Int) -> InboundBatch.Head {
        InboundBatch.Head(
            call: call, method: method, begunAt: transport.progress(of: call)?.begunAt ?? now,
            deadline: transport.deadline(of: call),
            fields: transport.fields(of: call).flatMap { call.number == 1 || $0.hasMetadataForMember ? $0 : nil })
    }

    private func forward(_ event: InboundBatch.Event) {
        forwarded += event.cost
        worker.batch.append(event, for: key)
    }

    // MARK: From the member

    /// - Parameter bytes: the bytes of the command's batch.
    func carryOut(_ command: OutboundBatch.Command, _ bytes: UnsafeRawBufferPointer) {
        responseBytes += command.bytes
        markDirty()
        switch command {
        case .respondShort(let call, let place):
            transport.respond(call, UnsafeRawBufferPointer(rebasing: bytes[place]))
        case .respond(let call, let message, let trailing):
            transport.respond(call, message, trailing: trailing)
        case .sendInitialMetadata(let call): transport.sendInitialMetadata(call)
        case .sendMessage(let call, let message): _ = transport.sendMessage(call, message)
        case .sendMessages(let call, let batch): _ = transport.sendMessages(call, batch)
        case .finish(let call, let status, let trailing):
            confirming.remove(call)
            transport.finish(call, status, trailing: trailing)
        case .sendPlainHead(let call, let fields, let endStream):
            transport.sendPlainHead(call, fields, endStream: endStream)
        case .sendContent(let call, let bytes, let isLast):
            if isLast { confirming.remove(call) }
            _ = transport.sendContent(call, bytes, isLast: isLast)
        case .reset(let call, let code):
            confirming.remove(call)
            transport.reset(call, code)
        case .cutShort(let call, let status, let trailing):
            confirming.remove(call)
            transport.cutShort(call, status, trailing: trailing)
        case .pause(let call): transport.pause(call)
        case .resume(let call): transport.resume(call)
        case .allow(let memory): transport.allow(memory)
        case .shutDown: transport.shutDown()
        case .disconnect: transport.disconnect()
        case .confirm(let call):
            if transport.awaitsWritable(call) { confirming.insert(call) } else { forward(.confirmed(call)) }
        case .credit(let cost): forwarded -= cost
        }
    }

    // MARK: From the loop

    func flush() {
        isDirty = false
        guard !hasEnded else { return }
        if let bytes = transport.writeOutput(now: now) {
            worker.channel.bytesSent.wrappingAdd(UInt64(bytes), ordering: .relaxed)
        }
        poll()
        if transport.hasMoreOutput { markDirty() }
        let load = load
        if load.differsMuch(from: reported) { report(load) }
        transport.isOwnerBehind = forwarded >= Self.creditBytes || isThrottled
        if transport.endTurn() { end() }
    }

    func everySecond() {
        transport.checkDeadlines(now: now)
        poll()
        if transport.needsFlush { markDirty() }
        let load = load
        if load != reported { report(load) }
        let stalled = transport.stalledCalls()
        let hasStalls = !stalled.forMemory.isEmpty || stalled.isSocketStalled
        if hasReportedStalls || hasStalls { forward(.stalled(stalled)) }
        hasReportedStalls = hasStalls
    }

    private var load: ConnectionLoad {
        ConnectionLoad(
            received: responseBytes, queued: transport.queuedBytes,
            queuedBesideLargest: transport.queuedBytesBesideLargest(), unsent: transport.unsentBytes,
            inSocket: bytesInSocket, held: transport.held)
    }

    private func report(_ load: ConnectionLoad) {
        reported = load
        forward(.load(load))
    }

    private func markDirty() {
        guard !isDirty else { return }
        isDirty = true
        worker.hasWork(self)
    }
}
