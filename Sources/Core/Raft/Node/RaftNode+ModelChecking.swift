internal import Determinism

/// Removes time from a node, for a search through all possible states. The search then decides when a timeout occurs,
/// and nodes that differ only in how long they have waited are equal.
///
/// Equality is synthesized over all stored properties, so equal nodes behave the same.
extension RaftNode {
    /// The timers that the search can expire.
    public enum SearchTimer: Hashable, Sendable {
        /// On a leader, the quorum check without messages from its followers; on other members, the election timer.
        case election
        /// A leader's heartbeat timer.
        case heartbeat
    }

    /// Resets all timers, and renumbers the outstanding persists from 1. Leaders count as long inactive, so that members grant votes.
    /// Followers count as active, so that a leader steps down only when the search expires its timer.
    public mutating func forgetTime() {
        randomness = SplitMix64(seed: 0)
        now = .zero
        ticksUntilElection = options.electionTicks
        ticksSinceLeader = options.electionTicks
        forwardedReads.ticks = 0
        outstanding.renumber()
        guard state.isLeader else { return }
        state.leadership.forgetTime(electionTicks: options.electionTicks)
    }

    /// Makes the given timer expire at the next tick.
    public mutating func expire(_ timer: SearchTimer) {
        switch timer {
        case .election where state.isLeader:
            state.leadership.quorumTicks = options.electionTicks - 1
            for slot in state.leadership.progress.indices { state.leadership.progress[slot].isActive = false }
        case .election: ticksUntilElection = 1
        case .heartbeat where state.isLeader: state.leadership.heartbeatTicks = options.heartbeatTicks - 1
        case .heartbeat: break
        }
    }
}

extension LeaderState {
    fileprivate mutating func forgetTime(electionTicks: Int) {
        heartbeatTicks = 0
        quorumTicks = 0
        stalledTicks = 0
        transfer?.ticks = 0
        for slot in progress.indices {
            progress[slot].isActive = true
            if case .leaving = progress[slot].departure { progress[slot].departure = .leaving(ticks: electionTicks) }
            if case .snapshot(var sending) = progress[slot].flow, case .sent(_, let isRepeat) = sending.step {
                sending.step = .sent(ticks: 0, isRepeat: isRepeat)
                progress[slot].flow = .snapshot(sending)
            }
        }
    }
}
