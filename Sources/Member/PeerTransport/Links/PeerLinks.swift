internal import Bytes
internal import Determinism
public import LinuxSystem
public import Identifiers
public import Reactor
public import TLS

/// The connections between this member and its peers.
///
/// Each member dials each peer and sends only on that connection. It receives on connections that the peers have dialed.
/// So there are two connections per pair, and no conflict between simultaneous ones.
public final class PeerLinks {
    public let identity: PeerIdentity
    public let limits: TransportLimits
    /// Not weak: a weak reference slows down all counting of references to its object, here the member.
    public unowned var handler: (any PeerLinksHandler)?
    /// Called for each well-formed handshake of this cluster that is addressed to this member. An error rejects the sender.
    /// Used for removed members and for identities that differ from the recorded ones.
    public var admission: (PeerIdentity) -> HandshakeError? = { _ in nil }
    /// Called for each ``ClusterInfoRequest``. Returns the information about the cluster for a member that may join,
    /// at most ``TransportLimits/clusterInfoBytesMax`` bytes; nil if there is none yet.
    public var account: () -> [UInt8]? = { nil }
    /// For a member that has no cluster yet: receives the sender of each well-formed handshake, of any cluster. All are
    /// rejected as not ready.
    public var observeCaller: ((PeerIdentity) -> Void)?

    let loop: EventLoop
    let log: (String) -> Void
    var random: SplitMix64

    private var records: [MemberID: PeerRecord] = [:]
    private var outgoing: [MemberID: OutgoingLink] = [:]
    private var incoming: [MemberID: IncomingLink] = [:]
    private var greeting: [IncomingLink] = []
    /// The process of each peer that last accepted this member's own connection.
    private var acceptingProcesses: [MemberID: PeerIdentity] = [:]
    private var listeners: [Listener] = []
    /// Nil while no link has an injected fault.
    private(set) var faults: [MemberID: LinkFault]?
    private var delayedFrames: [MemberID: DelayedFrames] = [:]

    /// `seed` is used for nonces and for random backoff delays.
    public init(
        _ identity: PeerIdentity, on loop: EventLoop, limits: TransportLimits = TransportLimits(), seed: UInt64,
        log: @escaping (String) -> Void = { _ in }
    ) {
        invariant(identity.member.rawValue != 0, "a member id is not 0")
        self.identity = identity
        self.loop = loop
        self.limits = limits
        self.log = log
        random = SplitMix64(seed: seed)
    }

    /// Accepts peers at this address, in addition to earlier ones, with TLS if there is a context for it. Returns the address with its port,
    /// which the kernel chooses if none is given.
    @discardableResult
    public func listen(on address: SocketAddress, tls: TLSContext? = nil) throws(SystemError) -> SocketAddress {
        let made = try loop.listen(on: address, tls: tls) { [weak self] in self?.greet($0) }
        made.descriptorsMax = limits.descriptorsMax
        listeners.append(made)
        return made.address
    }

    /// Closes all connections; no events follow. Call it before releasing the object, because its links hold references to it.
    public func close() {
        handler = nil
        for listener in listeners { listener.close() }
        for member in peers { outgoing[member]?.end() }
        for member in incoming.keys.sorted() { incoming[member]?.end() }
        for link in greeting { link.end() }
        outgoing = [:]
        incoming = [:]
    }
}

// MARK: Peers

extension PeerLinks {
    /// The peers that this member dials, in ascending order.
    public var peers: [MemberID] { outgoing.keys.sorted() }

    var queueBytesMax: Int { min(limits.queueBytesMax, limits.allQueuesBytesMax / max(outgoing.count, 1)) }

    /// Sets the address at which the peer is dialed. An established link is kept until it is lost, even if it uses another address.
    public func setPeer(_ member: MemberID, at address: SocketAddress) { setPeer(member, at: [PeerEndpoint(address)]) }

    /// Sets the addresses at which the peer is dialed. Each failed attempt moves on to the next. There must be at least one.
    public func setPeer(_ member: MemberID, at places: [PeerEndpoint]) {
        invariant(member != identity.member, "a member does not dial itself")
        if let link = outgoing[member] {
            link.setPlaces(places)
        } else {
            let link = OutgoingLink(to: member, at: places, of: self)
            outgoing[member] = link
            link.dial()
        }
    }

