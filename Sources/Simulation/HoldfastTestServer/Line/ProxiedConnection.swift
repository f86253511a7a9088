internal import Determinism
internal import Reactor

/// A client's connection and the matching connection to the server.
final class ProxiedConnection: ConnectionHandler {
    private let client: Connection
    private var server: Connection?
    private unowned let exchange: Exchange
    private var requested = FrameScanner(ofClient: true)
    private var responded = FrameScanner(ofClient: false)
    /// Streams that neither side has closed.
    private var streams: Set<UInt32> = []
    /// If set, all streams are reset with this error code at the next frame boundary.
    private var resetCode: UInt32?
    private static let cancel: UInt32 = 8
    /// Delayed responses.
    private var late: [[UInt8]] = []
    private var lastDue = Instant(nanoseconds: 0)
    var hasLostResponse = false

    init(from client: Connection, in exchange: Exchange) {
        self.client = client
        self.exchange = exchange
        client.handler = self
        client.pauseReading()
    }

    func reach(_ server: Connection) {
        guard client.isOpen else { return server.close() }
        self.server = server
        server.handler = self
        client.resumeReading()
    }

    func cut() {
        client.close()
        server?.close()
    }

    /// Resets all open streams, as a proxy does after a timeout.
    func resetStreams(_ code: UInt32) {
        resetCode = code
        if responded.isBetweenFrames { respond([]) }
    }

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
        if connection === client { ask(bytes) } else { respond([UInt8](bytes)) }
    }

    private func ask(_ bytes: UnsafeRawBufferPointer) {
        var rest = bytes
        while let (begin, frame) = requested.next(in: rest) {
            switch note(frame) {
            case nil: break
            case .precede(let action): action()
            case .loseResponse:
                hasLostResponse = true
                // Gives the server enough time to execute the call.
                exchange.loop.schedule(after: .milliseconds(50)) { [weak self] in self?.cut() }
            case .loseCall:
                server?.write(UnsafeRawBufferPointer(rebasing: rest[..<max(0, begin - FrameScanner.headerBytes)]))
                server?.closeAfterFlush()
                return client.close()
            }
            server?.write(UnsafeRawBufferPointer(rebasing: rest[..<begin]))
            rest = UnsafeRawBufferPointer(rebasing: rest[begin...])
        }
        server?.write(rest)
        if server?.isCongested == true { client.pauseReading() }
    }

    /// Records a frame from the client and returns the fault that is planned for it.
    private func note(_ frame: FrameScanner.Frame) -> CallFault? {
        switch frame.kind {
        case .headers:
            streams.insert(frame.stream)
            return exchange.nextFault()
        case .reset: streams.remove(frame.stream)
        case .ping where !frame.isLast && streams.isEmpty: exchange.idlePings += 1
        case .ping, .data, nil: break
        }
        return nil
    }

    private func respond(_ response: [UInt8]) {
        guard !hasLostResponse else { return }
        let bytes = response + resets(after: response)
        if late.isEmpty, exchange.delay == .zero {
            client.write(bytes)
        } else {
            // Responses stay in order, even if the delay becomes shorter.
            lastDue = max(lastDue, exchange.loop.now + exchange.delay)
            late.append(bytes)
            exchange.loop.schedule(at: lastDue) { [weak self] in
                guard let self else { return }
                client.write(late.removeFirst())
            }
        }
        if client.isCongested { server?.pauseReading() }
    }

    /// Returns frames that reset all streams, if a reset is pending and no frame is incomplete.
    private func resets(after bytes: [UInt8]) -> [UInt8] {
        bytes.withUnsafeBytes { bytes in
            var rest = bytes
            while let (end, frame) = responded.next(in: rest) {
                if frame.kind == .reset || frame.isLast && frame.kind != .ping { streams.remove(frame.stream) }
                rest = UnsafeRawBufferPointer(rebasing: rest[end...])
            }
        }
        guard let code = resetCode, responded.isBetweenFrames else { return [] }
        resetCode = nil
        let ended = streams.sorted()
        streams = []
        // Resets the streams at the server too, because no client waits for the responses any more.
        if requested.isBetweenFrames { server?.write(ended.flatMap { FrameScanner.reset($0, Self.cancel) }) }
        return ended.flatMap { FrameScanner.reset($0, code) }
    }

    func writable(_ connection: Connection) {
        if connection === client { server?.resumeReading() } else { client.resumeReading() }
    }

    func closed(_ connection: Connection, _ reason: CloseReason) {
        if connection === client { server?.close() } else { client.closeAfterFlush() }
        exchange.ended(self)
    }
}

/// Finds HTTP/2 frames in the bytes that one side of a connection sends (RFC 9113, section 4.1).
struct FrameScanner {
    struct Frame: Hashable {
        enum Kind: UInt8 { case data = 0, headers = 1, reset = 3, ping = 6 }

        /// Nil for frame types that the proxy ignores.
        var kind: Kind?
        /// The flag END_STREAM, or ACK of a ping.
        var isLast: Bool
        var stream: UInt32
    }

    static let headerBytes = 9

    /// The number of bytes until the next frame starts.
    private var skipped: Int
    private var header: [UInt8] = []

    init(ofClient isClient: Bool) { skipped = isClient ? Self.prefaceBytes : 0 }

    /// Whether a frame can be inserted after the bytes scanned so far.
    var isBetweenFrames: Bool { skipped == 0 && header.isEmpty }

    /// Returns the next frame and the offset after its header; nil if the header is not complete yet.
    mutating func next(in bytes: UnsafeRawBufferPointer) -> (end: Int, frame: Frame)? {
        var place = 0
        while place < bytes.count {
            guard skipped == 0 else {
                let step = min(skipped, bytes.count - place)
                skipped -= step
                place += step
                continue
            }
            header.append(bytes[place])
            place += 1
            guard header.count == Self.headerBytes else { continue }
            defer { header = [] }
            skipped = Int(header[0]) << 16 | Int(header[1]) << 8 | Int(header[2])
            let stream = header[5...].reduce(UInt32(0)) { $0 << 8 | UInt32($1) } & 0x7FFF_FFFF
            return (place, Frame(kind: .init(rawValue: header[3]), isLast: header[4] & 1 == 1, stream: stream))
        }
        return nil
    }

    /// Returns a RST_STREAM frame with an error code.
    static func reset(_ stream: UInt32, _ code: UInt32) -> [UInt8] {
        [0, 0, 4, Frame.Kind.reset.rawValue, 0]
            + [stream, code].flatMap { number in
                [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: number >> $0) }
            }
    }

    private static let prefaceBytes = 24
}
