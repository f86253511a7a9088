internal import Bytes
internal import Determinism
internal import LinuxSystem
internal import Identifiers
internal import Reactor

/// The connection that this member dials to one peer. It is established again after each loss.
///
///     waiting ─► dialling ─► greeting ─► linked ─closed─► dialling at once, if it had been stable
///        ▲           └──────────┴─failed─┐
///        └────────── backoff ◄───────────┘
///
/// Each attempt looks up the host name, except right after the link was lost. Then the address of the lost link is dialed,
/// because only a refusal by that address shows that the peer's process has ended.
final class OutgoingLink: ConnectionHandler {
    private enum Phase {
        case waiting(TimerID)
        case dialling(DestinationAttempt)
        case greeting(Connection, nonce: UInt64, TimerID)
        case linked(Connection, since: Instant)
        case ended
    }

    let member: MemberID
    /// The possible addresses of the peer, at least one. Each failed attempt moves on to the next.
    private var places: [PeerEndpoint]
    private var placeNumber = 0
    private let links: PeerLinks
    private var phase = Phase.ended
    private var decoder = FrameDecoder()
    /// Frames that wait while a long frame is sent in parts.
    private var queue = FrameQueue()
    /// Payload bytes of parts that the peer has not confirmed.
    private var partsUnderWay = 0
    private var backoff: Backoff
    /// The lost link, while a refusal by its address still shows that the peer's process has ended.
    private var lostLink: (address: SocketAddress, at: Instant)?
    /// The last address at which the peer was reached. Reset when its addresses change.
    private var lastKnown: SocketAddress?
    /// Addresses that accepted a connection but were not the peer, latest last.
    private var doubtful = DoubtfulAddresses()
    /// The last message that was logged for each address.
    private var problems: [Int: String] = [:]
    private let record: PeerRecord

    init(to member: MemberID, at places: [PeerEndpoint], of links: PeerLinks) {
        invariant(!places.isEmpty, "a peer is dialled somewhere")
        self.member = member
        self.places = places
        self.links = links
        record = links.record(of: member)
        backoff = Backoff(first: links.limits.backoffFirst, last: links.limits.backoffLast)
    }

    var isLinked: Bool {
        if case .linked = phase { true } else { false }
    }

    /// Nil unless it is linked.
    var connection: Connection? {
        if case .linked(let connection, _) = phase { connection } else { nil }
    }

    var pendingBytes: Int {
        if case .linked(let connection, _) = phase { connection.pendingOutputBytes + queue.bytes } else { 0 }
    }

    func send(
        _ kind: FrameKind, _ group: UInt32, _ precedence: FramePrecedence, _ encode: (inout [UInt8]) -> Void
    ) -> Bool {
        guard case .linked(let connection, _) = phase, connection.isOpen else {
            record.counters.framesDroppedUnlinked += 1
            return false
        }
        let ahead = connection.pendingOutputBytes + (precedence == .overtaking ? 0 : queue.bytes)
        guard ahead == 0 || ahead <= links.queueBytesMax else {
            record.counters.framesDroppedFull += 1
            return false
        }
        var count = 0
        if precedence.waits(behind: queue) {
            var payload: [UInt8] = []
            if case .inOrder(let bytes) = precedence { payload.reserveCapacity(bytes) }
            encode(&payload)
            count = payload.count
            invariant(count <= TransportLimits.payloadBytesMax, "a frame's payload is within its bound")
            queue.append(kind, group: group, payload: payload)
            sendQueue(on: connection)
        } else {
            connection.withOutput { count = FrameHeader.appendFrame(kind, group: group, to: &$0, encode) }
        }
        record.counters.framesSent += 1
        record.counters.bytesSent += UInt64(count)
        return true
    }

    /// Sends queued frames, but limits the unconfirmed bytes. Overtaking frames then wait only for those.
    private func sendQueue(on connection: Connection) {
        while !queue.isEmpty, connection.isOpen, !connection.isCongested,
            partsUnderWay < TransportLimits.partsUnderWayMax
        {
            connection.withOutput { partsUnderWay += queue.sendNext(to: &$0) }
        }
    }

