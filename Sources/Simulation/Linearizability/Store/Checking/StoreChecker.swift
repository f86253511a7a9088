/// Checks a history of a store whose responses contain revisions, in O(n log n).
///
/// The revisions are the order that the store claims. The checker replays this order and compares every response with the state at its revision. Then
/// it compares the order with real time. If both match, the history is linearizable over all keys, including transactions. If the store claims a
/// wrong order, one of the two comparisons fails.
///
///     real time ──► compaction ──► replay ──────────────────────────────► final states
///                                   │  a revision that a response acknowledges: execute its command
///                                   │  a revision without a response: find the operation that made it (gaps)
///                                   └─ then the reads at that revision
public struct StoreChecker: Sendable {
    /// The check ends after this many violations.
    public var violationsMax: Int

    public init(violationsMax: Int = 16) { self.violationsMax = violationsMax }

    public func check(_ history: StoreHistory) -> StoreCheckResult {
        var check = StoreCheck(history, violationsMax: violationsMax)
        check.checkRealTime()
        check.checkSessions()
        check.checkCompaction()
        check.replay()
        if !check.violations.isEmpty { return .violated(check.violations) }
        if let open = check.undecided { return .undecided(revision: open.revision, operations: open.operations) }
        return .consistent
    }
}

/// The result of a ``StoreChecker``.
public enum StoreCheckResult: Hashable, Sendable {
    case consistent
    /// In the order of detection. Later violations may be consequences of the first.
    case violated([StoreViolation])
    /// Operations with an unknown outcome can explain a revision in different ways, and neither a log nor a response shows which is right. This is
    /// not a pass: count and report it.
    case undecided(revision: Int64, operations: [UInt64])
}
