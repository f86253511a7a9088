internal import Bytes
internal import LinuxSystem
internal import Identifiers
internal import Reactor

/// A connection that a peer has dialed and on which it sends.
///
///     awaiting preface ─► awaiting hello ─► linked        any ─► ended
///                               └─ inquiry ─► answered, ended
final class IncomingLink: ConnectionHandler {
    private enum Phase {
        case awaitingPreface
        case awaitingHello
        case linked(PeerIdentity)
        case ended
    }

    private let links: PeerLinks
    let connection: Connection
    private var phase = Phase.awaitingPreface
    private var decoder = FrameDecoder()
    private var assembler = FrameAssembler()
    /// Payload bytes of parts that were received and not confirmed yet.
    private var partsUnreported = 0
    private var timer: TimerID?
    private var record: PeerRecord?

    init(_ connection: Connection, of links: PeerLinks) {
        self.connection = connection
        self.links = links
    }

    var sender: PeerIdentity? {
        if case .linked(let identity) = phase { identity } else { nil }
    }

    func awaitGreeting() {
        links.watchForSilence(connection)
        timer = links.loop.schedule(after: links.limits.greetWithin) { [weak self] in self?.end() }
    }

    /// Sends the reason for the rejection and closes the connection.
    func rejectPeer(_ rejection: HandshakeError) {
        links.log("rejected the connection from \(connection.peer): \(rejection)")
        connection.withOutput { output in
            if isAwaitingPreface { Preface.current.append(to: &output) }
            FrameHeader.appendFrame(.rejection, group: 0, to: &output) { $0.append(rejection.rawValue) }
        }
        leavePhase()
        connection.closeAfterFlush()
    }

    private func serveClusterInfo() {
        guard let account = links.account() else { return rejectPeer(.notReady) }
        connection.withOutput { output in
            FrameHeader.appendFrame(.account, group: 0, to: &output) { $0.append(contentsOf: account) }
        }
        leavePhase()
        connection.closeAfterFlush()
    }

    func end() {
        leavePhase()
        connection.close()
    }

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
        // An injected fault drops or delays whole frames.
        if case .linked(let sender) = phase, links.faults?[sender.member] == nil {
            links.handler?.isSending(sender.member)
        }
        do throws(FrameError) {
            try decoder.decode(bytes) { item in
                take(item)
                if case .ended = phase { return false }
                return true
            }
        } catch {
            links.log("closed the connection from \(connection.peer): \(error)")
            end()
        }
    }

    func closed(_ connection: Connection, _ reason: CloseReason) {
        if case .insecure(let failure) = reason {
            links.log("TLS handshake with \(connection.peer) failed: \(failure)")
        }
        leavePhase()
    }

    private var isAwaitingPreface: Bool {
        if case .awaitingPreface = phase { true } else { false }
    }

    private func take(_ item: FrameDecoder.Item) {
        switch (phase, item) {
        case (.awaitingPreface, .preface(let preface)):
            guard preface.commonVersion(with: .current) != nil else { return rejectPeer(.noCommonVersion) }
            connection.withOutput { Preface.current.append(to: &$0) }
            phase = .awaitingHello
        case (.awaitingHello, .frame(let header, _)) where header.kind == .infoRequest: serveClusterInfo()
        case (.awaitingHello, .frame(let header, let payload)):
            guard header.kind == .hello, let hello = Hello(parsing: payload) else { return rejectPeer(.malformedHello) }
            if let rejection = links.rejectionReason(for: hello) {
                links.countRejection(of: hello.sender.member, rejection)
                return rejectPeer(rejection)
            }
            welcome(hello)
        case (.linked(let sender), .frame(let header, let payload)) where header.kind == .part:
            takePart(header, payload, from: sender)
        case (.linked(let sender), .frame(let header, let payload)):
            guard header.kind.isForUsers else {
                links.log(
                    "closed the connection from \(sender.member): unexpected frame of kind \(header.kind.rawValue)")
                return end()
            }
            deliver(payload, header.kind, header.group, from: sender)
        case (.awaitingPreface, .frame), (.awaitingHello, .preface), (.linked, .preface), (.ended, _): end()
        }
    }

    private func takePart(_ header: FrameHeader, _ part: UnsafeRawBufferPointer, from sender: PeerIdentity) {
        do throws(FrameError) {
            let whole = try assembler.take(part)
            reportTaken(part.count - FrameAssembler.headerBytes, isLast: whole != nil)
            guard let whole else { return }
            whole.payload.withUnsafeBytes { deliver($0, whole.kind, header.group, from: sender) }
        } catch {
            links.log("closed the connection from \(sender.member): \(error)")
            end()
        }
    }

    private func reportTaken(_ count: Int, isLast: Bool) {
        partsUnreported += count
        guard isLast || partsUnreported >= TransportLimits.partsUnreportedMax else { return }
        connection.withOutput { output in
            FrameHeader.appendFrame(.partsTaken, group: 0, to: &output) { $0.appendBigEndian(UInt32(partsUnreported)) }
        }
        partsUnreported = 0
    }

    private func deliver(
        _ payload: UnsafeRawBufferPointer, _ kind: FrameKind, _ group: UInt32, from sender: PeerIdentity
    ) {
        record?.counters.framesReceived += 1
        record?.counters.bytesReceived += UInt64(payload.count)
        if let fault = links.faults?[sender.member] {
            return links.receive(payload, kind, group, from: sender, with: fault)
        }
        links.handler?.received(payload, kind: kind, group: group, from: sender)
    }

    private func welcome(_ hello: Hello) {
        stopGreeting()
        phase = .linked(hello.sender)
        record = links.record(of: hello.sender.member)
        connection.isPriority = true
        let response = Hello(
            sender: links.identity, to: hello.sender.member, nonce: links.random.next(), inReplyTo: hello.nonce)
        connection.withOutput { output in
            FrameHeader.appendFrame(.welcome, group: 0, to: &output) { response.append(to: &$0) }
        }
        links.adopt(self, from: hello.sender.member)
    }

    private func leavePhase() {
        stopGreeting()
        if case .linked(let sender) = phase { links.forget(self, from: sender.member) }
        phase = .ended
    }

    private func stopGreeting() {
        guard let timer else { return }
        links.loop.cancel(timer)
        self.timer = nil
        links.greetingEnded(self)
    }
}
