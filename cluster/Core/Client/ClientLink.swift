internal import GRPC
internal import HTTP2
internal import LinuxSystem

/// One connection of a ``UnaryClient``: the socket, and the gRPC state machine that uses it.
struct ClientLink: ~Copyable {
    enum Outcome {
        case responded([UInt8])
        case failed(CallError)
    }

    /// The current call and its result so far.
    private struct Current {
        var id: CallID
        var result: [UInt8]?
        var end: (status: Status, trailers: Metadata, reach: ClientEvent.Reach)?
    }

    private let socket: Socket
    private var connection: ClientConnection
    private var methods: [String: ClientConnection.MethodID] = [:]
    private var buffer = [UInt8](repeating: 0, count: 65_536)
    private var current: Current?
    /// Why the connection was lost; nil while it is usable.
    private var loss: String?

    /// Connects, and blocks until the connection is established or has failed.
    init(to address: SocketAddress, limits: UnaryClient.Limits, until deadline: Deadline) throws(CallError) {
        socket = try Self.connect(to: address, until: deadline)
        var bounds = GRPC.Limits()
        bounds.messageBytesMax = limits.responseBytesMax
        bounds.largeMessageBytesMax = limits.responseBytesMax
        bounds.assembledBytesMax = limits.responseBytesMax
        connection = ClientConnection(
            authority: address.description, isSecure: false, limits: bounds, now: Clocks.monotonic())
    }

    private static func connect(to address: SocketAddress, until deadline: Deadline) throws(CallError) -> Socket {
        do throws(SystemError) {
            let socket = try Socket.startConnecting(to: address)
            while !socket.wait(for: .writable, nanosecondsMax: deadline.remaining) {
                guard !deadline.hasPassed else {
                    throw SystemError(.timedOut, call: "connect", subject: address.description)
                }
            }
            if let error = socket.takeError() {
                throw SystemError(error, call: "connect", subject: address.description)
            }
            return socket
        } catch {
            throw CallError(.rejected(error), reach: .notProcessed)
        }
    }

    /// Whether the connection can be used for another call.
    var isReusable: Bool { loss == nil && connection.acceptsCalls && !connection.isOver }

    /// Processes the input that arrived since the last call, without blocking. Returns whether the connection can be used for another call.
    mutating func isStillOpen() -> Bool {
        let now = Clocks.monotonic()
        while loss == nil, receive(now: now) {}
        connection.checkDeadlines(now: now)
        drain(now: now)
        return isReusable
    }

    /// Makes one call and blocks until it has ended.
    mutating func perform(
        _ path: String, _ message: [UInt8], metadata: Metadata, until deadline: Deadline
    ) -> Outcome {
        let start = Clocks.monotonic()
        let method = methods[path] ?? connection.method(path)
        methods[path] = method
        // Reads the clock only once. Otherwise the call would end before `deadline`, and not count as timed out.
        let timeout = deadline.nanoseconds > start ? deadline.nanoseconds - start : 1
        guard let id = connection.call(method, message, metadata: metadata, timeoutNanoseconds: timeout, now: start)
        else { return .failed(CallError(.disconnected("it accepts no further requests"), reach: .notProcessed)) }
        current = Current(id: id)
        drain(now: start)
        while true {
            if let outcome = takeOutcome(deadline) { return outcome }
            send(now: Clocks.monotonic())
            if loss == nil {
                let wanted: Socket.Readiness = hasOutput ? [.readable, .writable] : .readable
                let due = min(deadline.nanoseconds, connection.nextDeadline ?? .max)
                let now = Clocks.monotonic()
                socket.wait(for: wanted, nanosecondsMax: due > now ? due - now : 0)
            }
            let now = Clocks.monotonic()
            if loss == nil { _ = receive(now: now) }
            connection.checkDeadlines(now: now)
            drain(now: now)
        }
    }

    // MARK: Results

    private mutating func takeOutcome(_ deadline: Deadline) -> Outcome? {
        guard let current, let end = current.end else { return nil }
        self.current = nil
        if end.status.code == .ok {
            guard let response = current.result else {
                let status = Status(.internal, "the response has no message")
                return .failed(CallError(.status(status, trailers: end.trailers), reach: .unknown))
            }
            return .responded(response)
        }
        if let loss { return .failed(CallError(.disconnected(loss), reach: end.reach)) }
        if end.status.code == .deadlineExceeded, deadline.hasPassed {
            return .failed(CallError(.timedOut, reach: end.reach))
        }
        return .failed(CallError(.status(end.status, trailers: end.trailers), reach: end.reach))
    }

    private mutating func lose(_ reason: String, now: UInt64) {
        loss = reason
        connection.socketClosed()
        drain(now: now)
    }

    // MARK: I/O

    private var hasOutput: Bool { connection.pendingOutputBytes > 0 }

    private mutating func send(now: UInt64) {
        while loss == nil, hasOutput {
            switch connection.withOutput({ output in Result { () throws(SystemError) in try socket.write(output) } }) {
            case .success(.done(let count)):
                connection.markWritten(count, now: now)
                drain(now: now)
            case .success(.wouldBlock): return
            case .failure(let error): lose("\(error)", now: now)
            }
        }
    }

    /// Reads from the socket once; returns false when no input is available.
    private mutating func receive(now: UInt64) -> Bool {
        var bytes = buffer
        buffer = []
        defer { buffer = bytes }
        let result = bytes.withUnsafeMutableBytes { space in
            Result { () throws(SystemError) in try socket.read(into: space) }
        }
        switch result {
        case .success(.done(0)): lose("by the member", now: now)
        case .success(.done(let count)):
            bytes.withUnsafeBytes { drain(UnsafeRawBufferPointer(rebasing: $0[..<count]), now: now) }
        case .success(.wouldBlock): return false
        case .failure(let error): lose("\(error)", now: now)
        }
        return true
    }

    /// Passes received bytes, if any, to the state machine and handles all its events.
    private mutating func drain(
        _ bytes: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: nil, count: 0), now: UInt64
    ) {
        var input = bytes
        while let event = connection.poll(&input, now: now) {
            switch event {
            case .message(let id, let message):
                guard current?.id == id else { continue }
                current?.result = [UInt8](message)
            case .finished(let id, let status, let reach):
                if current?.id == id { current?.end = (status, connection.received, reach) }
            case .closed(let closure):
                if loss == nil { loss = closure.reason }
            case .ready, .metadata, .writable, .goAway: continue
            }
        }
    }
}