    private func partsTaken(_ payload: UnsafeRawBufferPointer, on connection: Connection) {
        var cursor = ByteCursor(payload)
        guard let count = cursor.readBigEndian(UInt32.self), cursor.isAtEnd, count <= partsUnderWay else {
            return violated("it confirms parts that were not sent")
        }
        partsUnderWay -= Int(count)
        let waited = !queue.isEmpty
        sendQueue(on: connection)
        if waited, queue.isEmpty, !connection.isCongested { links.handler?.writable(member) }
    }

    var place: PeerEndpoint { places[placeNumber] }

    /// An established link is kept, because its peer was already identified. The new addresses are used after it is lost.
    func setPlaces(_ new: [PeerEndpoint]) {
        invariant(!new.isEmpty, "a peer is dialled somewhere")
        guard new != places else { return }
        places = new
        placeNumber = 0
        lastKnown = nil
        doubtful = []
        problems = [:]
        guard !isLinked else { return }
        end()
        backoff.reset()
        dial()
    }

    func dial() {
        var options = DestinationAttempt.Options(within: links.limits.connectWithin)
        // The queue's limit is enforced by dropping frames, so the queue can exceed it by one frame.
        options.limits.outputBytesMax = links.limits.queueBytesMax + 2 * TransportLimits.payloadBytesMax
        options.makeSession = place.makeSession
        options.lastKnown = lastKnown
        options.doubtful = doubtful
        var destination = place.destination
        if case .name = destination, let lost = lostLink {
            let left = lost.at + links.limits.refusedMeansDownWithin - links.loop.readClock()
            if left > .zero {
                destination = Destination(lost.address)
                options.timeout = left
            } else {
                lostLink = nil
            }
        }
        phase = .dialling(links.loop.connect(to: destination, options) { [weak self] in self?.decided($0) })
    }

    /// Closes the link. Only `dial` starts it again.
    func end() {
        let ended = phase
        phase = .ended
        lostLink = nil
        switch ended {
        case .waiting(let timer): links.loop.cancel(timer)
        case .dialling(let attempt): attempt.cancel()
        case .greeting(let connection, _, let timer):
            links.loop.cancel(timer)
            connection.close()
        case .linked(let connection, _): connection.close()
        case .ended: break
        }
    }
}

// MARK: Dialing and handshake

extension OutgoingLink {
    private func decided(_ result: Result<Connection, DestinationError>) {
        switch result {
        case .success(let connection): greet(connection)
        case .failure(let failure): dialFailed(failure)
        }
    }

    private func dialFailed(_ failure: DestinationError) {
        guard let lost = lostLink else {
            logError("\(failure)")
            return retry()
        }
        let isRecent = links.loop.now < lost.at + links.limits.refusedMeansDownWithin
        let isRefused = failure.attempts.contains { $0.reason == .refused }
        if isRefused || !isRecent { lostLink = nil }
        if case .name = place.destination {
            // Only the address of the lost link was dialed. The name may resolve to another one by now.
            guard isRecent else { return dial() }
        } else {
            logError("\(failure)")
        }
        retry()
        if isRecent, isRefused { links.handler?.refused(member) }
    }

    private func greet(_ connection: Connection) {
        connection.handler = self
        links.watchForSilence(connection)
        decoder = FrameDecoder()
        queue = FrameQueue()
        partsUnderWay = 0
        let nonce = links.random.next()
        let hello = Hello(sender: links.identity, to: member, nonce: nonce, inReplyTo: 0)
        connection.withOutput { output in
            Preface.current.append(to: &output)
            FrameHeader.appendFrame(.hello, group: 0, to: &output) { hello.append(to: &$0) }
        }
        let timer = links.loop.schedule(after: links.limits.greetWithin) { [weak self] in
            self?.greetingFailed("no response to the handshake")
        }
        phase = .greeting(connection, nonce: nonce, timer)
    }

    private func greetingFailed(_ problem: String, rejection: HandshakeError? = nil) {
        guard case .greeting(let connection, _, let timer) = phase else { return }
        links.loop.cancel(timer)
        connection.close()
        doubtful.add(connection.peer)
        logError(problem)
        if rejection != nil { backoff.exhaust() }
        retry()
        if let rejection { links.handler?.rejected(by: member, because: rejection) }
    }

