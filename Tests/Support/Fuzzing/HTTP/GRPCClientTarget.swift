internal import GRPC
internal import HPACK
internal import HTTP2

/// Bytes from a gRPC server to a client with a few open calls, after the HTTP/2 connection preface.
enum GRPCClientTarget {
    static let target = FuzzTarget(
        "grpc-client", "what a server of gRPC sends", dictionary: ["grpc-status", "grpc-message", "application/grpc"],
        seeds: {
            let body = HTTP2Seeds.message([10, 1, 97]) + HTTP2Seeds.message([])
            return StreamInput.seeds(HTTP2Seeds.serverStreams(body), modes: [0, 1])
        }, check: check)

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        let input = StreamInput(input)
        var whole = GRPCCaller()
        try whole.receive(Array(input.bytes))
        var cut = GRPCCaller()
        try input.forEachPiece { try cut.receive($0) }
        try requireSame(cut.notes, whole.notes, "responses in pieces are the same as whole ones")
        try whole.end()
        try cut.end()
    }
}

/// A client that records all events.
private struct GRPCCaller: ~Copyable {
    enum Note: Equatable {
        case ready
        case metadata(UInt32, Metadata)
        case message(UInt32, [UInt8])
        case finished(UInt32, Status, ClientEvent.Reach, Metadata)
        case writable(UInt32)
        case goAway(ErrorCode)
        case closed(Closure)
    }

    private(set) var notes: [Note] = []
    private var connection: ClientConnection
    private var now: UInt64 = 1_000_000_000_000
    private static let calls = 4

    init() {
        connection = ClientConnection(authority: "localhost:2379", now: now)
        let method = connection.method("/etcdserverpb.KV/Range")
        for call in 0..<Self.calls {
            _ = connection.call(
                method, [1, 2, 3], isLast: call != 1, timeoutNanoseconds: call == 2 ? 1_000_000_000 : nil, now: now)
        }
        let greeting = Array(HTTP2Seeds.greeting.dropFirst(HTTP2Seeds.preface.count))
        greeting.withUnsafeBytes { bytes in
            var input = bytes
            while connection.poll(&input, now: now) != nil {}
        }
    }

    mutating func receive(_ bytes: [UInt8]) throws {
        bytes.withUnsafeBytes { buffer in
            var input = buffer
            while let event = connection.poll(&input, now: now) { take(event) }
        }
        try require(connection.pendingOutputBytes <= 2 << 20, "the output is not larger than allowed")
    }

    private mutating func take(_ event: ClientEvent) {
        switch event {
        case .ready: notes.append(.ready)
        case .metadata(let call): notes.append(.metadata(call.number, connection.received))
        case .message(let call, let message): notes.append(.message(call.number, Array(message)))
        case .finished(let call, let status, let reach):
            notes.append(.finished(call.number, status, reach, connection.received))
        case .writable(let call): notes.append(.writable(call.number))
        case .goAway(let code): notes.append(.goAway(code))
        case .closed(let closure): notes.append(.closed(closure))
        }
    }

    /// Advances the time, then closes the socket. Each call must have ended exactly once.
    mutating func end() throws {
        now += 2_000_000_000
        connection.checkDeadlines(now: now)
        try receive([])
        connection.socketClosed()
        try receive([])
        var finished = [Int](repeating: 0, count: Self.calls + 1)
        for case .finished(let call, _, _, _) in notes { finished[Int(call)] += 1 }
        try require(finished.dropFirst().allSatisfy { $0 == 1 }, "each call ends exactly once")
    }
}
