public import MVCC

/// Makes the plans for one group, one in each round. Only the leader runs it, so its floating-point results need not be
/// the same everywhere.
///
/// A worker sheds load from ``trigger`` times its share on, until it is down to ``target``. The gap keeps noise from
/// moving anything.
public struct LoadBalancer: Sendable {
    static let trigger = 1.08
    static let target = 1.03
    /// The part of all keys that one plan moves at most.
    public static let movedShareMax = 0.09
    /// ``meanLevel`` follows changes of more than this fraction.
    private static let levelStep = 0.2
    /// A plan that waits for approval stays for this many rounds, so that an operator can read it.
    private static let roundsOfProposal = 10

    /// A worker declares its support for ranges only after it has seen the settings, so wait this many rounds.
    /// Otherwise a large partition would move whole.
    private static let roundsToDeclare = 2

    private var roundsWithoutSplits = 0
    /// Workers that had to stop shedding because too many keys moved.
    private var shedding: Set<Revision> = []
    /// Follows only large changes of the mean load.
    private var meanLevel = 0.0
    /// The revisions at the last two rounds.
    private var revisions = [Revision.zero, .zero]
    private var roundsWaited = 0
    private var lag = LoadLag()
    /// The last reported key of each recent round. A new owner may report no keys at first, and its ranges would look empty.
    private var lastKeys: [[UInt8]?] = []

    public init() {}

    /// The plan of this round; nil if nothing is to be logged. An empty one withdraws the plan that waits for approval.
    ///
    /// - Parameter bytesMax: the size of the encoded plan.
    public mutating func plan(
        for group: PartitionGroup, _ loads: GroupLoads, at revision: Revision, bytesMax: Int
    ) -> LoadPlan? {
        defer { revisions = [revisions[1], revision] }
        roundsWithoutSplits = group.settings.splits && !group.maySplit ? roundsWithoutSplits + 1 : 0
        guard !(1...Self.roundsToDeclare).contains(roundsWithoutSplits) else { return nil }
        // Moves that wait for approval will change the loads. A worker that is about to get partitions would look
        // empty.
        guard group.settings.assignor == .load, !group.settings.isPaused,
            group.settings.approval == .none || group.moves().isEmpty,
            var draft = LoadDraft(
                group, lag.corrected(loads, of: group), silentBefore: revisions[0],
                earlierKeys: lastKeys.compactMap(\.self))
        else { return nil }
        lastKeys = lastKeys.suffix(LoadLag.rounds) + [draft.lastKey]
        if abs(draft.mean - meanLevel) > Self.levelStep * meanLevel { meanLevel = draft.mean }
        shedding = draft.balance(continuing: shedding)
        lag.expect(draft)
        let moves = draft.changes
        let plan = LoadPlan(moves + draft.merges(besides: moves, meanLevel: meanLevel, shedding: shedding)).prefix(
            bytesMax: bytesMax)
        let isWaiting = !group.possibleChanges(of: group.proposal).isEmpty
        roundsWaited = isWaiting ? roundsWaited + 1 : 0
        if plan.changes.isEmpty { return group.proposal.changes.isEmpty ? nil : plan }
        guard !isWaiting || roundsWaited > Self.roundsOfProposal else { return nil }
        roundsWaited = 0
        return plan == group.proposal ? nil : plan
    }
}
