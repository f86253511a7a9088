import EtcdAPI
import GRPC
import LinuxSystem
import Protobuf
import Testing
import TimeTestKit

@testable import LocalCluster

/// A client with any number of concurrent calls on one connection. The server alone handles timeouts.
struct Caller: ~Copyable {
    struct Response {
        var messages: [[UInt8]] = []
        var status: Status?
        /// The outcome in the member's error response.
        var outcome: String?
    }

    private let socket: Socket
    private var connection: ClientConnection
    private var results: [CallID: Response] = [:]
    private var isOver = false

    init(_ address: SocketAddress) throws {
        socket = try Self.connect(address)
        var limits = GRPC.Limits()
        limits.messageBytesMax = 4 << 20
        limits.largeMessageBytesMax = 4 << 20
        connection = ClientConnection(authority: "test", limits: limits, now: Clocks.monotonic())
    }

    private static func connect(_ address: SocketAddress) throws -> Socket {
        let socket = try Socket.startConnecting(to: address)
        guard socket.wait(for: .writable, nanosecondsMax: Duration.testTimeout.inNanoseconds), socket.takeError() == nil
        else {
            throw SystemError(.connectionRefused, call: "connect", subject: address.description)
        }
        return socket
    }

    /// Starts a call and sends its only message.
    mutating func begin(
        _ method: AnyMethod, _ request: some ProtobufMessage, metadata: Metadata = Metadata(),
        timeoutNanoseconds: UInt64? = nil
    ) throws -> CallID {
        let id = connection.method(method.path)
        let begun = connection.call(
            id, request.encoded(), metadata: metadata, timeoutNanoseconds: timeoutNanoseconds, now: Clocks.monotonic())
        let call = try #require(begun)
        results[call] = Response()
        return call
    }

    /// Waits until a call has ended.
    mutating func end(of call: CallID) throws -> Response {
        let deadline = Deadline(after: .testTimeout)
        while results[call]?.status == nil {
            guard !deadline.hasPassed, !isOver else { throw SystemError(.timedOut, call: "answer") }
            try exchange(deadline)
        }
        return try #require(results[call])
    }

    /// Starts a call that stays open for `emit`.
    mutating func open(_ method: AnyMethod, metadata: Metadata = Metadata()) throws -> CallID {
        let id = connection.method(method.path)
        let begun = connection.start(id, metadata: metadata, now: Clocks.monotonic())
        let call = try #require(begun)
        results[call] = Response()
        return call
    }

    /// Sends another message on an open call.
    mutating func emit(_ request: some ProtobufMessage, on call: CallID) throws {
        connection.send(call, request.encoded())
        try send()
    }

    /// Signals the end of the messages on an open call.
    mutating func finishSending(on call: CallID) throws {
        connection.halfClose(call)
        try send()
    }

    /// Cancels a call.
    mutating func cancel(_ call: CallID) throws {
        connection.cancel(call)
        // A queued call may start now.
        drain(UnsafeRawBufferPointer(start: nil, count: 0))
        try send()
    }

    /// Stops or resumes the flow control window for responses to a call.
    mutating func pause(_ call: CallID) { connection.pause(call) }
    mutating func resume(_ call: CallID) { connection.resume(call) }

    /// Waits until a call has at least this many messages or has ended, and returns them.
    mutating func messages(of call: CallID, atLeast count: Int) throws -> [[UInt8]] {
        let deadline = Deadline(after: .testTimeout)
        while results[call]?.status == nil, (results[call]?.messages.count ?? 0) < count {
            guard !deadline.hasPassed, !isOver else { throw SystemError(.timedOut, call: "message") }
            try exchange(deadline)
        }
        defer { results[call]?.messages = [] }
        return results[call]?.messages ?? []
    }

    /// Whether a call has ended, according to the data read so far.
    func hasResponse(to call: CallID) -> Bool { results[call]?.status != nil }

    /// Sends all pending output, however long the server takes to read it.
    mutating func send() throws {
        let deadline = Deadline(after: .testTimeout)
        try write()
        while connection.pendingOutputBytes > 0, !deadline.hasPassed, !isOver { try exchange(deadline) }
    }

    private mutating func write() throws {
        guard connection.pendingOutputBytes > 0 else { return }
        let written = try connection.withOutput { output in
            Result { () throws(SystemError) in try socket.write(output) }
        }.get()
        if case .done(let count) = written { connection.markWritten(count, now: Clocks.monotonic()) }
    }

    private mutating func exchange(_ deadline: Deadline) throws {
        try write()
        let readiness: Socket.Readiness = connection.pendingOutputBytes > 0 ? [.readable, .writable] : .readable
        guard socket.wait(for: readiness, nanosecondsMax: deadline.remaining) else { return }
        var bytes = [UInt8](repeating: 0, count: 65_536)
        switch try bytes.withUnsafeMutableBytes({ try socket.read(into: $0) }) {
        case .wouldBlock: return
        case .done(0):
            isOver = true
            connection.socketClosed()
            drain(UnsafeRawBufferPointer(start: nil, count: 0))
        case .done(let count): bytes.withUnsafeBytes { drain(UnsafeRawBufferPointer(rebasing: $0[..<count])) }
        }
    }

    private mutating func drain(_ bytes: UnsafeRawBufferPointer) {
        var input = bytes
        while let event = connection.poll(&input, now: Clocks.monotonic()) {
            switch event {
            case .message(let call, let message): results[call]?.messages.append([UInt8](message))
            case .finished(let call, let status, _):
                results[call]?.status = status
                results[call]?.outcome = connection.received.first("holdfast-outcome").map {
                    String(decoding: $0, as: UTF8.self)
                }
            case .ready, .metadata, .writable, .goAway, .closed: continue
            }
        }
    }
}
