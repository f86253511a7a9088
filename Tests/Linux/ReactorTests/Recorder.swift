import LinuxSystem
import Reactor
import TLS
import Testing
import TimeTestKit

/// A handler that records events and can react to them.
final class Recorder: ConnectionHandler {
    var bytes: [UInt8] = []
    var largestRead = 0
    var finished = 0
    var writables = 0
    var reasons: [CloseReason] = []
    var onReceived: ((UnsafeRawBufferPointer, Connection) -> Void)?
    var onFinished: ((Connection) -> Void)?
    var onClosed: (() -> Void)?

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
        self.bytes += bytes
        largestRead = max(largestRead, bytes.count)
        onReceived?(bytes, connection)
    }

    func peerFinished(_ connection: Connection) {
        finished += 1
        if let onFinished { onFinished(connection) } else { connection.closeAfterFlush() }
    }

    func writable(_ connection: Connection) { writables += 1 }

    func closed(_ connection: Connection, _ reason: CloseReason) {
        reasons.append(reason)
        onClosed?()
    }
}

extension EventLoop {
    /// Runs turns until the condition is true. Returns false if that takes longer than `limit`.
    func turn(within limit: Duration = .testTimeout, until condition: () -> Bool) throws -> Bool {
        let clock = ContinuousClock()
        let end = clock.now + limit
        while !condition() {
            if clock.now > end { return false }
            try turn(waitingAtMost: .milliseconds(5))
        }
        return true
    }
}

extension ConnectionLimits {
    /// A closing connection waits for its peer without a timeout, so the reason for its end does not depend on time.
    static var lingeringForever: ConnectionLimits {
        var limits = ConnectionLimits()
        limits.lingerFor = .forever
        return limits
    }
}

/// Both ends of a connection on one loop.
struct Pair {
    let loop: EventLoop
    let listener: Listener
    let client: Connection
    let server: Connection
    let clientSide = Recorder()
    let serverSide = Recorder()

    init(
        on loop: EventLoop, clientLimits: ConnectionLimits = .lingeringForever,
        serverLimits: ConnectionLimits = .lingeringForever, serverTLS: TLSContext? = nil, clientTLS: TLSSession? = nil
    ) throws {
        self.loop = loop
        var accepted: Connection?
        var connected: Connection?
        let (clientSide, serverSide) = (clientSide, serverSide)
        listener = try loop.listen(on: .loopback(port: 0), limits: serverLimits, tls: serverTLS) {
            $0.handler = serverSide
            accepted = $0
        }
        loop.connect(to: listener.address, within: .forever, limits: clientLimits, tls: clientTLS) { outcome in
            guard case .connected(let connection) = outcome else { return }
            connection.handler = clientSide
            connected = connection
        }
        _ = try loop.turn { accepted != nil && connected != nil }
        server = try #require(accepted)
        client = try #require(connected)
    }

    /// Makes the server echo the client's data, in pieces of many sizes. Returns the sent data when all of it has come back.
    func echo() throws -> [UInt8] {
        serverSide.onReceived = { bytes, connection in connection.write(bytes) }
        var sent: [UInt8] = []
        for size in [1, 2, 1000, 300_000, 5, 1_000_000] {
            let bytes = (0..<size).map { UInt8(truncatingIfNeeded: $0 &* 7 &+ size) }
            sent += bytes
            client.write(bytes)
        }
        // Ends the test here, because Swift Testing would need many minutes to print the difference between two such arrays.
        let isComplete = try loop.turn { clientSide.bytes.count >= sent.count }
        try #require(isComplete)
        return sent
    }
}