    private func retry() {
        record.counters.failures += 1
        placeNumber = (placeNumber + 1) % places.count
        let delay = backoff.next(using: &links.random)
        phase = .waiting(links.loop.schedule(after: delay) { [weak self] in self?.dial() })
        links.handler?.attemptFailed(member)
    }

    /// Logs a message only if it differs from the last one for this address.
    private func logError(_ text: String) {
        guard text != problems.updateValue(text, forKey: placeNumber) else { return }
        links.log("cannot connect to member \(member) at \(place): \(text)")
    }
}

// MARK: Messages from the peer

extension OutgoingLink {
    func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
        do throws(FrameError) {
            try decoder.decode(bytes) { item in
                take(item)
                switch phase {
                case .greeting, .linked: return true
                case .waiting, .dialling, .ended: return false
                }
            }
        } catch {
            violated("\(error)")
        }
    }

    private func take(_ item: FrameDecoder.Item) {
        switch item {
        case .preface(let preface):
            guard preface.commonVersion(with: .current) != nil else {
                return greetingFailed("\(HandshakeError.noCommonVersion)", rejection: .noCommonVersion)
            }
        case .frame(let header, let payload):
            if case .linked(let connection, _) = phase, header.kind == .partsTaken {
                return partsTaken(payload, on: connection)
            }
            guard case .greeting(let connection, let nonce, let timer) = phase else {
                return violated("it sends frames on a connection on which it may only receive")
            }
            switch header.kind {
            case .rejection:
                let rejection = HandshakeError(parsing: payload)
                greetingFailed("rejected by it: \(rejection)", rejection: rejection)
            case .welcome:
                guard let response = Hello(parsing: payload), response.inReplyTo == nonce else {
                    return violated("its response to the handshake is malformed")
                }
                if let rejectionReason = rejectionReason(for: response) { return greetingFailed(rejectionReason) }
                links.loop.cancel(timer)
                links.accepted(by: response.sender)
                becomeLinked(connection)
            default: violated("invalid response to the handshake: a frame of kind \(header.kind.rawValue)")
            }
        }
    }

    private func rejectionReason(for response: Hello) -> String? {
        if response.sender.cluster != links.identity.cluster { return "it belongs to a different cluster" }
        if response.sender.member != member {
            return "this address belongs to member \(response.sender.member); check the peer URLs"
        }
        if response.to != links.identity.member { return "it expects member \(response.to)" }
        return nil
    }

    private func becomeLinked(_ connection: Connection) {
        phase = .linked(connection, since: links.loop.now)
        lostLink = nil
        lastKnown = connection.peer
        doubtful = []
        problems = [:]
        record.counters.links += 1
        links.handler?.linked(member)
    }

    private func violated(_ problem: String) {
        switch phase {
        case .greeting: greetingFailed(problem)
        case .linked(let connection, _):
            logError(problem)
            connection.close()
        case .waiting, .dialling, .ended: break
        }
    }

    func peerFinished(_ connection: Connection) { connection.close() }

    func writable(_ connection: Connection) {
        guard isLinked else { return }
        sendQueue(on: connection)
        if queue.isEmpty { links.handler?.writable(member) }
    }

    func closed(_ connection: Connection, _ reason: CloseReason) {
        switch phase {
        case .greeting(let current, _, _) where current === connection:
            if case .insecure(let failure) = reason {
                greetingFailed("TLS handshake failed: \(failure)")
            } else {
                greetingFailed("connection closed during the handshake")
            }
        case .linked(let current, let since) where current === connection: lost(connection, since: since)
        // An earlier connection that this side has closed.
        case .greeting, .linked, .waiting, .dialling, .ended: break
        }
    }

    private func lost(_ connection: Connection, since: Instant) {
        let now = links.loop.now
        queue = FrameQueue()
        lostLink = (connection.peer, now)
        if now >= since + links.limits.stableAfter {
            backoff.reset()
            dial()
        } else {
            // Without a delay, a peer that repeatedly accepts and closes connections would be dialed in a tight loop.
            let delay = backoff.next(using: &links.random)
            phase = .waiting(links.loop.schedule(after: delay) { [weak self] in self?.dial() })
        }
        links.handler?.unlinked(member)
    }
}
