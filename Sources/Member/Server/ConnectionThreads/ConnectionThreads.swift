internal import Bytes
internal import Determinism
internal import GRPC
internal import LinuxSystem
internal import Observability
internal import Reactor
internal import ServerConfiguration
internal import Services
internal import Synchronization

/// The connection threads of a member, as its loop sees them.
///
///     connection threads   sockets, TLS, HTTP/2, gRPC        ConnectionWorker, ThreadedConnection
///           │  ▲           one batch in each turn and direction
///           ▼  │
///     member's loop        services, Raft, state machine     GRPCSession, ThreadedTransport
///
/// The member's loop accepts a connection and gives it to the thread with the fewest. A connection that speaks HTTP/1.1 comes back.
final class ConnectionThreads {
    private unowned let member: MemberServer
    private var threads: [ConnectionThread] = []
    /// The sessions with events, in the order in which they are served.
    private var ready = Queue<ConnectionThread.Served>()

    /// A session handles this many events before the next one is served.
    private static let eventsAtOnce = 16

    /// Starts the threads; nil if `count` is 0.
    init?(count: Int, for member: MemberServer) throws(StartError) {
        guard count > 0 else { return nil }
        self.member = member
        for number in 1...count {
            do throws(SystemError) {
                threads.append(try ConnectionThread(number, of: count, for: member))
            } catch {
                stop()
                throw StartError("--connection-threads: cannot start thread \(number): \(error)", code: 1)
            }
        }
    }

    var bytesReceived: UInt64 { threads.reduce(0) { $0 &+ $1.channel.bytesReceived.load(ordering: .relaxed) } }
    var bytesSent: UInt64 { threads.reduce(0) { $0 &+ $1.channel.bytesSent.load(ordering: .relaxed) } }

    func serve(_ connection: DetachedConnection) {
        guard let thread = threads.min(by: { $0.connectionCount < $1.connectionCount }) else { return }
        thread.connectionCount += 1
        thread.batch.connections.append((connection, CallMemory(ofNewConnectionIn: member.host.memory)))
    }

    /// Passes the threads' events to the sessions, each session in turn, within the loop's time limit for input.
    func receive() {
        for thread in threads {
            for batch in thread.channel.inbound.take() { distribute(batch, of: thread) }
        }
        guard !ready.isEmpty else { return }
        let loop = member.loop
        let deadline = loop.readClock() + loop.limits.ordinaryInputFor
        while let next = ready.popFirst() {
            next.transport.allowance = Self.eventsAtOnce
            next.session.pollWithoutInput()
            next.transport.allowance = 0
            if next.transport.hasEvents { ready.append(next) }
            if !ready.isEmpty, loop.readClock() >= deadline { return loop.requestTurn() }
        }
    }

    private func distribute(_ batch: InboundBatch, of thread: ConnectionThread) {
        for arrival in batch.arrivals { receive(arrival, from: thread) }
        for run in batch.runs {
            guard let served = thread.sessions[run.key] else { continue }
            if !served.transport.hasEvents { ready.append(served) }
            served.transport.append(run, of: batch)
        }
    }

    private func receive(_ arrival: InboundBatch.Arrival, from thread: ConnectionThread) {
        switch arrival {
        case .http2(let key, let peer, let certificate, let isSecure):
            let transport = ThreadedTransport(
                key, peer: peer, certificate: certificate, isSecure: isSecure, thread, member.grpcLimits)
            let session = member.makeGRPCSession(over: transport)
            thread.sessions.set((session, transport), for: key)
            if member.process.isLeaving { session.shutDown() }
        case .http1(let detached, let input):
            thread.connectionCount -= 1
            do throws(SystemError) {
                let connection = try member.loop.adopt(detached)
                let session = member.makeHTTPSession(connection)
                connection.handler = session
                input.withUnsafeBytes { session.received($0, on: connection) }
            } catch {
                member.ports.connectionEnded(.init(peer: detached.peer, rejection: "\(error)"))
            }
        case .unserved(let unserved):
            thread.connectionCount -= 1
            member.ports.connectionEnded(unserved)
        case .failure(let error):
            member.process.stop(.failed(code: 1, "the event loop of a connection thread failed: \(error)"))
        }
    }

    /// Sends each thread what this turn has for it.
    func send() { for thread in threads { thread.send() } }

    /// Waits until the threads have written the last responses and closed their connections.
    func stop() {
        ready = Queue()
        for thread in threads { thread.stop() }
    }
}

/// One connection thread, as the member's loop sees it: its sessions, and the commands of this turn.
final class ConnectionThread {
    typealias Served = (session: GRPCSession, transport: ThreadedTransport)

    var batch = OutboundBatch()
    fileprivate let channel: ThreadChannel
    fileprivate var sessions = IntegerMap<Served>()
    /// The number of connections, including those whose protocol is not known yet.
    fileprivate var connectionCount = 0
    private var thread: SystemThread?

    fileprivate init(_ number: Int, of count: Int, for member: MemberServer) throws(SystemError) {
        let worker = try ConnectionWorker(
            methods: member.methods, limits: member.grpcLimits,
            sentBytesMax: min(member.host.memory.parts.clients / 2 / count, 64 << 20), member: member.loop,
            log: member.log)
        channel = worker.channel
        thread = try SystemThread(name: "connections-\(number)") { worker.run() }
    }

    /// Copies a response into the batch.
    func keep(_ message: [UInt8]) -> Range<Int> {
        batch.bytes += message
        return batch.bytes.count - message.count..<batch.bytes.count
    }

    func ended(_ key: InboundBatch.Key) {
        if sessions.remove(key) != nil { connectionCount -= 1 }
    }

    fileprivate func send() {
        guard !batch.isEmpty else { return }
        var next = OutboundBatch()
        swap(&next, &batch)
        // Reserve capacity, because the next turn probably has about as many commands.
        if next.commands.count > 4 {
            batch.commands.reserveCapacity(min(next.commands.count, 1_024))
            batch.bytes.reserveCapacity(min(next.bytes.count, 64 << 10))
        }
        channel.outbound.send(next)
    }

    fileprivate func stop() {
        guard let thread = thread.take() else { return }
        batch.isLast = true
        send()
        thread.join()
        sessions = IntegerMap()
    }
}
