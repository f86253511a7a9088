internal import WebSocket

/// Frames from a WebSocket client.
enum WebSocketTarget {
    static let target = FuzzTarget("websocket", "frames of a WebSocket client", seeds: seeds, check: check)

    /// The outcome of a connection, which must not depend on how its bytes are split.
    private struct Result: Equatable {
        var messages: [[UInt8]] = []
        var pongs: [[UInt8]] = []
        var written: [UInt8] = []
        var isOver = false
    }

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        let input = StreamInput(input)
        let whole = run([Array(input.bytes)], closes: input.mode & 1 != 0)
        var pieces: [[UInt8]] = []
        input.forEachPiece { pieces.append($0) }
        let cut = run(pieces, closes: input.mode & 1 != 0)
        try require(cut.messages == whole.messages, "messages in pieces are the same as whole ones")
        try require(
            cut.written == whole.written && cut.isOver == whole.isOver, "a connection in pieces ends as a whole one")
        // If several pings arrive together, the server may respond only to the last.
        try require(cut.pongs.last == whole.pongs.last, "the last ping completes")
        try require(
            whole.messages.reduce(0) { $0 + $1.count } <= input.bytes.count, "messages are not longer than what came")
    }

    private static func run(_ pieces: [[UInt8]], closes: Bool) -> Result {
        var connection = WebSocketConnection()
        var result = Result()
        if closes { result.written += connection.close(WebSocketCloseCode(rawValue: 1_001), "going away") }
        for piece in pieces where !result.isOver {
            let step = connection.receive(piece)
            result.messages += step.messages
            if let pong = step.pong { result.pongs.append(pong) }
            result.written += step.write
            result.isOver = step.isOver
        }
        return result
    }

    private static func frame(_ first: UInt8, _ payload: [UInt8]) -> [UInt8] {
        let mask: [UInt8] = [1, 2, 3, 4]
        let length: [UInt8] =
            payload.count < 126
            ? [0x80 | UInt8(payload.count)] : [0xFE, UInt8(payload.count >> 8), UInt8(payload.count & 0xFF)]
        return [first] + length + mask + payload.enumerated().map { $0.element ^ mask[$0.offset & 3] }
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        let text = Array("{\"create_request\":{}}".utf8)
        let close = frame(0x88, [3, 0xE8] + Array("bye".utf8))
        return StreamInput.seeds([
            frame(0x81, text), frame(0x82, text) + close, frame(0x01, text) + frame(0x89, [1]) + frame(0x80, text),
            frame(0x81, [UInt8](repeating: 97, count: 300)), frame(0x89, [1]) + frame(0x8A, []) + frame(0x88, []),
        ])
    }
}
