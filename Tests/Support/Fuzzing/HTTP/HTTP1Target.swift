internal import HTTP1
internal import Server
internal import WebSocket

/// Bytes from an HTTP/1.1 client to the client port or the metrics port.
enum HTTP1Target {
    static let target = FuzzTarget(
        "http1", "what a client of HTTP/1.1 sends",
        dictionary: [
            "\r\n", "\r\n\r\n", "Content-Length: ", "Transfer-Encoding: chunked", "Expect: 100-continue",
            "Connection: close",
            "HTTP/1.0", "Upgrade: websocket", "Sec-WebSocket-Protocol: Bearer, ", "%41", "http://",
        ], seeds: seeds, check: check)

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        let input = StreamInput(input)
        let whole = try HTTP1Exchange(input).receiving([Array(input.bytes)])
        var pieces: [[UInt8]] = []
        input.forEachPiece { pieces.append($0) }
        let cut = try HTTP1Exchange(input).receiving(pieces)
        try require(cut.requests == whole.requests, "requests in pieces are the same as whole ones")
        // Whether a client receives `100 Continue` depends on how much it has sent by then.
        if !whole.expectsContinue {
            try require(cut.written == whole.written, "requests in pieces get the same responses as whole ones")
        }
        for request in whole.requests { try checkWritten(request) }
    }

    /// A request that is parsed, written and parsed again must stay the same.
    private static func checkWritten(_ request: HTTP1Request) throws {
        let framing = ["content-length", "transfer-encoding", "expect", "connection", "host"]
        var plain = request
        plain.fields.removeAll { framing.contains($0.name) }
        if !plain.body.isEmpty { plain.fields.append(HTTP1Field("content-length", "\(plain.body.count)")) }
        plain.fields.append(HTTP1Field("host", "h"))
        let target = plain.path + (plain.query.map { "?" + $0 } ?? "")
        var bytes = Array("\(plain.method) \(target) HTTP/1.\(plain.minorVersion)\r\n".utf8)
        for field in plain.fields { bytes += Array("\(field.name): \(field.value)\r\n".utf8) }
        bytes += Array("\r\n".utf8) + plain.body
        var connection = HTTP1Connection(now: 0)
        let step = connection.receive(bytes, now: 0)
        try require(step.request == plain, "a request that was read and written is the same")
        _ = request.queryValues("revision")
        let values = { (name: String) in request.values(of: name) }
        if WebSocketHandshake.isRequested(values) {
            _ = try? WebSocketHandshake(method: request.method, minorVersion: request.minorVersion, values)
        }
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        let streams = [
            "GET /health HTTP/1.1\r\nHost: localhost:2379\r\nAccept: */*\r\n\r\n",
            "POST /v3/kv/range HTTP/1.1\r\nHost: a\r\nContent-Length: 14\r\n\r\n{\"key\":\"Zm9v\"}GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n",
            "POST /v3/watch HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n5;a=b\r\n{\"a\":\r\n2\r\n1}\r\n0\r\nTrailer: x\r\n\r\n",
            "PUT /a?revision=5&b=%41+c HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\nab",
            "HEAD http://example.org HTTP/1.0\r\nConnection: keep-alive\r\n\r\n\r\nOPTIONS * HTTP/1.0\r\n\r\n",
            "GET /v3/watch HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Protocol: Bearer, abc\r\n\r\n",
        ]
        return StreamInput.seeds(streams.map { Array($0.utf8) }, modes: [0, 1, 2])
    }
}

/// A server that responds to each request, at once or in chunks.
private struct HTTP1Exchange: ~Copyable {
    private(set) var requests: [HTTP1Request] = []
    private(set) var written: [UInt8] = []
    private(set) var expectsContinue = false
    private var connection: HTTP1Connection
    private let streams: Bool

    init(_ input: StreamInput) {
        connection = HTTP1Connection(now: 0)
        streams = input.mode & 1 != 0
    }

    consuming func receiving(_ pieces: [[UInt8]]) throws -> HTTP1Exchange {
        for piece in pieces {
            _ = ProtocolSniffer.decision(on: piece)
            guard connection.wantsBytes else { break }
            take(connection.receive(piece, now: 0))
        }
        take(connection.receiveEnd(now: 0))
        return self
    }

    private mutating func take(_ first: HTTP1Connection.Step) {
        var step = first
        while true {
            written += step.write
            guard let request = step.request else { return }
            requests.append(request)
            if !request.values(of: "expect").isEmpty { expectsContinue = true }
            if streams {
                written += connection.beginStream(200, fields: [HTTP1Field("Content-Type", "text/plain")]).write
                written += connection.write([97, 98]).write
                step = connection.endStream(now: 0)
            } else {
                step = connection.respond(.text(200, "fine\n"), date: nil, now: 0)
            }
        }
    }
}
