internal import Determinism
internal import Raft
internal import Replica

/// Connections between members, and their messages.
extension World {
    func node(_ member: Int) -> NetworkNode { NetworkNode(member) }

    /// All machines, except those of removed members.
    var nodes: NodeSet { NodeSet(members.filter { !$0.isBarred }.map { node($0.index) }) }

    func isLinked(_ from: Int, _ to: Int) -> Bool { links[from * members.count + to] }

    func hasDisconnected(_ from: Int, _ to: Int, since time: UInt64) -> Bool {
        disconnectedAt[from * members.count + to].map { $0 >= time } ?? false
    }

    private func setLink(_ from: Int, _ to: Int, _ isUp: Bool) { links[from * members.count + to] = isUp }

    // MARK: Connections

    func connectToPeers(_ member: SimulatedMember) {
        for peer in members where peer.index != member.index {
            events.insert(
                .dial(from: member.index, to: peer.index, incarnation: member.incarnation),
                due: later(random.links.draw(below: options.electionNanoseconds / 8)))
            // Peers retry their connections, so they reach the member soon.
            if peer.isUp, !isLinked(peer.index, member.index) {
                events.insert(
                    .dial(from: peer.index, to: member.index, incarnation: peer.incarnation),
                    due: later(random.links.draw(below: options.electionNanoseconds / 4)))
            }
        }
    }

    func dial(_ from: SimulatedMember, _ to: SimulatedMember) {
        guard !isLinked(from.index, to.index), from.isUp else { return }
        let handshake = network.connects(from: node(from.index), to: node(to.index), at: later(0))
        if to.isUp, handshake == .established {
            setLink(from.index, to.index, true)
            step(from, .connected(to.id))
        } else if !to.isBarred {
            events.insert(
                .dial(from: from.index, to: to.index, incarnation: from.incarnation),
                due: later(options.electionNanoseconds / 2 + random.links.draw(below: options.electionNanoseconds)))
        }
    }

    func disconnect(_ from: SimulatedMember, _ to: SimulatedMember, isRefused: Bool) {
        guard isLinked(from.index, to.index) else { return }
        setLink(from.index, to.index, false)
        disconnectedAt[from.index * members.count + to.index] = now
        network.reset(from: node(from.index), to: node(to.index))
        step(from, isRefused && !to.isUp ? .connectionRefused(to.id) : .disconnected(to.id))
        events.insert(
            .dial(from: from.index, to: to.index, incarnation: from.incarnation),
            due: later(random.links.draw(below: options.electionNanoseconds / 2)))
    }

    /// A connection is lost. The member that opened it detects this after a while.
    func loseConnection(from: SimulatedMember, to: SimulatedMember, isRefused: Bool, after nanoseconds: UInt64) {
        guard isLinked(from.index, to.index) else { return }
        events.insert(
            .disconnect(from: from.index, to: to.index, incarnation: from.incarnation, isRefused: isRefused),
            due: later(nanoseconds))
    }

    /// Ends the connections of a process that has ended. Peers detect it immediately if its machine responds, otherwise after a timeout.
    func loseConnections(of member: SimulatedMember, machineIsUp: Bool) {
        for peer in members where peer.index != member.index {
            setLink(member.index, peer.index, false)
            network.reset(from: node(member.index), to: node(peer.index))
            let isReachable =
                machineIsUp
                && network.connects(from: node(member.index), to: node(peer.index), at: later(0)) == .established
            loseConnection(
                from: peer, to: member, isRefused: isReachable,
                after: isReachable
                    ? random.links.draw(below: 2_000_000)
                    : options.electionNanoseconds * (2 + random.links.draw(below: 8 as UInt64)))
        }
    }

    /// A member rejects a peer and closes the connection.
    func reject(_ peerRejection: PeerRejection, by member: SimulatedMember) {
        let index = Int(peerRejection.sender.member.rawValue) - 1
        guard index >= 0, index < members.count, index != member.index else { return }
        loseConnection(from: members[index], to: member, isRefused: false, after: 1_000_000)
        guard network.connects(from: node(member.index), to: node(index), at: later(0)) == .established else { return }
        rejections.append((peerRejection, member.id))
        events.insert(
            .rejectedByPeer(rejection: rejections.count - 1, member: index, incarnation: members[index].incarnation),
            due: later(500_000 + random.links.draw(below: 1_000_000 as UInt64)))
    }

    // MARK: Messages

    func send(_ envelope: PeerEnvelope, from sender: SimulatedMember) {
        transmit(envelope.message, to: envelope.to, from: sender)
        faults.triggerFault(envelope, from: sender)
    }

