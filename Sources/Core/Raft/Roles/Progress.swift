/// What a leader knows about one member's log, and how it sends entries to the member.
///
///              accepted                      log compacted
///     probe ─────────────► replicate     ──────────────────────► snapshot
///       ▲                      │                                    │
///       └──── rejected ────────┘ ◄──────────── installed ───────────┘
///
/// `probe` sends one append and waits; `replicate` sends without waiting, up to a window; `snapshot` sends chunks.
///
/// The window shrinks to one append when the member rejects an append, and grows with each acknowledged one. Otherwise, on a network that reorders
/// messages, each rejected window could cause the next one, and a few lost appends could cause an unbounded number of messages.
struct Progress: Hashable, Sendable {
    enum Flow: Hashable, Sendable {
        case probe(isPaused: Bool)
        case replicate
        case snapshot(SnapshotTransfer)
    }

    let member: MemberID
    /// The member's log is durable and equal to the leader's up to here. For the leader itself: its durable index.
    var match = LogIndex.zero
    /// The next entry to send.
    var next: LogIndex
    var flow = Flow.probe(isPaused: false)
    /// The last index of each unacknowledged append, oldest first.
    var inFlight: [LogIndex] = []
    /// Maximum number of unacknowledged appends to this member. ``Options/appendsInFlightMax`` limits it further.
    private(set) var window = Int.max
    var isIncomingVoter = false
    var isOutgoingVoter = false
    /// Whether a message arrived from the member since the last quorum check.
    var isActive = true
    /// The latest heartbeat round that the member has responded to.
    var round: UInt64 = 0
    /// The highest commit index that was sent to the member.
    var commitSent = LogIndex.zero
    /// `match` at the last heartbeat response. If it is still the same at the next one, messages may be lost.
    var matchAtHeartbeat = LogIndex.zero
    /// Ticks since the last message from the member; nil if there was none in this term.
    var ticksSinceContact: Int?
    var catchUp: CatchUp
    var departure = Departure.none

    /// The state of a removed member. The leader sends to it until one election timeout after the change has committed.
    enum Departure: Hashable, Sendable {
        case none
        case uncommitted
        case leaving(ticks: Int)
    }

    init(member: MemberID, next: LogIndex, goal: LogIndex) {
        self.member = member
        self.next = next
        catchUp = CatchUp(goal: goal)
    }

    func isRecentlyActive(within ticks: Int) -> Bool { ticksSinceContact.map { $0 < ticks } ?? false }

    /// Whether the member can become a voter without delaying commits.
    func isReady(within ticks: Int) -> Bool { catchUp.isReached && isRecentlyActive(within: ticks) }

    mutating func becomeProbe(next: LogIndex) {
        flow = .probe(isPaused: false)
        self.next = max(match.next, next)
        inFlight.removeAll(keepingCapacity: true)
    }

    mutating func becomeReplicate() {
        flow = .replicate
        next = match.next
        inFlight.removeAll(keepingCapacity: true)
    }

    /// Removes the appends that an acknowledgement up to `index` covers.
    mutating func acknowledged(through index: LogIndex) {
        var count = 0
        while count < inFlight.count, inFlight[count] <= index { count += 1 }
        guard count > 0 else { return }
        inFlight.removeFirst(count)
        window = window > .max - count ? .max : window + count
    }

    mutating func closeWindow() { window = 1 }
}

/// Measures catching up in rounds (dissertation §4.2.1): each round covers the whole log as it was when the round started.
/// A member keeps up if it completes a round within an election timeout.
struct CatchUp: Hashable, Sendable {
    private var goal: LogIndex
    private var ticks = 0
    /// Whether the last round completed in time, and the current one has not taken too long.
    private(set) var isReached = false

    init(goal: LogIndex) { self.goal = goal }

    /// Updates the round: the member has the log up to `match`, and the log ends at `last`.
    mutating func note(match: LogIndex, last: LogIndex, ticksMax: Int) {
        guard match >= goal else { return }
        isReached = ticks < ticksMax
        goal = last
        ticks = 0
    }

    mutating func tick(ticksMax: Int) {
        ticks = min(ticks + 1, ticksMax)
        if ticks == ticksMax { isReached = false }
    }
}
