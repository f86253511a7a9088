internal import ClientCore
internal import LinuxSystem
internal import Reactor
internal import TLS

/// Opens connections. There is one link for each address to which an endpoint's name resolves.
extension Engine {
    /// The endpoint as the user gave it, and the address if it has several.
    func name(of link: EndpointID) -> String {
        let text = configuration.endpoints[addresses.endpoint(of: link)]
        guard addresses.isShared(link), let address = channels[link.index]?.peer ?? addresses.addresses(of: link).first
        else { return text }
        return "\(text) (\(address))"
    }

    /// Connects to the first of the link's addresses that accepts. A host name is resolved each time.
    ///
    /// - Parameter isCandidate: whether the link keeps its current connection or attempt, unless the new one is better.
    func connect(_ link: EndpointID, isCandidate: Bool = false) {
        // A candidate connection may have taken over the link, and be waiting for its admission.
        guard isCandidate || channels[link.index] == nil else { return }
        let text = configuration.endpoints[addresses.endpoint(of: link)]
        guard var destination = Destination(endpoint: text) else {
            return disconnected(link, reason: "\(text) is not a valid endpoint: use host:port")
        }
        if newLinks.remove(link) != nil { destination = .addresses(addresses.addresses(of: link)) }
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
        options.lastKnown = addresses.addresses(of: link).first
        options.doubtful = doubtful[link, default: []]
        if isCandidate, let peer = channels[link.index]?.peer { options.doubtful.add(peer) }
        // A load balancer may have chosen a member that is gone. TCP would retransmit its SYN to that member, while a
        // new attempt gets another.
        let timeouts = isCandidate ? connectTimeouts[link] ?? 0 : connectTimeouts.removeValue(forKey: link) ?? 0
        let endpoint = addresses.endpoint(of: link)
        if configuration.retries {
            options.addressTimeout = .seconds(1 << min(timeouts / 2, 10))
            options.choose = { [unowned self] in addresses.has(link, of: endpoint) ? take($0, for: link) : [] }
        }
        let attempt = loop.connect(to: destination, options) { [unowned self] result in
            if !isCandidate { attempts[link] = nil }
            switch result {
            case .success(let connection):
                guard addresses.has(link, of: endpoint) else { return connection.close() }
                let channel = Channel(
                    connection,
                    authority: ClientConfiguration.socketPath(of: text) == nil ? text : "localhost",
                    isSecure: tls != nil, to: link, of: self)
                channel.isCandidate = isCandidate
                if isCandidate { retired.append(channel) } else { channels[link.index] = channel }
            case .failure(let failure):
                guard !isCandidate else { return }
                guard failure.lookup != nil || !failure.attempts.isEmpty else { return remove(link) }
                if failure.hasTimeout { connectTimeouts[link] = timeouts + 1 }
                disconnected(link, reason: failure.isRefused ? "connection refused" : "\(failure)")
            }
        }
        if !isCandidate { attempts[link] = attempt }
    }

    /// Keeps the better of two connections: the link's current one, or a candidate that has responded to its first
    /// probe.
    func decide(on candidate: Channel, _ health: MemberHealth) {
        let link = candidate.endpoint
        guard !isClosed, router.prefers(health, of: candidate.member, over: link) else {
            return candidate.closeWhenIdle()
        }
        attempts.removeValue(forKey: link)?.cancel()
        if let old = channels[link.index] {
            retire(old, old.sickness ?? (old.isReady ? "it cannot serve now" : "no response"))
            old.closeWhenIdle()
        }
        retired.removeAll { $0 === candidate }
        (channels[link.index], candidate.isCandidate) = (candidate, false)
        feed(.replaced(link))
        beginAdmission(of: candidate)
    }

    /// Records the addresses to which a link's name resolves, and returns those that belong to this link.
    private func take(_ found: [SocketAddress], for link: EndpointID) -> [SocketAddress] {
        guard !isClosed else { return [] }
        let added = addresses.take(found, for: link) { if case .v4 = $0.host { 4 } else { 6 } }
        for new in added {
            if new.index == channels.count { channels.append(nil) }
            if majority == nil {
                majority = ClusterMajority(endpoints: channels.count)
                if let first = channels[0], first.isReady { first.askForCluster() }
            }
            majority?.add(new)
            newLinks.insert(new)
            feed(.added(new))
        }
        return addresses.addresses(of: link)
    }

    private func remove(_ link: EndpointID) {
        guard !isClosed else { return }
        for channel in retired where channel.endpoint == link && channel.isCandidate { channel.closeWhenIdle() }
        addresses.remove(link)
        majority?.remove(link)
        (doubtful[link], loggedProblems[link]) = (nil, nil)
        feed(.removed(link))
        applyVerdicts()
    }
}
