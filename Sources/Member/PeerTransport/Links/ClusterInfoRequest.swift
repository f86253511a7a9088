public import Reactor

/// Asks the member at a peer address for information about its cluster. Used by a member that does not know its own ID yet.
///
///     dialling ─► asking ─► over
///
/// The completion is called once, on the event loop, unless the request is cancelled before.
public final class ClusterInfoRequest: ConnectionHandler {
    public enum Outcome: Hashable, Sendable {
        /// The response of the member: the result of its ``PeerLinks/account``.
        case account([UInt8])
        case refused(HandshakeError)
        /// No response, or a response in another protocol. Contains a description.
        case failed(String)
    }

    private enum Phase {
        case dialling(DestinationAttempt)
        case requesting(Connection, TimerID)
        case over
    }

    private let loop: EventLoop
    private let limits: TransportLimits
    private var phase = Phase.over
    private var decoder = FrameDecoder(greetingBytesMax: TransportLimits.clusterInfoBytesMax)
    private var completion: ((Outcome) -> Void)?

    public init(
        of place: PeerEndpoint, on loop: EventLoop, limits: TransportLimits = TransportLimits(),
        completion: @escaping (Outcome) -> Void
    ) {
        self.loop = loop
        self.limits = limits
        self.completion = completion
        var options = DestinationAttempt.Options(within: limits.connectWithin)
        options.makeSession = place.makeSession
        phase = .dialling(loop.connect(to: place.destination, options) { [weak self] in self?.decided($0) })
    }

    public func cancel() {
        completion = nil
        leave()
    }

    private func decided(_ result: Result<Connection, DestinationError>) {
        switch result {
        case .success(let connection): ask(connection)
        case .failure(let failure): end(.failed("\(failure)"))
        }
    }

    private func ask(_ connection: Connection) {
        connection.handler = self
        connection.withOutput { output in
            Preface.current.append(to: &output)
            FrameHeader.appendFrame(.infoRequest, group: 0, to: &output) { _ in }
        }
        let timer = loop.schedule(after: limits.greetWithin) { [weak self] in self?.end(.failed("no response")) }
        phase = .requesting(connection, timer)
    }

    public func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
        do throws(FrameError) {
            try decoder.decode(bytes) { item in
                take(item)
                if case .requesting = phase { return true }
                return false
            }
        } catch {
            end(.failed("\(error)"))
        }
    }

    private func take(_ item: FrameDecoder.Item) {
        switch item {
        case .preface(let preface):
            if preface.commonVersion(with: .current) == nil { end(.refused(.noCommonVersion)) }
        case .frame(let header, let payload):
            switch header.kind {
            case .account: end(.account([UInt8](payload)))
            case .rejection: end(.refused(HandshakeError(parsing: payload)))
            default: end(.failed("invalid response: a frame of kind \(header.kind.rawValue)"))
            }
        }
    }

    public func peerFinished(_ connection: Connection) { end(.failed("connection closed without a response")) }

    public func closed(_ connection: Connection, _ reason: CloseReason) {
        if case .insecure(let failure) = reason { return end(.failed("TLS handshake failed: \(failure)")) }
        end(.failed("connection closed without a response"))
    }

    private func end(_ outcome: Outcome) {
        guard let completion else { return }
        self.completion = nil
        leave()
        completion(outcome)
    }

    private func leave() {
        let left = phase
        phase = .over
        switch left {
        case .dialling(let attempt): attempt.cancel()
        case .requesting(let connection, let timer):
            loop.cancel(timer)
            connection.close()
        case .over: break
        }
    }
}
