internal import EtcdAPI
internal import GRPC
internal import HPACK
internal import HTTP2
internal import HoldfastAPI
internal import Protobuf
internal import Server

/// Bytes from a gRPC client to a member, after the HTTP/2 connection preface.
enum GRPCServerTarget {
    static let target = FuzzTarget(
        "grpc-server", "what a client of gRPC sends, also compressed",
        dictionary: ["grpc-encoding", "gzip", "deflate", "grpc-timeout", "application/grpc", "99999999H"], seeds: seeds,
        check: check)

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        let input = StreamInput(input)
        var whole = GRPCMember(input)
        try whole.receive(Array(input.bytes))
        var cut = GRPCMember(input)
        try input.forEachPiece { try cut.receive($0) }
        // If the server rejects a call before its last piece has arrived, it resets the stream and ignores later frames on it. After a complete call
        // such frames end the connection. So only the events common to both runs are compared.
        let count = cut.isOver == whole.isOver ? Int.max : min(cut.notesBeforeEnd.count, whole.notesBeforeEnd.count)
        try requireSame(
            Array(cut.notesBeforeEnd.prefix(count)), Array(whole.notesBeforeEnd.prefix(count)),
            "calls in pieces are the same as whole ones")
        try whole.end()
        try cut.end()
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        let bodies = [
            HTTP2Seeds.message(RangeRequest(key: Array("key".utf8)).encoded()),
            HTTP2Seeds.message([10, 1, 97]) + HTTP2Seeds.message([]),
            HTTP2Seeds.message(gzip, isCompressed: true),
        ]
        return StreamInput.seeds(bodies.flatMap { HTTP2Seeds.clientStreams($0) }, modes: [0, 1])
    }

    /// The four letters "etcd", compressed.
    private static let gzip: [UInt8] = [
        0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 3, 0x4B, 0x2D, 0x49, 0x4E, 1, 0, 0x84, 0x85, 0x4B, 0x7A, 4, 0, 0, 0,
    ]
}

/// The server's side of a connection. Records all events and responds to calls in several ways.
private struct GRPCMember: ~Copyable {
    enum Note: Equatable {
        case request(UInt32, method: Int, [UInt8], deadline: UInt64?)
        case call(UInt32, method: Int)
        case message(UInt32, [UInt8])
        case halfClosed(UInt32)
        case plain(UInt32, HeaderList?, endStream: Bool)
        case content(UInt32, [UInt8], isLast: Bool)
        case cancelled(UInt32)
        case writable(UInt32)
        case closed(Closure)
    }

    private static let methods = MethodTable(
        AnyMethod.all.map { method in
            let kind: MethodTable.Kind =
                switch method.streaming {
                case .unary: .unary
                case .serverStreaming: .serverStreaming
                case .bidirectional: .clientStreaming
                }
            return .init(service: String(method.service), name: String(method.name), kind: kind)
        })

    private(set) var notes: [Note] = []
    private var connection: ServerConnection
    private var now: UInt64 = 1_000_000_000_000
    private let respondsLate: Bool

    init(_ input: StreamInput) {
        connection = ServerConnection(
            methods: Self.methods, decompression: .system, servesPlainHTTP: input.mode & 2 != 0, now: now)
        respondsLate = input.mode & 1 != 0
        HTTP2Seeds.greeting.withUnsafeBytes { bytes in
            var input = bytes
            while connection.poll(&input, now: now) != nil {}
        }
    }

    var isOver: Bool { connection.isOver }

    /// The events without the calls that ended with the connection.
    var notesBeforeEnd: ArraySlice<Note> {
        guard isOver else { return notes[...] }
        var rest = notes[...]
        while let last = rest.last {
            switch last {
            case .cancelled, .closed: rest.removeLast()
            default: return rest
            }
        }
        return rest
    }

    mutating func receive(_ bytes: [UInt8]) throws {
        bytes.withUnsafeBytes { buffer in
            var input = buffer
            while let event = connection.poll(&input, now: now) { take(event) }
        }
        try require(
            connection.callBytes + connection.heldBytes <= 1 << 20,
            "a few kilobytes of requests hold less than a mebibyte")
        try require(connection.pendingOutputBytes <= 2 << 20, "the output is not larger than allowed")
    }

    private mutating func take(_ event: ServerEvent) {
        switch event {
        case .request(let call, let method, let message):
            let deadline = connection.deadline(of: call)
            notes.append(.request(call.number, method: method, Array(message), deadline: deadline))
            respond(call)
        case .call(let call, let method):
            notes.append(.call(call.number, method: method))
            _ = connection.metadata(of: call)?.all("trace-bin")
        case .message(let call, let message):
            notes.append(.message(call.number, Array(message)))
            connection.sendMessage(call, [1, 2, 3])
        case .halfClosed(let call):
            notes.append(.halfClosed(call.number))
            if !respondsLate { connection.finish(call, .ok) }
        case .plainRequest(let call, let endStream):
            notes.append(.plain(call.number, connection.fields(of: call), endStream: endStream))
            if endStream { connection.sendPlainHead(call, HTTP2Seeds.responses[2], endStream: true) }
        case .content(let call, let bytes, let isLast):
            if case .content(call.number, let former, isLast: false)? = notes.last {
                notes[notes.count - 1] = .content(call.number, former + bytes, isLast: isLast)
            } else {
                notes.append(.content(call.number, Array(bytes), isLast: isLast))
            }
        case .cancelled(let call):
            notes.append(.cancelled(call.number))
            connection.finish(call, Status(.cancelled))
        case .writable(let call): notes.append(.writable(call.number))
        case .closed(let closure): notes.append(.closed(closure))
        }
    }

    private mutating func respond(_ call: CallID) {
        switch call.number / 2 % 4 {
        case 0: connection.respond(call, Array("response".utf8))
        case 1: connection.finish(call, Status(.notFound, "not found: ä"))
        case 2 where respondsLate: connection.sendInitialMetadata(call)
        default: connection.respond(call, [UInt8](repeating: 7, count: 20_000))
        }
    }

    /// Advances the time, then closes the socket. No call may remain open.
    mutating func end() throws {
        now += 5_000_000_000
        connection.checkDeadlines(now: now)
        try receive([])
        var output: [UInt8] = []
        connection.takeOutput(into: &output, now: now)
        try receive([])
        connection.socketClosed()
        try receive([])
        try require(connection.isOver, "a connection without a socket is over")
        guard !respondsLate else { return }
        try require(connection.callCount == 0, "no call outlives its connection and its response")
    }
}
