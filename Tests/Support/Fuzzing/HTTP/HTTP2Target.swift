internal import Determinism
internal import HPACK
internal import HTTP2

/// The bytes of one HTTP/2 connection, to a server and to a client.
///
/// With an even mode the connection preface is not part of the input, so that the fuzzer cannot break it.
enum HTTP2Target {
    static let server = FuzzTarget(
        "http2-server", "what a client of HTTP/2 sends", dictionary: dictionary,
        seeds: { StreamInput.seeds(HTTP2Seeds.clientStreams(body), modes: [0, 2]) + greetings },
        check: { try check(StreamInput($0), .server) })

    static let client = FuzzTarget(
        "http2-client", "what a server of HTTP/2 sends", dictionary: dictionary,
        seeds: { StreamInput.seeds(HTTP2Seeds.serverStreams(body), modes: [0, 2, 4]) },
        check: { try check(StreamInput($0), .client) })

    private static let dictionary = ["PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "content-length", ":status", ":path", "te"]
    private static let body = Array("a body of some length".utf8)
    private static let greetings = StreamInput.seeds(
        [HTTP2Seeds.greeting + HTTP2Seeds.clientStreams(body)[0]], modes: [1, 3])

    private static func check(_ input: StreamInput, _ role: HTTP2.Connection.Role) throws {
        var whole = HTTP2Owner(role, input)
        try whole.receive(Array(input.bytes))
        var cut = HTTP2Owner(role, input)
        try input.forEachPiece { try cut.receive($0) }
        try requireSame(cut.notes, whole.notes, "a stream in pieces gives the same events as a whole one")
        try whole.end()
        try cut.end()
        // Runs the input again with output, timeouts and other operations in between. There is nothing to compare, but the limits must hold.
        var busy = HTTP2Owner(role, input)
        try input.forEachPiece { piece in
            try busy.receive(piece)
            try busy.interfere()
        }
        try busy.end()
    }
}

/// Responds to some requests of a connection, and records all events.
struct HTTP2Owner: ~Copyable {
    enum Note: Equatable {
        case headers(UInt32, HeaderList, endStream: Bool)
        /// Consecutive pieces of a body are combined.
        case data(UInt32, [UInt8], endStream: Bool)
        case trailers(UInt32, HeaderList)
        case reset(UInt32, ErrorCode)
        case writable(UInt32)
        case ready
        case goAway(UInt32, ErrorCode)
        case capacity
        case closed(Closure)
    }

    private(set) var notes: [Note] = []
    private var connection: HTTP2.Connection
    private var choices: SplitMix64
    private let limits: HTTP2.Limits
    private let role: HTTP2.Connection.Role
    private var now: UInt64 = 1_000_000_000_000
    private var output: [UInt8] = []
    /// Streams that this side has closed or reset.
    private var ended: Set<UInt32> = []
    private var reset: Set<UInt32> = []
    /// Decodes the output of the connection.
    private var reader = HeaderDecoder(listBytesMax: .max, fieldsMax: .max)

    init(_ role: HTTP2.Connection.Role, _ input: StreamInput) {
        var limits = HTTP2.Limits()
        limits.streamsMax = 20
        self.limits = limits
        self.role = role
        choices = input.choices
        connection = HTTP2.Connection(role: role, limits: limits, now: now)
        if input.mode & 1 == 0 {
            let greeting = HTTP2Seeds.greeting.dropFirst(role == .server ? 0 : HTTP2Seeds.preface.count)
            Array(greeting).withUnsafeBytes { bytes in
                var input = bytes
                while connection.poll(&input, now: now) != nil {}
            }
        }
        guard role == .client else { return }
        for (index, request) in HTTP2Seeds.requests.enumerated() {
            guard let stream = connection.open(request, endStream: index == 2) else { continue }
            connection.sendData(stream, [1, 2, 3], endStream: index == 1)
        }
    }

    mutating func receive(_ bytes: [UInt8]) throws {
        bytes.withUnsafeBytes { buffer in
            var input = buffer
            while let event = connection.poll(&input, now: now) { take(event) }
        }
        try require(connection.streamCount <= limits.streamsMax, "no more streams are open than allowed")
        try require(
            connection.pendingOutputBytes <= 2 * limits.outputBytesMax, "the output is not larger than allowed")
    }

