internal import Raft
internal import Replica

/// Delays a message that only reports the commit index, if no client waits at its follower. The message is usually
/// never sent, because the next append has that index too.
///
/// A follower reports with each acknowledgement whether it has clients. Raft tolerates late and lost messages, so no
/// safety depends on this.
struct DelayedCommits {
    /// How long a message waits for an append.
    static let delay = Duration.milliseconds(1)
    /// After a larger append the commit index is not delayed: a follower should apply large entries at once, or they
    /// would delay its next flush.
    static let appendBytesMax = 4 << 10

    private struct Follower {
        let id: MemberID
        var hasSmallEntries = false
        var delayed: PeerEnvelope?
    }

    /// The followers whose last message was an acknowledgement that reported no clients.
    private var idle: [Follower] = []

    var isEmpty: Bool { idle.allSatisfy { $0.delayed == nil } }

    /// Call this for each message from a peer's replica. Returns the message that the peer needs now.
    mutating func received(from peer: MemberID, isIdle: Bool) -> PeerEnvelope? {
        let place = idle.firstIndex { $0.id == peer }
        if isIdle, place == nil { idle.append(Follower(id: peer)) }
        guard !isIdle, let place else { return nil }
        return idle.remove(at: place).delayed
    }

    /// Returns whether the message is delayed. It replaces an earlier delayed one.
    mutating func delay(_ envelope: PeerEnvelope) -> Bool {
        guard envelope.isCommitIndex, let place = idle.firstIndex(where: { $0.id == envelope.to }),
            idle[place].hasSmallEntries
        else { return false }
        idle[place].delayed = envelope
        return true
    }

    /// Call this for each message that is sent. Returns the delayed one that must precede it.
    mutating func sending(_ envelope: PeerEnvelope) -> PeerEnvelope? {
        guard let place = idle.firstIndex(where: { $0.id == envelope.to }) else { return nil }
        let delayed = idle[place].delayed.take()
        guard case .raft(let message) = envelope.message, case .append(let append) = message.body else {
            return delayed
        }
        idle[place].hasSmallEntries = append.entries.reduce(0) { $0 + $1.payload.count } <= Self.appendBytesMax
        return nil
    }

    mutating func takeAll() -> [PeerEnvelope] { idle.indices.compactMap { idle[$0].delayed.take() } }
}

extension PeerEnvelope {
    /// Whether the message only reports the commit index. Before the first read of a term, this is also true of the
    /// regular heartbeats.
    var isCommitIndex: Bool {
        guard case .raft(let message) = message, case .heartbeat(_, _, round: 0) = message.body else { return false }
        return true
    }
}