    /// Stops dialing the peer and reporting events about it. The connection that the peer has dialed stays open; see `dropIncoming`.
    public func removePeer(_ member: MemberID) {
        outgoing.removeValue(forKey: member)?.end()
        acceptingProcesses[member] = nil
        dropRecordIfUnused(member)
    }

    /// Closes the connection that the peer has dialed. The peer may dial again, and `admission` is then called.
    public func dropIncoming(from member: MemberID) {
        incoming.removeValue(forKey: member)?.end()
    }

    /// Closes the connections whose certificates were revoked or have lost their CA. Both sides connect again, with
    /// their current ones.
    public func closeUntrusted() {
        let connections =
            peers.compactMap { outgoing[$0]?.connection }
            + incoming.keys.sorted().compactMap { incoming[$0]?.connection }
        for connection in connections where connection.peerCertificate?.isStillTrusted() == false {
            log("closed the connection with \(connection.peer): its certificate is no longer trusted")
            connection.close()
        }
    }

    public func isLinked(to member: MemberID) -> Bool { outgoing[member]?.isLinked ?? false }

    /// The address of the latest attempt. When the link is established, that is where the peer was reached.
    public func place(of member: MemberID) -> PeerEndpoint? { outgoing[member]?.place }

    /// Bytes that are waiting to be sent to the peer.
    public func pendingBytes(to member: MemberID) -> Int { outgoing[member]?.pendingBytes ?? 0 }

    public func counters(of member: MemberID) -> LinkCounters { records[member]?.counters ?? LinkCounters() }

    func record(of member: MemberID) -> PeerRecord {
        if let record = records[member] { return record }
        let record = PeerRecord()
        records[member] = record
        return record
    }

    /// Any process can connect with any member ID, so data about unknown members is dropped with their connection.
    private func dropRecordIfUnused(_ member: MemberID) {
        if outgoing[member] == nil, incoming[member] == nil { records[member] = nil }
    }
}

// MARK: Sending

extension PeerLinks {
    /// Appends a frame to the output, which is written to the peer at the end of this turn. Returns false if the frame was dropped (and counted),
    /// because there is no link or too many bytes are waiting.
    @discardableResult
    public func send(_ payload: [UInt8], kind: FrameKind, group: UInt32, to member: MemberID) -> Bool {
        send(kind: kind, group: group, to: member, .inOrder(bytes: payload.count)) { $0.append(contentsOf: payload) }
    }

    /// Like the method above, but `encode` appends the payload directly to the output. It is not called if the frame is dropped.
    @discardableResult
    public func send(
        kind: FrameKind, group: UInt32, to member: MemberID, _ precedence: FramePrecedence = .inOrder(bytes: 0),
        encode: (inout [UInt8]) -> Void
    ) -> Bool {
        invariant(kind.isForUsers, "the transport's own frames are sent by it alone")
        if let faults, faults[member] == .cut { return false }
        return outgoing[member]?.send(kind, group, precedence, encode) ?? false
    }
}

// MARK: Injected faults

extension PeerLinks {
    /// Replaces the injected faults. Links to other peers have none.
    package func inject(_ new: [MemberID: LinkFault]) {
        let old = faults ?? [:]
        faults = new.isEmpty ? nil : new
        for member in old.keys.sorted() where old[member] != new[member] {
            let waiting = delayedFrames.removeValue(forKey: member)
            if new[member] != .cut { waiting?.deliver(all: true) }
            // Close the connection after a cut. Real TCP loses no data without losing the connection, and only that
            // makes the sender resend what is still needed.
            if old[member] == .cut { dropIncoming(from: member) }
        }
    }

    /// Takes a frame that has arrived over a link with a fault.
    func receive(
        _ bytes: UnsafeRawBufferPointer, _ kind: FrameKind, _ group: UInt32, from sender: PeerIdentity,
        with fault: LinkFault
    ) {
        guard case .delay(let delay) = fault else { return }
        let (waiting, payload) = (delayedFrames[sender.member] ?? DelayedFrames(on: loop), Array(bytes))
        delayedFrames[sender.member] = waiting
        waiting.add(bytes: payload.count, after: delay) { [unowned self] in
            payload.withUnsafeBytes { handler?.received($0, kind: kind, group: group, from: sender) }
        }
    }
}

// MARK: Accepting connections

