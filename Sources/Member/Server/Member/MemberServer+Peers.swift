internal import Bytes
internal import Coordination
internal import LinuxSystem
internal import Observability
internal import PeerTransport
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services

/// The connections to the other members.
extension MemberServer {
    /// A message of a replica. The first byte of its content identifies the message.
    static let replicaFrame = FrameKind(rawValue: 16)
    /// An acknowledgement of a member at which no client waits: see ``DelayedCommits``.
    private static let idleReplicaFrame = FrameKind(rawValue: 22)
    /// A report of the load of partitions.
    private static let loadFrame = FrameKind(rawValue: 20)
    /// The ID of the Raft group. This release runs only one.
    static let group: UInt32 = 0
    private static let restoreAdvice =
        "; stop the members of the old cluster, and restore all members from the same backup, with the same flags"

    static func makeLinks(of node: ReplicaNode, _ origin: MemberIdentity, _ process: MemberProcess) -> PeerLinks {
        let identity = PeerIdentity(
            cluster: origin.clusterID, member: origin.member, store: node.storeID, incarnation: node.incarnation,
            nonce: node.attributes.incarnation.nonce)
        let linkLog = process.log.scoped(to: "transport")
        let isRestored = origin.way == .restored || origin.way == .imported
        return PeerLinks(identity, on: process.loop, limits: process.options.transport, seed: SystemRandom.seed()) {
            let isOtherStart = isRestored && $0.contains(HandshakeError.wrongCluster.description)
            linkLog.warn("peer connection", ["what": .text($0 + (isOtherStart ? Self.restoreAdvice : ""))])
        }
    }

    func openPeerPort() throws(StartError) {
        if StaleDirectoryMarker.exists(in: process.folder) { markOutdated(host.node.incarnation) }
        links.handler = self
        links.admission = { [unowned self] peer in
            self.host.node.rejectionReason(for: Sender(peer)).map { PeerTransport.HandshakeError($0) }
        }
        links.account = { [unowned self] in self.account() }
        try process.listenForPeers(with: links)
        connectPeers(knownConfiguration)
    }

    /// The encoded ``ClusterInfo`` for information requests; nil while this member does not take part in the cluster.
    func account() -> [UInt8]? {
        let node = host.node
        guard node.isAdmitted else { return nil }
        let configuration = node.raft.committedConfiguration
        let started = configuration.members.filter { node.state.members[$0.rawValue] != nil }
        return ClusterInfo(
            clusterID: clusterID, commitIndex: node.raft.commitIndex, configuration: configuration, started: started
        ).encoded
    }

    /// The configuration in the log. The log of a joining member contains none yet, and no peer contacts that member before it has dialed them:
    /// until then this is the configuration that it joined with.
    var knownConfiguration: Configuration {
        let configuration = host.node.raft.configuration
        guard !configuration.members.isEmpty else { return origin.configuration }
        return configuration
    }

    func connectPeers(_ configuration: Configuration) {
        applyLinkFaults(in: configuration)
        changeFormerURLs { $0.follow(configuration.addresses.filter { $0.member != id }) }
        var wanted: Set<MemberID> = []
        for address in configuration.addresses where address.member != id {
            wanted.insert(address.member)
            dial(address)
        }
        guard links.peers.contains(where: { !wanted.contains($0) }) else { return }
        // Members that have left stay connected for a while after that is committed, so that they learn of their removal.
        loop.schedule(after: .milliseconds(Self.farewellTimeouts * settings.electionMilliseconds)) { [unowned self] in
            dropStrangers()
        }
    }

    /// Sets the URLs at which a peer is dialed from now on.
    func dial(_ address: Configuration.Address) {
        let places = places(of: address)
        guard !places.isEmpty else {
            return log.warn("cannot use any peer URL of a member", ["peer": .identifier(address.member.rawValue)])
        }
        dialedURLs[address.member] = address.peerURLs + formerURLs[address.member]
        links.setPeer(address.member, at: places)
    }

    /// For how many election timeouts the connection to a member that has left stays open.
    private static let farewellTimeouts = 3

    private func dropStrangers() {
        let node = host.node
        for peer in links.peers where !node.raft.configuration.contains(peer) {
            links.removePeer(peer)
            dialedURLs[peer] = nil
        }
    }

    /// Closes the connection of a peer that the replica rejected. The peer receives the reason when it dials again.
    func rejectPeer(_ peerRejection: PeerRejection) {
        log.warn(
            "rejected a peer and closed its connection",
            [
                "peer": .identifier(peerRejection.sender.member.rawValue),
                "because": .text(PeerTransport.HandshakeError(peerRejection.because).description),
            ])
        links.dropIncoming(from: peerRejection.sender.member)
    }

    /// Records on disk that the other members rejected this directory as an older copy.
    func markOutdated(_ incarnation: UInt64) {
        do throws(SystemError) {
            try StaleDirectoryMarker.leave(incarnation, in: process.folder)
        } catch {
            log.error(
                "cannot mark this data directory as an old copy: do not start it again",
                ["error": .text("\(error)")])
        }
    }

    /// The cluster has recorded this process, so the directory is the member's current one: removes the mark of an older copy.
    func registered() {
        guard StaleDirectoryMarker.exists(in: process.folder) else { return }
        do throws(SystemError) {
            try StaleDirectoryMarker.remove(in: process.folder)
            log.info("the cluster accepts this data directory again, after it was rejected as an old copy")
        } catch {
            log.warn(
                "cannot remove the file that marks this data directory as an old copy", ["error": .text("\(error)")])
        }
    }