    private func transmit(_ message: PeerMessage, to receiver: MemberID, from sender: SimulatedMember) {
        let to = Int(receiver.rawValue) - 1
        if case .raft(let message) = message {
            consensus.messages.checkPromises(of: message, from: sender, to: receiver)
        }
        let kind = MessageKind(message)
        counters[.messages] += 1
        guard to >= 0, to < members.count, sender.index != to, isLinked(sender.index, to) else { return }
        trace.sent(now, kind, sender.index, to)
        if case .raft(let message) = message, case .timeoutNow = message.body {
            timeoutNowRequests[sender.index, default: [:]][to] = message
        }
        let routing = network.route(
            message, bytes: message.roughBytes, from: node(sender.index), to: node(to), at: later(0))
        switch routing {
        case .arrives(let arrival, let again):
            guard let author = sender.process?.replica.sender else { return }
            bring(message, kind, by: author, to: to, arrival)
            if let again { bring(message, kind, by: author, to: to, again) }
        case .lost: trace.record(TraceEvent(now, .lost, sender.index, other: to, String(describing: kind)))
        case .breaks: loseConnection(from: sender, to: members[to], isRefused: false, after: 0)
        }
        if let replay = network.replay(at: later(0)) {
            repeatOld(replay)
        }
    }

    /// Delivers an old message again, in the name of the incarnation that sent it.
    private func repeatOld(_ replay: Replay) {
        guard let incarnation = incarnations[replay.from.position]?.last(where: { $0.began <= replay.sent.nanoseconds })
        else {
            return
        }
        counters[.replays] += 1
        bring(
            replay.message, MessageKind(replay.message), by: incarnation.sender, to: replay.to.position, replay.arrival)
    }

    /// Delivers the leader's last TimeoutNow request to a member once more. Returns false if there is none of an earlier term.
    func repeatRequest(from leader: Int, to member: SimulatedMember, after nanoseconds: UInt64) -> Bool {
        guard let request = timeoutNowRequests[leader]?[member.index], request.term.number < member.facts.term,
            let incarnation = incarnations[leader]?.last
        else { return false }
        counters[.replays] += 1
        let arrival = Arrival(due: later(nanoseconds), connection: nil, isCorrupted: false)
        bring(.raft(request), MessageKind(.raft(request)), by: incarnation.sender, to: member.index, arrival)
        return true
    }

    private func bring(
        _ message: PeerMessage, _ kind: MessageKind, by sender: Sender, to: Int, _ arrival: Arrival
    ) {
        let slot = underway.insert(
            MessageInFlight(
                message, kind, by: sender, to: to, toIncarnation: members[to].incarnation, arrival, sent: now))
        events.insert(.arrival(slot: slot), due: arrival.due)
    }

    func arrive(_ slot: Int, _ event: WorldEvent) {
        guard let item = underway[slot] else { return }
        let (from, to) = (item.from, item.to)
        let receiver = members[to]
        if receiver.isUp, !isDue(event, at: to, receiver.incarnation) { return }
        underway.remove(slot)
        guard receiver.isUp else { return }
        // Messages are lost with their connection. Duplicates and replays use none.
        guard item.arrival.connection == nil || receiver.incarnation == item.toIncarnation,
            network.delivers(item.arrival, item.kind, from: node(from), to: node(to), at: later(0))
        else { return }
        if item.arrival.isCorrupted {
            // The checksum of the frame is wrong, so the receiver closes the connection.
            counters[.corruptMessages] += 1
            loseConnection(from: members[from], to: receiver, isRefused: false, after: 0)
            return
        }
        trace.arrived(now, item.kind, from, to, sent: item.sent)
        if item.arrival.connection == nil, case .raft(let message) = item.message,
            message.term.number < receiver.facts.term
        {
            marks.hit(.oldMessage)
        }
        guard survivesEncoding(item.message) else {
            violate(.own, "a message does not survive its encoding: \(item.message)")
            return
        }
        if options.delaysAppends, case .raft(let message) = item.message,
            case .installSnapshot(let chunk, _) = message.body, chunk.isLast
        {
            receiveLateAppend(before: chunk, message.term, from: item.sender, at: receiver)
        }
        let timer = receiver.facts.isLeader ? nil : receiver.process?.replica.raft.ticksUntilElection
        step(receiver, .received([item.message], from: item.sender))
        consensus.checkElectionTimer(of: receiver, before: timer, item.message, from: item.sender.member)
        if case .raft(let message) = item.message, message.term.number == receiver.facts.term {
            receiver.lastContact[from] = receiver.ticks
        }
    }

    /// Checks, for some messages, that decoding an encoded message gives the same message.
    private func survivesEncoding(_ message: PeerMessage) -> Bool {
        guard counters[.steps] % 64 == 0 else { return true }
        var bytes: [UInt8] = []
        message.encode(into: &bytes)
        return bytes.withUnsafeBytes { PeerMessage(decoding: $0) } == message
    }
}

extension PeerMessage {
    /// The approximate size on the wire, for slow links.
    var roughBytes: Int {
        switch self {
        case .raft(let message):
            switch message.body {
            case .append(let append): append.entries.reduce(64) { $0 + 32 + $1.payload.count }
            case .installSnapshot(let chunk, _): 128 + chunk.bytes.count
            case .readRequest(let ids), .readReply(let ids, _): 32 + 16 * ids.count
            default: 48
            }
        case .forward(let forward): forward.payloads.reduce(32) { $0 + 4 + $1.count }
        case .forwardRejection(let rejection): 32 + 8 * rejection.sequences.count
        case .operation, .operationRejection, .registration, .registrationReply, .repairRequest, .checkpointReport,
            .knownState, .health:
            128
        case .repairReply: 1_024
        }
    }
}
