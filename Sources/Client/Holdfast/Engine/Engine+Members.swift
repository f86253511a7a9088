internal import ClientCore
internal import Determinism
internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem
internal import Protobuf
internal import Reactor
internal import TLS

/// Connects to members, and executes the effects of the router.
extension Engine {
    func feed(_ input: CallRouter.Input) {
        log(input)
        inputs.append(input)
        guard !isFeeding else { return }
        isFeeding = true
        var next = 0
        while next < inputs.count {
            for effect in router.step(inputs[next], at: loop.readClock()) { carryOut(effect) }
            if !configuration.retries, case .disconnected = inputs[next] { expireWaitingCalls() }
            next += 1
        }
        inputs.removeAll(keepingCapacity: true)
        isFeeding = false
    }

    private func disconnected(_ endpoint: EndpointID, reason: String) {
        feed(.disconnected(endpoint, reason: reason))
        majority?.disconnected(endpoint)
        foreign.remove(endpoint)
        applyVerdicts()
    }

    /// Attempts to connect that fail for the same reason as the one before are not logged.
    private func log(_ input: CallRouter.Input) {
        switch input {
        case .connected(let endpoint):
            loggedProblems[endpoint] = nil
            configuration.log(.info, "connected to a member", ["endpoint": configuration.endpoints[endpoint.index]])
        case .disconnected(let endpoint, let reason):
            guard !isClosed, loggedProblems.updateValue(reason, forKey: endpoint) != reason else { return }
            configuration.log(
                .warning, "no connection to a member",
                ["endpoint": configuration.endpoints[endpoint.index], "reason": reason])
        default: return
        }
    }

    private func carryOut(_ effect: CallRouter.Effect) {
        switch effect {
        case .connect(let endpoint): connect(endpoint)
        case .send(let ticket, let endpoint, let time, let patience): send(ticket, to: endpoint, within: time, patience)
        case .abort(let ticket): abort(ticket)
        case .ask(let endpoint): channels[endpoint.index]?.ask()
        case .settle(let ticket, let mayBeApplied): settle(ticket, mayBeApplied: mayBeApplied)
        case .expire(let ticket, let mayBeApplied): expire(ticket, mayBeApplied: mayBeApplied)
        }
    }

    /// Takes the response to a probe, and returns what it says about the member. etcd declines no probe.
    func learn(from message: UnsafeRawBufferPointer, _ endpoint: EndpointID) -> MemberHealth {
        guard let status = try? StatusResponse(decoding: message, limits: .response),
            let member = status.header?.memberID
        else { return .serving }
        feed(.learned(endpoint, member: member, leader: status.leader, term: status.raftTerm))
        let isCorrupt = status.errors.contains { $0.hasPrefix("memberID:\(member) alarm:CORRUPT") }
        let isFull = status.errors.contains { ErrorMeaning(reason: $0).errorClass == .diskFull }
        return status.leader == 0 || isCorrupt || isFull ? .unable : .serving
    }

    /// Stops new calls on this connection.
    func retire(_ channel: Channel, _ reason: String) {
        guard channels[channel.endpoint.index] === channel else { return }
        channels[channel.endpoint.index] = nil
        doubt(channel)
        retired.append(channel)
        disconnected(channel.endpoint, reason: reason)
    }

    /// Removes a connection that has ended, with all its calls.
    func lost(_ channel: Channel, _ reason: String) {
        retire(channel, reason)
        retired.removeAll { $0 === channel }
    }

    /// Records an address that accepted the connection but never responded. The server may hang or be a different one,
    /// so the other addresses of the name are tried first.
    private func doubt(_ channel: Channel) {
        if channel.isReady {
            doubtful[channel.endpoint] = nil
        } else {
            doubtful[channel.endpoint, default: []].add(channel.peer)
        }
    }