extension PeerLinks {
    private func greet(_ connection: Connection) {
        let link = IncomingLink(connection, of: self)
        connection.handler = link
        guard greeting.count < limits.greetingsMax else { return link.rejectPeer(.busy) }
        greeting.append(link)
        link.awaitGreeting()
    }

    func greetingEnded(_ link: IncomingLink) { greeting.removeAll { $0 === link } }

    /// Detects peers that stop responding, for example after a power failure. Otherwise their connections would stay open forever.
    func watchForSilence(_ connection: Connection) {
        connection.giveUp(
            afterUnacknowledged: limits.unacknowledgedFor, probingAfterIdle: limits.probeAfterIdle)
    }

    /// Why the sender of a well-formed hello is rejected; nil if it is accepted.
    func rejectionReason(for hello: Hello) -> HandshakeError? {
        if let observeCaller {
            observeCaller(hello.sender)
            return .notReady
        }
        guard hello.sender.cluster == identity.cluster else { return .wrongCluster }
        guard hello.to == identity.member, hello.sender.member != identity.member else { return .wrongAddressee }
        let sender = hello.sender
        if let running = runningProcess(of: sender.member), running.store == sender.store, running != sender {
            return .memberInUse
        }
        if let connected = incoming[sender.member]?.sender, connected.store == sender.store,
            connected.incarnation > sender.incarnation
        {
            return .memberInUse
        }
        return admission(sender)
    }

    /// Counts only rejections of dialed peers, because any process can connect with any member ID.
    func countRejection(of member: MemberID, _ rejection: HandshakeError) {
        if outgoing[member] != nil { record(of: member).counters.rejections[rejection, default: 0] += 1 }
    }

    /// The process at the other end of this member's own connection. It was reached at the peer's address, so it is the peer,
    /// and any other process was started from a copy of the peer's directory. The connection ends with the process,
    /// so a process that is started afterwards is accepted at once.
    private func runningProcess(of member: MemberID) -> PeerIdentity? {
        isLinked(to: member) ? acceptingProcesses[member] : nil
    }

    /// The peer has accepted a connection. Closes the connection of a copy that was accepted while the peer was partitioned.
    func accepted(by peer: PeerIdentity) {
        acceptingProcesses[peer.member] = peer
        if let other = incoming[peer.member]?.sender, other.store == peer.store, other != peer {
            dropIncoming(from: peer.member)
        }
    }

    /// The newest connection of a peer replaces the previous one, which may be half open.
    func adopt(_ link: IncomingLink, from member: MemberID) {
        incoming.updateValue(link, forKey: member)?.end()
    }

    func forget(_ link: IncomingLink, from member: MemberID) {
        if incoming[member] === link { incoming[member] = nil }
        dropRecordIfUnused(member)
    }
}

/// Events between this member and its peers. All methods are called on the event loop.
///
/// `linked`, `unlinked` and `refused` concern the connection that this member has dialed and on which it sends.
public protocol PeerLinksHandler: AnyObject {
    /// The link to the peer is established, and frames can be sent.
    func linked(_ member: MemberID)

    /// The link to the peer was lost.
    func unlinked(_ member: MemberID)

    /// The link closed and, right after, the peer's machine refused a new connection: the peer's process has ended.
    /// `Raft` uses this as a hint to start an election. Only a member's own connection counts.
    func refused(_ member: MemberID)

    /// A frame arrived. The sender's identity is the one from its hello; it was checked for consistency but not proven.
    /// The bytes are valid only until the method returns.
    func received(_ bytes: UnsafeRawBufferPointer, kind: FrameKind, group: UInt32, from sender: PeerIdentity)

    /// Bytes of the peer arrived. On a slow link, its frame may be complete much later.
    func isSending(_ member: MemberID)

    /// The peer rejected the connection. Attempts continue.
    func rejected(by member: MemberID, because rejection: HandshakeError)

    /// A connection attempt failed. The address may be outdated; `setPeer` can set a new one.
    func attemptFailed(_ member: MemberID)

    /// Many bytes were waiting for the peer, and now they are sent.
    func writable(_ member: MemberID)
}

extension PeerLinksHandler {
    public func isSending(_ member: MemberID) {}
    public func attemptFailed(_ member: MemberID) {}
    public func writable(_ member: MemberID) {}
}
