internal import Bytes
internal import Determinism
internal import GRPC
internal import HTTP2
internal import LinuxSystem
internal import Observability
internal import Reactor
internal import Synchronization

/// All that a connection thread and the member's loop share.
final class ThreadChannel: Sendable {
    let inbound: Mailbox<InboundBatch>
    let outbound: Mailbox<OutboundBatch>
    /// Bytes of HTTP/2 from and to clients, for the metrics.
    let bytesReceived = Atomic<UInt64>(0)
    let bytesSent = Atomic<UInt64>(0)

    init(member: LoopHandle, thread: LoopHandle) {
        inbound = Mailbox(for: member)
        outbound = Mailbox(for: thread)
    }
}

/// The inside of a connection thread: an event loop for sockets, TLS, HTTP/2 and gRPC.
///
///     turn:  read sockets ─► carry out the member's commands ─► send one batch to the member ─► one write per connection
///
/// Unchecked, because the member's loop only creates it. From ``run()`` on only its thread uses it.
final class ConnectionWorker: @unchecked Sendable {
    let loop: EventLoop
    let channel: ThreadChannel
    private(set) var batch = InboundBatch()

    private let methods: MethodTable
    private var limits: GRPC.Limits
    private var connections = IntegerMap<ThreadedConnection>()
    private var lastKey: InboundBatch.Key = 0
    private var dirty: [ThreadedConnection] = []
    private var returning: [ReturningConnection] = []
    private let sent = InboundBatch.Total()
    private let sentBytesMax: Int
    /// The connections that are not read until the member's loop has freed batches: those with unparsed input, and the others.
    private var withInput = Queue<InboundBatch.Key>()
    private var withoutInput = Queue<InboundBatch.Key>()

    init(
        methods: MethodTable, limits: GRPC.Limits, sentBytesMax: Int, member: EventLoop, log: Logger
    ) throws(SystemError) {
        (self.methods, self.sentBytesMax) = (methods, sentBytesMax)
        self.limits = limits
        // The worker rejects no messages, because `ThreadedTransport` has already accepted them.
        self.limits.transport.rejectsData = false
        var loopLimits = LoopLimits()
        loopLimits.descriptorsWithLargeBuffers = member.limits.descriptorsWithLargeBuffers
        loop = try EventLoop(limits: loopLimits, log: { log.warn("event loop error", ["what": .text($0)]) })
        channel = ThreadChannel(member: member.handle, thread: loop.handle)
    }

    func run() {
        loop.onEndOfTurn { [unowned self] in endTurn() }
        loop.scheduleRepeating(every: .seconds(1)) { [unowned self] in
            for key in connections.keys(where: { _, _ in true }) { connections[key]?.everySecond() }
        }
        do throws(SystemError) {
            try loop.run()
        } catch {
            batch.arrivals.append(.failure(error))
            channel.inbound.send(batch)
        }
        loop.closeAll()
    }

    func hasWork(_ connection: ThreadedConnection) { dirty.append(connection) }

    func ended(_ connection: ThreadedConnection) { _ = connections.remove(connection.key) }

    private var isMemberBehind: Bool { sent.bytes.load(ordering: .relaxed) + batch.memoryBytes > sentBytesMax }

    /// Whether a connection that has just been read must pause. The credit of each connection does not limit the sum of
    /// many connections.
    var throttles: Bool { isMemberBehind || !withInput.isEmpty }

    /// Calls ``ThreadedConnection/endThrottling()`` later: in turn if the connection has input, else as soon as there is room.
    func throttle(_ connection: ThreadedConnection, hasInput: Bool) {
        if withInput.isEmpty, withoutInput.isEmpty { resumeWhenCaughtUp() }
        if hasInput { withInput.append(connection.key) } else { withoutInput.append(connection.key) }
    }

    private func resumeWhenCaughtUp() {
        loop.schedule(after: .milliseconds(1)) { [unowned self] in
            while !isMemberBehind, let key = withoutInput.popFirst() ?? withInput.popFirst() {
                connections[key]?.endThrottling()
            }
            if !withInput.isEmpty || !withoutInput.isEmpty { resumeWhenCaughtUp() }
        }
    }

    private func endTurn() {
        for commands in channel.outbound.take() { carryOut(commands) }
        var flushed: [ThreadedConnection] = []
        swap(&flushed, &dirty)
        for connection in flushed { connection.flush() }
        for handler in returning { handler.detach(into: batch) }
        returning = []
        if !dirty.isEmpty { loop.requestTurn() }
        guard !batch.isEmpty else { return }
        batch.count(in: sent)
        channel.inbound.send(batch)
        batch = InboundBatch()
    }

    private func carryOut(_ commands: OutboundBatch) {
        for (connection, allowed) in commands.connections { adopt(connection, allowed) }
        commands.bytes.withUnsafeBytes { bytes in
            // Commands for a connection that has ended are dropped: the member is about to learn of its end.
            for (key, command) in commands.commands { connections[key]?.carryOut(command, bytes) }
        }
        if commands.isLast { loop.stop() }
    }

    private func adopt(_ detached: DetachedConnection, _ allowed: CallMemory) {
        let connection: Reactor.Connection
        do throws(SystemError) {
            connection = try loop.adopt(detached)
        } catch {
            return batch.arrivals.append(.unserved(.init(peer: detached.peer, rejection: "\(error)")))
        }
        let time = limits.transport.handshakeNanoseconds
        connection.handler = SniffingSession(connection, within: time) { [unowned self] version, connection in
            version == .two ? open(connection, allowed) : handBack(connection)
        } ended: { [unowned self] in
            batch.arrivals.append(.unserved($0))
        }
    }

    private func open(_ connection: Reactor.Connection, _ allowed: CallMemory) -> any ConnectionHandler {
        lastKey += 1
        let transport = DirectTransport(
            .socket(connection), methods: methods, limits: limits, now: loop.now.nanoseconds)
        transport.allow(allowed)
        let opened = ThreadedConnection(lastKey, transport, on: self)
        connection.observeOutput = { [weak opened] in opened?.outputHasChanged(to: $0) }
        connections.set(opened, for: lastKey)
        batch.arrivals.append(
            .http2(lastKey, connection.peer, connection.peerCertificate, isSecure: connection.isSecure))
        return opened
    }

    private func handBack(_ connection: Reactor.Connection) -> any ConnectionHandler {
        let handler = ReturningConnection(connection)
        returning.append(handler)
        return handler
    }
}

/// A connection that speaks HTTP/1.1. It collects the input of this turn, and then returns to the member's loop.
private final class ReturningConnection: ConnectionHandler {
    private let connection: Reactor.Connection
    private var input: [UInt8] = []

    init(_ connection: Reactor.Connection) { self.connection = connection }

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Reactor.Connection) { input += bytes }

    /// Nothing to do: the member's loop sees the end of the input when it reads the socket again.
    func peerFinished(_ connection: Reactor.Connection) {}

    func closed(_ connection: Reactor.Connection, _ reason: CloseReason) {}

    func detach(into batch: InboundBatch) {
        batch.arrivals.append(connection.detach().map { .http1($0, input) } ?? .unserved(.init(peer: connection.peer)))
    }
}
