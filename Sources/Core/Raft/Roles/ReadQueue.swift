/// Reads that wait until the leader has confirmed its leadership. Dissertation §6.4.
///
/// A round is a heartbeat with a number that is new in this term. It confirms leadership at some moment after it was sent,
/// so it serves exactly the reads that arrived before; later reads wait for the next round.
struct ReadQueue: Hashable, Sendable {
    /// Reads of one member that are served together. A nil origin is this member.
    struct Batch: Hashable, Sendable {
        var origin: MemberID?
        var reads: [ReadID]
    }

    /// The last round that was sent. Round 0 stands for no round.
    var round: UInt64 = 1
    /// The round that must be acknowledged before the reads in `confirming` are served.
    private(set) var confirmingRound: UInt64 = 1
    private(set) var waiting: [Batch] = []
    private(set) var confirming: [Batch] = []
    /// The commit index when the round in progress began.
    private(set) var confirmingIndex = LogIndex.zero
    private(set) var count = 0

    var isConfirming: Bool { !confirming.isEmpty }

    mutating func add(_ read: ReadID) {
        count += 1
        if let last = waiting.indices.last, waiting[last].origin == nil {
            waiting[last].reads.append(read)
        } else {
            waiting.append(Batch(origin: nil, reads: [read]))
        }
    }

    mutating func add(_ reads: [ReadID], from origin: MemberID) {
        count += reads.count
        waiting.append(Batch(origin: origin, reads: reads))
    }

    /// Starts confirming all waiting reads.
    mutating func begin(at commit: LogIndex) {
        swap(&confirming, &waiting)
        confirmingIndex = commit
    }

    /// Starts a new round for the reads in `confirming`.
    mutating func openRound() {
        round += 1
        confirmingRound = round
    }

    /// Ends the current round and returns the reads that it serves.
    mutating func finish() -> [Batch] {
        defer { confirming.removeAll(keepingCapacity: true) }
        for batch in confirming { count -= batch.reads.count }
        return confirming
    }
}
