internal import Bytes
internal import HPACK
internal import HTTP2

/// An HTTP/2 client and server of this package, connected to each other. The input is a list of operations on them, two bytes each.
///
/// Windows and queues are small, so that a few operations fill them. Neither end may report an error of the other, and all data must arrive
/// as it was sent.
enum HTTP2PairTarget {
    static let target = FuzzTarget(
        "http2-pair", "what two owners of one HTTP/2 connection do", inputBytesMax: 400, seeds: seeds, check: check)

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        var client = HTTP2End(.client)
        var server = HTTP2End(.server)
        for place in stride(from: 0, to: input.count - 1, by: 2) {
            let (step, argument) = (input[place], Int(input[place + 1]))
            switch step % 16 {
            case 0, 1: client.open(endStream: step & 16 != 0 && argument & 1 == 1)
            case 2, 3: client.send(argument, endStream: step & 64 != 0)
            case 4, 5: server.send(argument, endStream: step & 64 != 0)
            case 6: server.respond(argument)
            case 7: server.finish(argument)
            case 8, 9: try client.hand(1 + argument * 40, to: &server)
            case 10, 11: try server.hand(1 + argument * 40, to: &client)
            case 12: client.consume()
            case 13: server.consume()
            case 14: if step & 32 != 0 { client.reset(argument) } else { server.reset(argument) }
            default: if argument > 250 { server.shutDown() }
            }
        }
        // Once both ends read, all pending data must arrive. Each round transfers half a window; there are enough rounds for everything the
        // operations can send.
        for _ in 0..<5_000 {
            client.consume()
            server.consume()
            let moved = try client.hand(.max, to: &server) + server.hand(.max, to: &client)
            if moved == 0 { break }
        }
        try client.checkArrival(of: server)
        try server.checkArrival(of: client)
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        let greeting: [UInt8] = [8, 255, 10, 255]
        let call: [UInt8] = [0, 0, 2, 50, 66, 50, 8, 255, 6, 1, 4, 200, 7, 1, 10, 255, 12, 0, 13, 0]
        return [
            greeting + call, greeting + call + call + call,
            greeting + [0, 0, 0, 0, 0, 0, 8, 9, 8, 1, 2, 255, 2, 1, 14, 1],
            greeting + [16, 1, 8, 255, 6, 1, 4, 255, 4, 255, 4, 255, 68, 255, 10, 3, 10, 30, 12, 0, 46, 1, 15, 255],
        ]
    }
}

/// One end of the connection, with the data that it sent and received.
private struct HTTP2End: ~Copyable {
    private struct Content {
        var sent = 0
        var received = 0
        var isEnded = false
        var hasEnd = false
        var isReset = false
        /// Whether headers were sent. They open a request.
        var hasBegun = false
    }

    private var connection: HTTP2.Connection
    private let role: HTTP2.Connection.Role
    private var streams: [UInt32: Content] = [:]
    private var order: [UInt32] = []
    private var unconsumed: [(StreamID, Int)] = []
    private var output: [UInt8] = []
    private static let now: UInt64 = 1_000_000_000

    init(_ role: HTTP2.Connection.Role) {
        var limits = HTTP2.Limits()
        limits.streamsMax = 5
        limits.streamWindowBytes = role == .client ? 700 : 300
        limits.streamQueueBytesMax = 2_000
        limits.outputBytesMax = 3_000
        self.role = role
        connection = HTTP2.Connection(role: role, limits: limits, now: Self.now)
    }

    private func stream(_ argument: Int) -> UInt32? { order.isEmpty ? nil : order[argument % order.count] }

    /// Data whose bytes depend on their offset, so that lost or duplicated pieces are detected.
    private static func pattern(_ stream: UInt32, _ range: Range<Int>) -> [UInt8] {
        range.map { UInt8(truncatingIfNeeded: $0 &* 7 &+ Int(stream)) }
    }

    // MARK: Operations

    mutating func open(endStream: Bool) {
        guard let stream = connection.open(HTTP2Seeds.requests[0], endStream: endStream) else { return }
        streams[stream.number] = Content(isEnded: endStream, hasBegun: true)
        order.append(stream.number)
    }

