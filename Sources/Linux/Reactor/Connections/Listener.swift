internal import Determinism
public import LinuxSystem
internal import TLS

/// A listening socket of an event loop.
public final class Listener {
    /// The address it listens on, with the port that the kernel chose if port 0 was requested.
    public let address: SocketAddress
    /// See ``LoopLimits/acceptedDescriptorsMax``, with which it begins.
    public var descriptorsMax: Int
    private unowned let loop: EventLoop
    private let limits: ConnectionLimits
    private let tls: TLSContext?
    private let allowsPlain: Bool
    private let accepted: (Connection) -> Void
    private var socket: Socket?
    private let raw: Int32
    private var number: UInt32 = 0
    private var hasLoggedError = false
    private var logsLimitFrom = Instant(nanoseconds: 0)

    init(
        _ socket: consuming Socket, on loop: EventLoop, _ limits: ConnectionLimits, tls: TLSContext?,
        allowsPlain: Bool,
        _ accepted: @escaping (Connection) -> Void
    ) throws(SystemError) {
        address = try socket.localAddress()
        self.loop = loop
        descriptorsMax = loop.limits.acceptedDescriptorsMax
        self.limits = limits
        self.tls = tls
        self.allowsPlain = allowsPlain
        self.accepted = accepted
        raw = socket.withRaw { $0 }
        self.socket = consume socket
        number = try loop.register(raw, .readable, .listener(self))
    }

    /// Stops listening. Accepted connections stay open.
    public func close() {
        guard socket != nil else { return }
        loop.unregister(raw)
        socket = nil
    }

    /// Closes the socket, because the loop is being destroyed.
    func abandon() { socket = nil }

    /// Accepts pending connections: at least one, then more until the deadline.
    func acceptWaiting(until deadline: Instant) {
        for _ in 0..<loop.limits.acceptsPerTurnMax {
            do throws(SystemError) {
                guard let arrived = try socket?.accept() else { return }
                try adopt(arrived)
            } catch {
                guard mayContinue(after: error) else { return }
            }
            if loop.readClock() >= deadline { return }
        }
    }

    private func adopt(_ arrived: consuming AcceptedSocket) throws(SystemError) {
        let peer = arrived.peer
        let socket = arrived.socket
        guard socket.place < descriptorsMax else { return logLimit() }
        try socket.setNoDelay()
        // Without keepalive probes, a client that disappears would keep its watches and waits for hours. Unix sockets
        // reject the options.
        try? socket.setKeepAlive(idleSeconds: 30, intervalSeconds: 15, count: 4)
        let connection = try Connection(
            socket, peer: peer, on: loop, limits, tls: tls?.accept(), mayBePlain: tls != nil && allowsPlain)
        loop.statistics.accepted += 1
        hasLoggedError = false
        accepted(connection)
        if connection.handler == nil { connection.close() }
    }

    private func logLimit() {
        guard loop.now >= logsLimitFrom else { return }
        logsLimitFrom = loop.now + .seconds(10)
        loop.log("too many connections for the limit of open files: closing new ones on \(address)")
    }

    private func mayContinue(after error: SystemError) -> Bool {
        switch error.errno {
        case .tooManyFilesInProcess, .tooManyFilesInSystem, .noBufferSpace, .noMemory:
            // The connection stays in the backlog and the socket stays readable. Without a pause the loop would spin here.
            rest(because: error)
            return false
        default:
            // accept(2) also returns errors of the pending connection itself. The next one may be fine.
            return true
        }
    }

    private func rest(because error: SystemError) {
        loop.statistics.acceptPauses += 1
        if !hasLoggedError {
            loop.log("cannot accept connections on \(address), trying again in \(loop.limits.acceptPause): \(error)")
        }
        hasLoggedError = true
        loop.changeInterest(raw, number, [])
        loop.schedule(after: loop.limits.acceptPause) { [weak self] in
            guard let self, socket != nil else { return }
            loop.changeInterest(raw, number, .readable)
        }
    }
}
