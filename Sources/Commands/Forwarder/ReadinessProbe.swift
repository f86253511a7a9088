internal import LinuxSystem
internal import Reactor

/// Reads the status of a member's `/readyz`.
final class ReadinessProbe: ConnectionHandler {
    enum Result {
        case ready
        /// The member reports that it is not ready, or does not respond in time.
        case notReady
        /// It uses TLS, for which the gateway has no certificate, or it has no such page.
        case unsupported
    }

    private static let timeLimit = Duration.seconds(2)
    /// `HTTP/1.1 200`.
    private static let statusBytes = 12

    private var deliver: ((Result) -> Void)?
    private var response: [UInt8] = []

    static func ask(
        _ destination: Destination, named host: String, on loop: EventLoop, _ deliver: @escaping (Result) -> Void
    ) {
        loop.connect(to: destination, DestinationAttempt.Options(within: timeLimit)) { [unowned loop] result in
            guard case .success(let connection) = result else { return deliver(.notReady) }
            let probe = ReadinessProbe()
            (probe.deliver, connection.handler) = (deliver, probe)
            connection.write(Array("GET /readyz HTTP/1.0\r\nHost: \(host)\r\n\r\n".utf8))
            loop.schedule(after: timeLimit) { probe.end(.notReady, connection) }
        }
    }

    private func end(_ result: Result, _ connection: Connection) {
        guard let deliver = deliver.take() else { return }
        connection.close()
        deliver(result)
    }

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
        response += bytes.prefix(Self.statusBytes - response.count)
        guard response.count == Self.statusBytes else { return }
        let status = String(decoding: response.suffix(3), as: UTF8.self)
        end(status == "200" ? .ready : status == "503" ? .notReady : .unsupported, connection)
    }

    func peerFinished(_ connection: Connection) { end(.unsupported, connection) }

    func closed(_ connection: Connection, _ reason: CloseReason) { deliver.take()?(.unsupported) }
}