    mutating func respond(_ argument: Int) {
        guard let stream = stream(argument), streams[stream]?.hasBegun == false else { return }
        streams[stream]?.hasBegun = true
        connection.sendHeaders(StreamID(number: stream), HTTP2Seeds.responses[0], endStream: false)
    }

    mutating func send(_ argument: Int, endStream: Bool) {
        guard let stream = stream(argument), let content = streams[stream], content.hasBegun, !content.isEnded else {
            return
        }
        let count = argument * 11
        let bytes = Self.pattern(stream, content.sent..<(content.sent + count))
        switch connection.sendData(StreamID(number: stream), bytes, endStream: endStream) {
        case .accepted, .congested:
            streams[stream]?.sent += count
            streams[stream]?.isEnded = endStream
        case .rejected, .gone: break
        }
    }

    mutating func finish(_ argument: Int) {
        guard let stream = stream(argument), let content = streams[stream], content.hasBegun, !content.isEnded else {
            return
        }
        if connection.sendTrailers(StreamID(number: stream), HTTP2Seeds.responses[1]) == .accepted {
            streams[stream]?.isEnded = true
        }
    }

    mutating func reset(_ argument: Int) {
        guard let stream = stream(argument), streams[stream]?.isReset == false else { return }
        streams[stream]?.isReset = true
        connection.reset(StreamID(number: stream), .cancel)
    }

    mutating func consume() {
        for (stream, count) in unconsumed { connection.consumed(stream, bytes: count) }
        unconsumed = []
    }

    mutating func shutDown() { connection.shutDown() }

    // MARK: Receiving

    /// Passes at most the given number of bytes to the other end and returns the number.
    @discardableResult
    mutating func hand(_ count: Int, to other: inout HTTP2End) throws -> Int {
        connection.takeOutput(into: &output, now: Self.now)
        let piece = Array(output.prefix(count))
        output.removeFirst(piece.count)
        try poll([])
        try other.poll(piece)
        return piece.count
    }

    private mutating func poll(_ bytes: [UInt8]) throws {
        try bytes.withUnsafeBytes { buffer in
            var input = buffer
            while let event = connection.poll(&input, now: Self.now) { try take(event) }
        }
    }

    private mutating func take(_ event: Event) throws {
        switch event {
        case .headers(let stream, let endStream):
            if streams[stream.number] == nil {
                streams[stream.number] = Content()
                order.append(stream.number)
            }
            if endStream { streams[stream.number]?.hasEnd = true }
        case .data(let stream, let bytes, let endStream):
            let start = streams[stream.number]?.received ?? 0
            let expected = Self.pattern(stream.number, start..<(start + bytes.count))
            try require(bytes.elementsEqual(expected), "the content of stream \(stream.number) comes in order")
            streams[stream.number]?.received += bytes.count
            if endStream { streams[stream.number]?.hasEnd = true }
            unconsumed.append((stream, bytes.count))
        case .trailers(let stream): streams[stream.number]?.hasEnd = true
        case .reset(let stream, let code):
            let isKnown = [.cancel, .noError, .refusedStream].contains(code)
            try require(isKnown, "the \(role) resets no stream of its own kind with \(code)")
            streams[stream.number]?.isReset = true
            connection.release(stream)
        case .closed(let closure):
            try require(
                closure.code == .noError, "the \(role) has no fault to find: \(closure.code), \(closure.reason)")
        case .writable, .ready, .goAway, .capacity: break
        }
    }

    /// Checks that every stream that was not reset has received all data sent on it.
    func checkArrival(of other: borrowing HTTP2End) throws {
        guard !connection.isOver, !other.connection.isOver else { return }
        for (stream, content) in other.streams where !content.isReset && streams[stream]?.isReset == false {
            // RFC 9113 §8.1: after a complete response the rest of the request may be dropped.
            if other.role == .client, content.hasEnd { continue }
            let received = streams[stream]?.received ?? 0
            try require(
                received == content.sent, "stream \(stream) has \(received) of \(content.sent) bytes in the end")
            if content.isEnded { try require(streams[stream]?.hasEnd == true, "the end of stream \(stream) arrives") }
        }
    }
}
