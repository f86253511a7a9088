internal import Replica

/// Counts the requests of services. `Server` prints the counters for `/metrics`.
public struct RequestMetrics {
    /// Proposals of this member's clients that ended without a result of the state machine.
    public var proposalsFailed: UInt64 = 0
    /// Reads of this member's clients that failed because no leader confirmed the commit index, and those of them that timed out.
    public private(set) var readsFailed: UInt64 = 0
    public private(set) var readsTimedOut: UInt64 = 0
    /// Reads that this member has served. The store counts those within transactions that write.
    public var ranges: UInt64 = 0
    public var readTransactions: UInt64 = 0
    /// Requests that failed because of a bug.
    public var internalErrors: UInt64 = 0
    public var compactionsForMemory: UInt64 = 0

    /// A request that the replica rejected.
    mutating func rejected(isProposal: Bool, _ rejection: RequestFailureReason) {
        guard !isProposal else { return proposalsFailed &+= 1 }
        readsFailed &+= 1
        switch rejection {
        case .timedOut, .timedOutBeforeHandOver: readsTimedOut &+= 1
        case .noLeader, .leaderLost, .tooManyRequests, .tooLarge, .diskFull, .membership, .featureLevel, .stopping:
            break
        }
    }
}
