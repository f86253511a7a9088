internal import Bytes
internal import Determinism
public import LinuxSystem
public import TLS

/// A TCP connection of an event loop. The handler receives the input; output is buffered and written once per turn.
///
///     open ──closeAfterFlush──► flushing ──all written──► lingering ──peer closes, timeout──► closed
///       ├──closeAfterLinger──► resting ───────────────────────timeout─────────────────────────┤
///       └───────────────────────── close, failure, overflow ──────────────────────────────────┘
///
/// A lingering connection reads and discards input: if a socket is closed with unread input, the kernel resets the connection, and the peer may lose
/// the last response. An abusive connection rests instead: it gets a final response, then the loop neither reads nor closes it for a while. This
/// limits how often an abusive client can reconnect.
///
/// TLS does not change this interface. Output written before the handshake has finished waits until then.
public final class Connection {
    public let peer: SocketAddress
    public unowned let loop: EventLoop
    public let limits: ConnectionLimits
    public var handler: (any ConnectionHandler)?

    private enum Phase { case open, flushing, lingering, resting, closed }

    private var socket: Socket?
    private let raw: Int32
    private var number: UInt32 = 0
    private var interest: EventPoll.Events = .readable
    private var phase = Phase.open
    private var output: OutputQueue
    private var tls: TLSSession?
    /// Whether the peer may still choose plain text: its first byte decides.
    private var mayBePlain: Bool
    /// Encrypted output.
    private var sealed: OutputQueue
    /// The TLS error, if there is one. The peer gets a TLS alert, and the connection lingers like any other before it closes.
    private var tlsFailure: TLSError?
    private var isQueuedForFlush = false
    private var isBlocked = false
    private var isReadingPaused = false
    private var hasPeerFinished = false
    private var wantsToFinishWriting = false
    private var hasFinishedWriting = false
    private var lingerTimer: TimerID?
    private var lingeredBytes = 0
    private var debt: InputDebt
    private var pace: InputPace
    private var lastReadInTurn: UInt64 = 0
    private var muchOutput = 0 { didSet { if muchOutput != oldValue { observeOutput?(muchOutput) } } }

    /// Gets ``pendingOutputBytes`` whenever they have changed, or 0 while they are at most 16 KiB. It is released when the connection closes.
    public var observeOutput: ((Int) -> Void)?

    /// Whether more than `outputBytesHigh` waits to be sent. Stays true until `writable` is called.
    public private(set) var isCongested = false

    /// Whether the loop reads this connection before it runs late timers. Set for peers: their heartbeats may be waiting in the kernel when their
    /// timeout expires.
    public var isPriority = false {
        didSet { if isPriority != oldValue, phase != .closed { loop.setPriority(self, isPriority) } }
    }

    init(
        _ socket: consuming Socket, peer: SocketAddress, on loop: EventLoop, _ limits: ConnectionLimits,
        tls: TLSSession?, mayBePlain: Bool = false, output: OutputQueue = OutputQueue(),
        sealed: OutputQueue = OutputQueue()
    ) throws(SystemError) {
        (self.output, self.sealed) = (output, sealed)
        self.peer = peer
        self.loop = loop
        self.limits = limits
        self.tls = tls
        self.mayBePlain = mayBePlain
        raw = socket.withRaw { $0 }
        debt = InputDebt(at: loop.now)
        pace = InputPace(bytesMax: loop.ordinaryReadBytes)
        self.socket = consume socket
        number = try loop.register(raw, interest, .connection(self))
        // A TLS client sends its handshake before there is any output.
        if tls != nil || !output.isEmpty { queueForFlush() }
    }

    /// Whether `write` still accepts output.
    public var isOpen: Bool { phase == .open && !wantsToFinishWriting }

    /// Output that the kernel has not yet accepted.
    public var pendingOutputBytes: Int { output.count + sealed.count }

    /// The capacity that an empty buffer of this connection may keep.
    public var outputBytesKept: Int {
        let isLarge = isPriority || FileDescriptor.index(of: raw) < loop.limits.descriptorsWithLargeBuffers
        return isLarge ? loop.limits.outputBytesKept : min(loop.limits.outputBytesKept, LoopLimits.smallBytesKept)
    }

    /// Whether it uses TLS. A port that accepts both kinds knows that after the first bytes.
    public var isSecure: Bool { tls != nil }

    /// Nil without TLS or without a certificate.
    public var peerCertificate: PeerCertificate? { tls?.peerCertificate }

    /// The local address.
    public func localAddress() -> SocketAddress? { try? socket?.localAddress() }
}

// MARK: Timeouts

