internal import GRPC
internal import HTTP2
internal import LinuxSystem
internal import TLS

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
        /// Receives each message of a stream as it arrives. `result` is then the last message.
        var take: ((UnsafeRawBufferPointer) -> Void)?
        var end: (status: Status, trailers: Metadata, reach: ClientEvent.Reach)?
    }

    private let socket: Socket
    private let tls: TLSSession?
    /// Encrypted bytes that have not been sent yet.
    private var sealed: [UInt8] = []
    private var connection: ClientConnection
    private var methods: [String: ClientConnection.MethodID] = [:]
    private var buffer = [UInt8](repeating: 0, count: 65_536)
    private var current: Current?
    /// Why the connection was lost; nil while it is usable.
    private var loss: String?

    /// Connects, and blocks until the connection is established or has failed.
    init(
        to address: SocketAddress, tls: TLSSession? = nil, limits: UnaryClient.Limits, until deadline: Deadline
    ) throws(CallError) {
        socket = try Self.connect(to: address, until: deadline)
        self.tls = tls
        var bounds = GRPC.Limits()
        bounds.messageBytesMax = limits.responseBytesMax
        bounds.largeMessageBytesMax = limits.responseBytesMax
        bounds.assembledBytesMax = limits.responseBytesMax
        connection = ClientConnection(
            authority: address.description, isSecure: tls != nil, limits: bounds, now: Clocks.monotonic())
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
        _ path: String, _ message: [UInt8], metadata: Metadata, until deadline: Deadline,
        take: ((UnsafeRawBufferPointer) -> Void)? = nil
    ) -> Outcome {
        let start = Clocks.monotonic()
        let method = methods[path] ?? connection.method(path)
        methods[path] = method
        // One reading of the clock for both, or the call would end before `deadline` and not count as timed out.
        let timeout = deadline.nanoseconds > start ? deadline.nanoseconds - start : 1
        guard let id = connection.call(method, message, metadata: metadata, timeoutNanoseconds: timeout, now: start)
        else { return .failed(CallError(.disconnected("it accepts no further requests"), reach: .notProcessed)) }
        current = Current(id: id, take: take)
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

    /// Whether there are bytes to send now. Calls wait until the TLS handshake is complete.
    private var hasOutput: Bool {
        !sealed.isEmpty || (connection.pendingOutputBytes > 0 && tls?.isEstablished != false)
    }

    private mutating func send(now: UInt64) {
        seal(now: now)
        while loss == nil, hasOutput {
            let result =
                if tls == nil {
                    connection.withOutput { output in Result { () throws(SystemError) in try socket.write(output) } }
                } else {
                    sealed.withUnsafeBytes { bytes in Result { () throws(SystemError) in try socket.write(bytes) } }
                }
            switch result {
            case .success(.done(let count)):
                if tls == nil {
                    connection.markWritten(count, now: now)
                    drain(now: now)
                } else {
                    sealed.removeFirst(count)
                    seal(now: now)
                }
            case .success(.wouldBlock): return
            case .failure(let error): lose("\(error)", now: now)
            }
        }
    }

    /// Encrypts pending output, and adds the TLS session's own messages.
    private mutating func seal(now: UInt64) {
        guard let tls, sealed.isEmpty else { return }
        let count = tls.isEstablished ? connection.pendingOutputBytes : 0
        if count > 0 {
            let result = connection.withOutput { output in Result { () throws(TLSError) in try tls.seal(output) } }
            if case .failure(let failure) = result { return lose("\(failure)", now: now) }
            connection.markWritten(count, now: now)
            drain(now: now)
        }
        tls.takeOutput(into: &sealed)
    }

    /// Decrypts and processes received bytes.
    private mutating func open(_ bytes: UnsafeRawBufferPointer, by tls: TLSSession, now: UInt64) {
        do throws(TLSError) {
            try tls.receive(bytes)
            var words = [UInt8](repeating: 0, count: 65_536)
            while case let count = try Self.read(tls, into: &words), count > 0 {
                words.withUnsafeBytes { drain(.init(rebasing: $0[..<count]), now: now) }
            }
            if tls.hasPeerFinished { lose("by the member", now: now) }
        } catch {
            lose("TLS connection to the member failed: \(error)", now: now)
        }
    }

    private static func read(_ tls: TLSSession, into words: inout [UInt8]) throws(TLSError) -> Int {
        try words.withUnsafeMutableBytes { space in
            Result { () throws(TLSError) in try tls.read(into: space) }
        }.get()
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
            bytes.withUnsafeBytes { space in
                let words = UnsafeRawBufferPointer(rebasing: space[..<count])
                if let tls { open(words, by: tls, now: now) } else { drain(words, now: now) }
            }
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
                current?.take?(message)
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