    /// Tells whether any endpoint accepts a connection, whatever it would speak there.
    func probe(_ deliver: @escaping (Bool) -> Void) {
        let destinations = configuration.endpoints.compactMap { Destination(endpoint: $0) }
        var (left, isAccepted) = (destinations.count, false)
        guard left > 0 else { return deliver(false) }
        for destination in destinations {
            loop.connect(to: destination, DestinationAttempt.Options(within: configuration.connectTimeout)) { result in
                if case .success(let connection) = result {
                    connection.close()
                    isAccepted = true
                }
                left -= 1
                if left == 0 { deliver(isAccepted) }
            }
        }
    }

    /// For a renewal without a response. The only endpoint may be a load balancer, where a second connection reaches another member.
    func openSpareConnection() {
        guard let channel = channels[0], channel.isReady, lastSpareAt + Self.spareInterval / 2 <= now else { return }
        (lastSpareAt, channel.isSuspect) = (now, true)
        channel.ask()
        connect(channel.endpoint, isSpare: true)
    }

    static let spareInterval = Duration.milliseconds(500)

    /// A spare connection replaces the other one if only its member says that it serves. Waits and streams move too: the session
    /// would otherwise keep a lock of which it never hears.
    func spareWasProbed(_ spare: Channel, serves: Bool) {
        guard serves, let old = channels[0], old.isSuspect else { return spare.closeWhenIdle() }
        (channels[0], spare.isSpare, spare.isAdmitted) = (spare, false, true)
        retired = retired.filter { $0 !== spare } + [old]
        old.closeWhenIdle()
        feed(.connected(spare.endpoint))
        let moved = calls.filter { $1.place?.channel === old && ($1.request.isRepeatable || $1.hasID) }
        for ticket in moved.keys.sorted() { abort(ticket) }
    }

    /// Connects to the first address of the endpoint's host that accepts the connection. The name is resolved each time.
    private func connect(_ endpoint: EndpointID, isSpare: Bool = false) {
        let text = configuration.endpoints[endpoint.index]
        guard let destination = Destination(endpoint: text) else {
            return disconnected(endpoint, reason: "\(text) is not a valid endpoint: use host:port")
        }
        let name = configuration.certificateName(of: text)
        // Use a renewed certificate for new connections. If it is not valid, the old one stays in use.
        do {
            _ = try tls?.refresh()
        } catch {
            configuration.log(
                .warning, "cannot reload TLS certificates, still using the previous ones", ["error": "\(error)"])
        }
        let tls = configuration.isSecure(text) ? tls : nil
        var options = DestinationAttempt.Options(within: configuration.connectTimeout)
        options.makeSession = { tls?.connect(to: name) }
        options.doubtful = doubtful[endpoint, default: []]
        if isSpare, let peer = channels[endpoint.index]?.peer { options.doubtful.add(peer) }
        // A load balancer may have chosen a member that is gone. TCP would repeat its SYN to that one; a new attempt gets another.
        let timeouts = connectTimeouts.removeValue(forKey: endpoint) ?? 0
        if configuration.retries { options.addressTimeout = .seconds(1 << min(timeouts / 2, 10)) }
        loop.connect(to: destination, options) { [unowned self] result in
            switch result {
            case .success(let connection):
                let channel = Channel(
                    connection,
                    authority: HoldfastClient.Configuration.socketPath(of: text) == nil ? text : "localhost",
                    isSecure: tls != nil, to: endpoint, of: self)
                channel.isSpare = isSpare
                if isSpare { retired.append(channel) } else { channels[endpoint.index] = channel }
            case .failure(let failure):
                guard !isSpare else { return }
                if failure.hasTimeout { connectTimeouts[endpoint] = timeouts + 1 }
                disconnected(endpoint, reason: failure.isRefused ? "connection refused" : "\(failure)")
            }
        }
    }
}

extension Destination {
    init?(endpoint: String) {
        guard let path = HoldfastClient.Configuration.socketPath(of: endpoint) else {
            self.init(endpoint)
            return
        }
        guard let address = SocketAddress(path: path) else { return nil }
        self.init(address)
    }
}