extension Connection {
    /// Closes the connection with `timedOut` if the peer does not acknowledge sent data within `limit`. Sends keepalive probes after `idle` without
    /// traffic. Both are rounded to whole seconds, from one to a day.
    public func giveUp(afterUnacknowledged limit: Duration, probingAfterIdle idle: Duration) {
        let seconds = Int32(min(86_400, max(1, limit.components.seconds)))
        let idleSeconds = Int32(min(86_400, max(1, idle.components.seconds)))
        // Setting options fails if the peer has already closed the connection. The next read reports that.
        try? socket?.setUserTimeout(milliseconds: seconds * 1000)
        try? socket?.setKeepAlive(idleSeconds: idleSeconds, intervalSeconds: max(1, seconds / 3), count: 3)
    }
}

// MARK: Output

extension Connection {
    /// Appends bytes to the output, which is written at the end of the turn. Does nothing if the connection is not open.
    public func write(_ bytes: UnsafeRawBufferPointer) { withOutput { $0.append(contentsOf: bytes) } }

    public func write(_ bytes: [UInt8]) { withOutput { $0.append(contentsOf: bytes) } }

    public func write(_ bytes: ArraySlice<UInt8>) { withOutput { $0.append(contentsOf: bytes) } }

    /// Passes the output buffer to an encoder, which may only append to it and must not call the connection.
    public func withOutput(_ body: (inout [UInt8]) -> Void) {
        guard isOpen else { return }
        let before = output.bytes.count
        body(&output.bytes)
        invariant(output.bytes.count >= before, "encoders only append to a connection's output")
        let pending = pendingOutputBytes
        if pending > limits.outputBytesMax { return finish(.outputOverflow) }
        if pending > limits.outputBytesHigh { isCongested = true }
        muchOutput = pending > 16 << 10 ? pending : 0
        if !isBlocked { queueForFlush() }
    }

    /// Signals the end of the output to the peer after everything written so far. Reading continues.
    public func finishWriting() {
        guard isOpen else { return }
        wantsToFinishWriting = true
        if !isBlocked { queueForFlush() }
    }

    private func queueForFlush() {
        guard !isQueuedForFlush else { return }
        isQueuedForFlush = true
        loop.addToFlush(self)
    }

    /// Writes the output, once per turn.
    func flush() {
        isQueuedForFlush = false
        guard phase == .open || phase == .flushing || phase == .resting else { return }
        do throws(CloseReason) {
            // A partial write means that the kernel's buffer is full. A second write would only return that.
            setBlocked(try !writeOutput())
        } catch {
            return finish(error)
        }
        if muchOutput > 0 { muchOutput = pendingOutputBytes > 16 << 10 ? pendingOutputBytes : 0 }
        if pendingOutputBytes == 0 { outputIsWritten() }
        if isCongested, phase == .open, pendingOutputBytes <= limits.outputBytesLow {
            isCongested = false
            handler?.writable(self)
            // This turn's hooks have run. A handler that produces its output in one of them would wait for the next unrelated event.
            loop.requestTurn()
        }
    }

    /// Returns whether the kernel has accepted all output that can be sent now.
    private func writeOutput() throws(CloseReason) -> Bool {
        guard let tls else { return try write(&output) }
        repeat {
            if sealed.isEmpty { try seal(by: tls) }
            // Output waits until the TLS handshake has finished.
            guard !sealed.isEmpty else { return true }
            guard try write(&sealed) else { return false }
        } while !output.isEmpty
        return true
    }

    private func write(_ queue: inout OutputQueue) throws(CloseReason) -> Bool {
        guard !queue.isEmpty else { return true }
        do throws(SystemError) {
            let result = try queue.withFirst { bytes in
                Result { () throws(SystemError) in try socket?.write(bytes) }
            }.get()
            guard case .done(let count) = result else { return false }
            loop.statistics.bytesWritten &+= UInt64(count)
            queue.drop(count, keeping: outputBytesKept)
            return queue.isEmpty
        } catch {
            throw .failed(error)
        }
    }

    private func outputIsWritten() {
        guard wantsToFinishWriting || phase == .flushing else { return }
        if !hasFinishedWriting {
            hasFinishedWriting = true
            sendCloseNotify()
            do throws(SystemError) {
                try socket?.finishWriting()
            } catch {
                return finish(.failed(error))
            }
        }
        guard phase == .flushing else { return }
        if hasPeerFinished { return finish(.peerFinished) }
        phase = .lingering
        updateInterest()
    }

    private func setBlocked(_ blocked: Bool) {
        isBlocked = blocked
        updateInterest()
    }
}

// MARK: Input

extension Connection {
    /// Stops reading. Input stays in the kernel's buffer, and TCP flow control then stops the peer.
    public func pauseReading() {
        isReadingPaused = true
        updateInterest()
    }

    public func resumeReading() {
        isReadingPaused = false
        updateInterest()
    }

