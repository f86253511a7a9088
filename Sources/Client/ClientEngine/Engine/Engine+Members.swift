internal import ClientCore
internal import Determinism
internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem
internal import Protobuf
internal import Reactor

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

    func disconnected(_ endpoint: EndpointID, reason: String) {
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
            configuration.log(.info, "connected to a member", ["endpoint": name(of: endpoint)])
        case .disconnected(let endpoint, let reason):
            guard !isClosed, loggedProblems.updateValue(reason, forKey: endpoint) != reason else { return }
            configuration.log(
                .warning, "no connection to a member",
                ["endpoint": name(of: endpoint), "reason": reason])
        default: return
        }
    }

    private func carryOut(_ effect: CallRouter.Effect) {
        switch effect {
        case .connect(let endpoint): connect(endpoint)
        case .connectAgain(let endpoint): connect(endpoint, isCandidate: true)
        case .send(let ticket, let endpoint, let time, let patience): send(ticket, to: endpoint, within: time, patience)
        case .abort(let ticket): abort(ticket)
        case .ask(let endpoint): channels[endpoint.index]?.ask()
        case .settle(let ticket, let mayBeApplied): settle(ticket, mayBeApplied: mayBeApplied)
        case .expire(let ticket, let mayBeApplied): expire(ticket, mayBeApplied: mayBeApplied)
        }
    }

    /// Handles the response to a probe, and returns the member's health. etcd never declines a probe.
    func learn(from message: UnsafeRawBufferPointer, _ channel: Channel) -> MemberHealth {
        guard let status = try? StatusResponse(decoding: message, limits: .response), let header = status.header
        else { return .serving }
        let member = header.memberID
        channel.member = member
        if channels[channel.endpoint.index] === channel {
            feed(
                .learned(
                    channel.endpoint, member: member, leader: status.leader, term: status.raftTerm,
                    cluster: header.clusterID))
        }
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

    /// Reports whether any endpoint accepts a connection, whatever its protocol.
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
}

extension Destination {
    init?(endpoint: String) {
        guard let path = ClientConfiguration.socketPath(of: endpoint) else {
            self.init(endpoint)
            return
        }
        guard let address = SocketAddress(path: path) else { return nil }
        self.init(address)
    }
}