    func send(_ envelope: PeerEnvelope) {
        if let earlier = delayedCommits.sending(envelope) { send(earlier) }
        let kind = isIdleAcknowledgement(envelope.message) ? Self.idleReplicaFrame : Self.replicaFrame
        links.send(kind: kind, group: Self.group, to: envelope.to, envelope.message.precedence) {
            envelope.message.encode(into: &$0)
        }
    }

    /// Whether the message acknowledges an append while this member has no clients. Any client connection counts, even
    /// one without a call, because its next read may be serializable.
    private func isIdleAcknowledgement(_ message: PeerMessage) -> Bool {
        guard sessions.grpc.isEmpty, case .raft(let raft) = message, case .appendAccepted = raft.body else {
            return false
        }
        return host.node.requestsPending == 0 && !host.node.isBelowFloor
    }

    func sendToPeers(loadReport: UnsafeRawBufferPointer) {
        for peer in links.peers {
            links.send(kind: Self.loadFrame, group: Self.group, to: peer, .inOrder(bytes: loadReport.count)) {
                $0 += loadReport
            }
        }
    }

    /// The endpoints at which a member can be dialed. Host names are resolved when it is dialed.
    func places(of address: Configuration.Address) -> [PeerEndpoint] {
        (address.peerURLs + formerURLs[address.member]).compactMap(process.certificates.place)
    }

    private func changeFormerURLs(_ change: (inout FormerPeerURLs) -> Void) {
        let before = formerURLs.former
        change(&formerURLs)
        guard formerURLs.former != before else { return }
        disk.runInBackground { [formerURLs, folder = process.folder] in
            try formerURLs.store(in: folder)
        } onFailure: { [log] error in
            log.warn("peer connection", ["what": .text("cannot store the former URLs: \(error)")])
        }
    }

    private func recordURL(ofLinkTo peer: MemberID) {
        let (place, before) = (links.place(of: peer), formerURLs[peer])
        guard let url = dialedURLs[peer]?.first(where: { process.certificates.place($0) == place }) else { return }
        changeFormerURLs { $0.noteLink(to: peer, at: url) }
        guard formerURLs[peer] != before else { return }
        for address in knownConfiguration.addresses where address.member == peer { dial(address) }
    }
}

extension MemberServer: PeerLinksHandler {
    func linked(_ member: MemberID) {
        log.info("connected to peer", ["peer": .identifier(member.rawValue)])
        host.enqueue(notice: .connected(member))
        reporter.noteLink(to: member, isUp: true)
        recordURL(ofLinkTo: member)
    }

    func unlinked(_ member: MemberID) {
        log.info("lost the connection to peer", ["peer": .identifier(member.rawValue)])
        host.enqueue(notice: .disconnected(member))
        reporter.noteLink(to: member, isUp: false)
    }

    func attemptFailed(_ member: MemberID) { addressSearch.begin() }

    func refused(_ member: MemberID) {
        log.info("peer refuses connections: its process is not running", ["peer": .identifier(member.rawValue)])
        host.enqueue(notice: .connectionRefused(member))
    }

    func isSending(_ member: MemberID) { suspicion.heard(from: member) }

    func received(_ bytes: UnsafeRawBufferPointer, kind: FrameKind, group: UInt32, from sender: PeerIdentity) {
        suspicion.heard(from: sender.member)
        if takeProbe(bytes, kind, from: sender.member) || reporter.takeReport(bytes, kind, from: sender.member) {
            return
        }
        if kind == Self.suspicionFrame { return takeSuspicion(bytes, from: sender.member) }
        if kind == Self.loadFrame { return host.take(loadReport: bytes) }
        let isIdle = kind == Self.idleReplicaFrame
        guard isIdle || kind == Self.replicaFrame, group == Self.group, let message = PeerMessage(decoding: bytes)
        else {
            log.warn(
                "ignored a message from a peer that this release cannot read",
                ["peer": .identifier(sender.member.rawValue)])
            return
        }
        if let commit = delayedCommits.received(from: sender.member, isIdle: isIdle) { commitIndexes.append(commit) }
        if let backups, case .raft(let raft) = message, case .installSnapshot(let chunk, _) = raft.body,
            !backups.admitsSnapshotChunk(isLast: chunk.isLast)
        {
            return
        }
        host.enqueue(message, from: Sender(sender))
    }

    func rejected(by member: MemberID, because rejection: PeerTransport.HandshakeError) {
        log.warn(
            "peer rejected the connection",
            ["peer": .identifier(member.rawValue), "because": .text(String(describing: rejection))])
        guard let rejectionReason = PeerRejectionReason(rejection) else { return }
        let node = host.node
        host.enqueue(notice: .rejectedByPeer(PeerRejection(node.sender, because: rejectionReason), by: member))
    }
}

extension Sender {
    fileprivate init(_ peer: PeerIdentity) {
        self.init(
            member: peer.member,
            incarnation: MemberIncarnation(storeID: peer.store, number: peer.incarnation, nonce: peer.nonce))
    }
}

extension PeerTransport.HandshakeError {
    fileprivate init(_ rejectionReason: PeerRejectionReason) {
        switch rejectionReason {
        case .removed: self = .removed
        case .otherStore: self = .wrongStore
        case .staleIncarnation: self = .staleIncarnation
        case .memberInUse: self = .memberInUse
        }
    }
}

extension PeerRejectionReason {
    /// Nil for errors that do not question this member's right to take part in the cluster.
    fileprivate init?(_ rejection: PeerTransport.HandshakeError) {
        switch rejection {
        case .removed: self = .removed
        case .wrongStore: self = .otherStore
        case .staleIncarnation: self = .staleIncarnation
        case .memberInUse: self = .memberInUse
        case .noCommonVersion, .wrongCluster, .wrongAddressee, .malformedHello, .busy, .notReady, .unknown: return nil
        }
    }
}