    /// Handles the events that epoll reported. Returns true if this is an ordinary connection that the loop must read in its turn.
    /// A priority connection is read here.
    func isReady(_ events: EventPoll.Events) -> Bool {
        if events.contains(.writable) {
            isBlocked = false
            queueForFlush()
        }
        if events.isDisjoint(with: [.readable, .error, .hangup]) { return false }
        guard mayRead else {
            if !events.isDisjoint(with: [.error, .hangup]) {
                // epoll always reports errors and hangups. Without closing the connection here, the loop would spin on them.
                finish(socket?.takeError().map { .failed(SystemError($0, call: "socket")) } ?? .peerFinished)
            }
            return false
        }
        if isPriority { _ = readOnce() }
        return !isPriority
    }

    func settleDebt(at now: Instant) { debt.settle(at: now) }

    var isHeavy: Bool { debt.isHeavy }

    /// The connection with the lower debt is read first; with equal debts, the one that has waited longer.
    func isServed(before other: Connection) -> Bool {
        let (own, others) = (debt.bytes, other.debt.bytes)
        return own == others ? lastReadInTurn < other.lastReadInTurn : own < others
    }

    /// Reads once, within the connection's pace, and returns the time after the read.
    func readOrdinary(inTurn turn: UInt64, from start: Instant) -> Instant {
        lastReadInTurn = turn
        // Input of a lingering connection is discarded, so large reads are cheapest.
        let bytes = phase == .open ? pace.bytes : loop.readBuffer.count
        let before = loop.statistics.bytesRead
        _ = read(into: UnsafeMutableRawBufferPointer(rebasing: loop.readBuffer[..<bytes]))
        let end = loop.readClock()
        pace.note(Int(loop.statistics.bytesRead &- before), took: end - start, of: loop.limits.heavyInputFor)
        return end
    }

    /// Reads once, up to a full buffer, and passes the input to the handler. Returns whether there may be more input.
    func readOnce() -> Bool { read(into: loop.readBuffer) }

    private func read(into buffer: UnsafeMutableRawBufferPointer) -> Bool {
        guard mayRead else { return false }
        let result: IOResult?
        do throws(SystemError) {
            result = try socket?.read(into: buffer)
        } catch {
            finish(.failed(error))
            return false
        }
        switch result {
        case nil, .wouldBlock: return false
        case .done(0):
            hasPeerFinished = true
            peerHasFinished()
            return false
        case .done(let count):
            loop.statistics.bytesRead &+= UInt64(count)
            debt.charge(count)
            let bytes = UnsafeRawBufferPointer(rebasing: buffer[..<count])
            if mayBePlain {
                mayBePlain = false
                if bytes[0] != Self.firstByteOfTLS {
                    tls = nil
                    queueForFlush()
                }
            }
            // A flushing connection still needs the input of an unfinished TLS handshake, because its output is sent only after it.
            if let tls, phase == .open || (phase == .flushing && !tls.isEstablished) { return decrypt(bytes, by: tls) }
            deliver(bytes)
            return true
        }
    }

    private var mayRead: Bool {
        switch phase {
        case .open, .flushing: !isReadingPaused && !hasPeerFinished
        case .lingering: !hasPeerFinished
        case .resting, .closed: false
        }
    }

    private func deliver(_ bytes: UnsafeRawBufferPointer) {
        guard phase == .open else {
            lingeredBytes += bytes.count
            if lingeredBytes > limits.lingerBytesMax { finish(.local) }
            return
        }
        loop.isLendingReadBuffer = true
        handler?.received(bytes, on: self)
        loop.isLendingReadBuffer = false
    }

    private func peerHasFinished() {
        switch phase {
        case .open:
            updateInterest()
            if hasFinishedWriting { return finish(.peerFinished) }
            if let tls, !tls.isEstablished, !output.isEmpty {
                // The pending output can never be sent.
                tlsFailure = TLSError(
                    "the connection was closed during the TLS handshake: the other side may not use TLS")
                return finish(.peerFinished)
            }
            guard let handler else { return finish(.peerFinished) }
            handler.peerFinished(self)
        case .flushing: updateInterest()
        case .lingering: finish(.local)
        case .resting, .closed: break
        }
    }

    private func updateInterest() {
        guard phase != .closed else { return }
        var wanted: EventPoll.Events = []
        if mayRead { wanted.insert(.readable) }
        if isBlocked { wanted.insert(.writable) }
        guard wanted != interest else { return }
        interest = wanted
        loop.changeInterest(raw, number, wanted)
    }
}

// MARK: TLS

extension Connection {
    /// A TLS connection starts with a handshake record. HTTP starts with a letter.
    private static let firstByteOfTLS: UInt8 = 22
    /// The number of bytes to encrypt between two writes.
    private static let sealedAtOnce = 256 << 10