    private mutating func take(_ event: Event) {
        switch event {
        case .headers(let stream, let endStream):
            notes.append(.headers(stream.number, connection.fields, endStream: endStream))
            if endStream || stream.number % 3 == 0 { respond(stream) }
        case .data(let stream, let bytes, let endStream):
            note(stream.number, Array(bytes), endStream: endStream)
            connection.consumed(stream, bytes: bytes.count)
            if endStream { respond(stream) }
        case .trailers(let stream):
            notes.append(.trailers(stream.number, connection.fields))
            respond(stream)
        case .reset(let stream, let code):
            notes.append(.reset(stream.number, code))
            connection.release(stream)
        case .writable(let stream): notes.append(.writable(stream.number))
        case .ready: notes.append(.ready)
        case .goAway(let last, let code): notes.append(.goAway(last.number, code))
        case .capacity: notes.append(.capacity)
        case .closed(let closure): notes.append(.closed(closure))
        }
    }

    private mutating func note(_ stream: UInt32, _ bytes: [UInt8], endStream: Bool) {
        if case .data(stream, let former, endStream: false)? = notes.last {
            notes[notes.count - 1] = .data(stream, former + bytes, endStream: endStream)
        } else {
            notes.append(.data(stream, bytes, endStream: endStream))
        }
    }

    private mutating func respond(_ stream: StreamID) {
        guard role == .server else { return }
        switch stream.number / 2 % 4 {
        case 0:
            connection.sendHeaders(stream, HTTP2Seeds.responses[0], endStream: false)
            connection.sendData(stream, [UInt8](repeating: 7, count: 300), endStream: false)
            connection.sendTrailers(stream, HTTP2Seeds.responses[1])
        case 1: connection.sendHeaders(stream, HTTP2Seeds.responses[2], endStream: true)
        case 2: connection.reset(stream, .cancel)
        default: break
        }
    }

    /// Runs operations that are allowed at any time, also on streams that do not exist.
    mutating func interfere() throws {
        let stream = StreamID(number: UInt32.random(in: 0...12, using: &choices))
        switch Int.random(in: 0..<12, using: &choices) {
        case 0: connection.reset(stream, .cancel)
        case 1: connection.sendHeaders(stream, HTTP2Seeds.responses[0], endStream: false)
        case 2: connection.sendData(stream, [UInt8](repeating: 7, count: 70_000), endStream: false)
        case 3: connection.sendTrailers(stream, HTTP2Seeds.responses[1])
        case 4: connection.release(stream)
        case 5: connection.openWindow(of: stream, to: 1 << 20)
        case 6:
            now += UInt64.random(in: 0...3_000_000_000, using: &choices)
            connection.checkDeadlines(now: now)
        case 7: if stream.number == 0 { connection.shutDown() }
        default: try takeOutput()
        }
        try receive([])
    }

    /// Ends the input. All output of the connection must be decodable.
    mutating func end() throws {
        now += 1_000_000_000_000
        connection.checkDeadlines(now: now)
        try receive([])
        connection.socketClosed()
        try receive([])
        try takeOutput()
        try require(connection.isOver, "a connection without a socket is over")
        let endings = notes.count { if case .closed = $0 { true } else { false } }
        try require(endings == 1, "a connection ends once")
    }

    private mutating func takeOutput() throws {
        connection.takeOutput(into: &output, now: now)
        var rest = output[...]
        if role == .client, rest.starts(with: HTTP2Seeds.preface) { rest = rest.dropFirst(HTTP2Seeds.preface.count) }
        var block: [UInt8] = []
        while !rest.isEmpty {
            try require(rest.count >= 9, "whole frames are written")
            let header = Array(rest.prefix(9))
            let length = Int(header[0]) << 16 | Int(header[1]) << 8 | Int(header[2])
            rest = rest.dropFirst(9)
            try require(rest.count >= length, "whole frames are written")
            let payload = rest.prefix(length)
            rest = rest.dropFirst(length)
            try checkOrder(header)
            guard header[3] == 1 || header[3] == 9 else {
                try require(block.isEmpty, "nothing is written within a header block")
                continue
            }
            block += payload
            guard header[4] & 4 != 0 else { continue }
            var list = HeaderList()
            do {
                try block.withUnsafeBytes { try reader.decode($0, into: &list) }
            } catch {
                throw BrokenProperty("a header block that was written is rejected: \(error)")
            }
            block = []
        }
        output = []
    }

    /// RFC 9113 §5.1: no data after the end of a stream, and no frames after a reset.
    private mutating func checkOrder(_ header: [UInt8]) throws {
        let stream = header[5...].reduce(0) { $0 << 8 | UInt32($1) }
        guard stream != 0 else { return }
        try require(!reset.contains(stream), "nothing is written to stream \(stream) after its reset")
        switch header[3] {
        case 0, 1:
            try require(!ended.contains(stream), "stream \(stream) has no content after its end")
            if header[4] & 1 != 0 { ended.insert(stream) }
        case 3: reset.insert(stream)
        default: break
        }
    }
}
