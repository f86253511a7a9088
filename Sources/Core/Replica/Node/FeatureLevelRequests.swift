internal import Bytes
internal import Coordination

/// The feature level that operators have requested at this member, and the raise that the member has sent.
struct FeatureLevelRequests: Sendable {
    /// The highest level that an operator has requested at this member.
    private(set) var wanted: UInt32 = 0
    /// The level that this member has proposed or forwarded, as long as that may still succeed.
    private var sent: UInt32 = 0
    /// The tick at which this member last learned of a leader.
    private var leaderSince: UInt64 = 0

    mutating func want(_ level: UInt32) { wanted = max(wanted, level) }

    /// Drops the requested level unless its request is still held. A request that has failed must not take effect
    /// later, because members may have gone back to the older release since.
    mutating func keepWanted(by held: [Request]) {
        let isHeld = held.contains { request in
            if case .write(let command) = request.operation {
                Command.featureLevelRaised(by: command) != nil
            } else {
                false
            }
        }
        if !isHeld { wanted = 0 }
    }

    func hasSent(_ level: UInt32) -> Bool { level <= sent }

    mutating func recordSent(_ level: UInt32) {
        invariant(level > sent, "a raise is sent again only when the last one may be lost")
        sent = level
    }

    /// The last raise may be lost, so it may be sent again.
    mutating func forgetSent() { sent = 0 }

    mutating func learnedOfLeader(at tick: UInt64) { leaderSince = tick }

    /// Whether the leader may not have recorded the levels of all members yet.
    func isLeaderNew(at tick: UInt64, electionTicks: Int) -> Bool { tick - leaderSince < 2 * UInt64(electionTicks) }
}
