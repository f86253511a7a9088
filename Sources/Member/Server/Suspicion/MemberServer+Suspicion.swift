internal import Bytes
internal import Coordination
internal import Observability
internal import PeerTransport
internal import Raft
internal import Replica
internal import ServerConfiguration
internal import Services

/// Connects the ``LeaderSuspicion`` with the peers and the replica.
extension MemberServer {
    /// The ID of a leader that the sender misses, its term, and the last index of the sender's log.
    static let suspicionFrame = FrameKind(rawValue: 21)

    /// Call this at each tick.
    func watchLeader() {
        guard let missed = suspicion.tick(leader: host.node.raft.facts.leader, term: host.node.raft.term.number),
            // A leader with a lease may serve reads until an election timeout has passed.
            !settings.leaderLeaseReads, !host.node.isBelowFloor
        else { return }
        var payload: [UInt8] = []
        payload.appendBigEndian(missed.leader.rawValue)
        payload.appendBigEndian(missed.term)
        payload.appendBigEndian(host.node.raft.lastIndex.position)
        for peer in links.peers where peer != missed.leader {
            links.send(payload, kind: Self.suspicionFrame, group: Self.group, to: peer)
        }
        giveUpSilentLeader()
    }

    func takeSuspicion(_ bytes: UnsafeRawBufferPointer, from peer: MemberID) {
        var cursor = ByteCursor(bytes)
        guard let leader = cursor.readBigEndian(UInt64.self), let term = cursor.readBigEndian(UInt64.self),
            let lastIndex = cursor.readBigEndian(UInt64.self), !settings.leaderLeaseReads
        else { return }
        suspicion.note(peer, misses: .init(leader: MemberID(leader), term: term), lastIndex: lastIndex)
        giveUpSilentLeader()
    }

    private func giveUpSilentLeader() {
        let (voters, lastIndex) = (host.node.raft.configuration.voters, host.node.raft.lastIndex.position)
        guard let (leader, place) = suspicion.leaderToGiveUp(voters: voters, lastIndex: lastIndex),
            leader == host.node.raft.facts.leader
        else { return }
        let milliseconds = UInt64(suspicion.silentTicks) * process.options.replica.tickNanoseconds / 1_000_000
        log.info(
            "a quorum misses the leader: electing another one",
            ["leader": .identifier(leader.rawValue), "ms": .unsigned(milliseconds)])
        host.enqueue(lossOfLeader: .leaderIsSilent(leader, place: place))
    }
}

extension LeaderSuspicion {
    /// Linux retransmits a lost segment after 200 ms at the earliest, and a healthy leader can be that late for other
    /// reasons too.
    private static let nanosecondsMin: UInt64 = 200_000_000

    /// Longer timeouts are for slower networks and machines, so they raise the threshold too.
    init(of id: MemberID, _ options: Replica.Options) {
        let least = Int((Self.nanosecondsMin + options.tickNanoseconds - 1) / options.tickNanoseconds)
        self.init(
            of: id, ticksMin: max(least, 2 * options.heartbeatTicks, options.electionTicks / 5),
            electionTicks: options.electionTicks)
    }
}
