public import LinuxSystem
internal import TLS

/// An attempt to open a connection.
public final class ConnectionAttempt {
    public let address: SocketAddress
    private unowned let loop: EventLoop
    private let limits: ConnectionLimits
    private let tls: TLSSession?
    private var socket: Socket?
    private var decided: ((ConnectOutcome) -> Void)?
    private var timer: TimerID?

    init(
        to address: SocketAddress, within timeout: Duration, on loop: EventLoop, _ limits: ConnectionLimits,
        tls: TLSSession?,
        _ decided: @escaping (ConnectOutcome) -> Void
    ) {
        self.address = address
        self.loop = loop
        self.limits = limits
        self.tls = tls
        self.decided = decided
        do throws(SystemError) {
            let socket = try Socket.startConnecting(to: address)
            try socket.withRaw { (raw) throws(SystemError) in _ = try loop.register(raw, .writable, .attempt(self)) }
            self.socket = consume socket
            timer = loop.schedule(after: timeout) { [weak self] in self?.end(.timedOut) }
        } catch {
            let outcome = Self.outcome(of: error)
            loop.defer { self.end(outcome) }
        }
    }

    /// Cancels the attempt without calling back.
    public func cancel() {
        decided = nil
        release()
    }

    /// Cancels without calling back, because the loop is being destroyed.
    func abandon() {
        decided = nil
        timer = nil
        socket = nil
    }

    /// Handles the kernel's result of the attempt.
    func decide() {
        if let errno = socket?.takeError() {
            return end(Self.outcome(of: SystemError(errno, call: "connect", subject: address.description)))
        }
        guard let connected = releaseSocket() else { return }
        // When connecting to an unused local port of the ephemeral range, the kernel can choose the same port for the connecting socket, which then
        // connects to itself (simultaneous open). In fact no process listens there.
        if let local = try? connected.localAddress(), local == address { return end(.refused) }
        do throws(SystemError) {
            let connection = try Connection(connected, peer: address, on: loop, limits, tls: tls)
            end(.connected(connection))
            if connection.handler == nil { connection.close() }
        } catch {
            end(.unreachable(error))
        }
    }

    private func end(_ outcome: ConnectOutcome) {
        let callback = decided
        decided = nil
        release()
        callback?(outcome)
    }

    private func release() {
        if let timer { loop.cancel(timer) }
        timer = nil
        _ = releaseSocket()
    }

    private func releaseSocket() -> Socket? {
        guard let taken = socket.take() else { return nil }
        taken.withRaw { loop.unregister($0) }
        return taken
    }

    private static func outcome(of error: SystemError) -> ConnectOutcome {
        switch error.errno {
        case .connectionRefused: .refused
        case .timedOut: .timedOut
        default: .unreachable(error)
        }
    }
}