    /// Encrypts the next part of the output, after any output of the TLS session itself.
    private func seal(by tls: TLSSession) throws(CloseReason) {
        do throws(TLSError) {
            if tls.isEstablished, !output.isEmpty {
                let count = min(output.count, Self.sealedAtOnce)
                try output.withFirst(count) { bytes in
                    Result { () throws(TLSError) in try tls.seal(bytes) }
                }.get()
                output.drop(count, keeping: outputBytesKept)
            }
        } catch {
            throw .insecure(error)
        }
        tls.takeOutput(into: &sealed.bytes)
    }

    /// Decrypts the bytes and passes the plain text to the handler. Returns whether there may be more to read.
    private func decrypt(_ bytes: UnsafeRawBufferPointer, by tls: TLSSession) -> Bool {
        do throws(TLSError) {
            try tls.receive(bytes)
            // The session has copied the bytes, so the plain text can overwrite them in the read buffer.
            while phase == .open, case let count = try tls.read(into: loop.readBuffer), count > 0 {
                deliver(UnsafeRawBufferPointer(rebasing: loop.readBuffer[..<count]))
            }
        } catch {
            tlsFailure = error
            output = OutputQueue()
            closeAfterFlush()
            if !isBlocked { queueForFlush() }
            return false
        }
        if !isBlocked { queueForFlush() }
        guard phase == .open, tls.hasPeerFinished, !hasPeerFinished else { return true }
        hasPeerFinished = true
        peerHasFinished()
        return false
    }

    /// Sends the TLS close_notify alert. If the kernel's buffer is full, the peer sees only the end of the stream.
    private func sendCloseNotify() {
        guard let tls else { return }
        tls.finish()
        tls.takeOutput(into: &sealed.bytes)
        _ = try? write(&sealed)
        sealed = OutputQueue()
    }
}

// MARK: Closing

extension Connection {
    /// Closes immediately and discards pending output. `closed` is called later in this turn or in a later one.
    public func close() { finish(.local) }

    /// Closes immediately, after reading and discarding unread input. Closing a socket with unread input resets the connection, and the peer would
    /// lose responses that are still in transit.
    func closeForgettingInput() {
        for _ in 0..<Self.readsAtEndMax {
            guard case .done(let count)?? = try? socket?.read(into: loop.readBuffer), count > 0 else { break }
        }
        finish(.local)
    }

    private static let readsAtEndMax = 16

    /// Writes the pending output, signals its end to the peer, and closes when the peer has closed too or `lingerFor` has passed. Ignores further
    /// input.
    public func closeAfterFlush() {
        guard phase == .open else { return }
        phase = .flushing
        lingerTimer = loop.schedule(after: limits.lingerFor) { [weak self] in self?.finish(.local) }
        updateInterest()
        if !isBlocked { queueForFlush() }
    }

    /// Writes the pending output, reads nothing more, and closes after `restFor`. If too many connections already rest, it does the same as
    /// `closeAfterFlush`.
    public func closeAfterLinger() {
        guard phase == .open else { return }
        guard loop.mayRest() else { return closeAfterFlush() }
        phase = .resting
        lingerTimer = loop.schedule(after: limits.restFor) { [weak self] in self?.finish(.local) }
        updateInterest()
        if !isBlocked { queueForFlush() }
    }

    private func finish(_ reason: CloseReason) {
        guard phase != .closed else { return }
        if phase == .resting { loop.hasRested() }
        phase = .closed
        if isPriority { loop.setPriority(self, false) }
        if let lingerTimer { loop.cancel(lingerTimer) }
        loop.unregister(raw)
        socket = nil
        output = OutputQueue()
        sealed = OutputQueue()
        muchOutput = 0
        observeOutput = nil
        loop.addToClosings(self, tlsFailure.map(CloseReason.insecure) ?? reason)
    }

    /// Takes the socket from this loop, so that another loop can adopt it. The handler gets no further calls.
    /// Returns nil if the connection is no longer open. Do not call it from `received`: decrypted input may still wait.
    public func detach() -> DetachedConnection? {
        guard isOpen, let socket = socket.take() else { return nil }
        if isPriority { loop.setPriority(self, false) }
        loop.unregister(raw)
        (phase, handler) = (.closed, nil)
        return DetachedConnection(
            socket, peer: peer, limits, tls: tls.take(), mayBePlain: mayBePlain, output: output, sealed: sealed)
    }

    /// Closes without calling the handler, because the loop is being destroyed.
    func abandon() {
        phase = .closed
        socket = nil
        (handler, observeOutput) = (nil, nil)
    }

    func deliverClosed(_ reason: CloseReason) {
        let last = handler
        handler = nil
        last?.closed(self, reason)
    }
}
