internal import Bytes
internal import Coordination
internal import Raft

/// Vote pledges that are in the log but not applied yet, and the index up to which the state includes all others.
///
/// An increased pledge binds its member from when it is in the member's log, and a reduced one only when it is applied.
/// For a leader it is the other way round. So while a pledge is in progress, both sides assume the safe value.
struct VotePledges: Sendable {
    private var underway: [(index: LogIndex, pledge: VotePledge)] = []
    /// The state includes all pledges up to this index.
    private(set) var settled: LogIndex
    /// The tick from which this member may again request to have its own pledge recorded.
    private var requestAgainAt: UInt64 = 0

    init(settled: LogIndex) { self.settled = settled }

    var isSettled: Bool { underway.isEmpty }

    /// Records appended entries, which replace everything from the first one's index on. Returns whether any of them changes pledges or voters.
    mutating func appended(_ entries: [Entry]) -> Bool {
        guard let first = entries.first else { return false }
        invariant(first.index > settled, "an applied pledge is never replaced")
        underway.removeAll { $0.index >= first.index }
        var isChange = false
        for entry in entries {
            switch entry.kind {
            case .command:
                guard let pledge = VotePledge(madeBy: entry.payload.dropFirst(ProposalHeader.byteCount)) else {
                    continue
                }
                underway.append((entry.index, pledge))
                isChange = true
            case .configuration: isChange = true
            case .noOperation: continue
            }
        }
        return isChange
    }

    /// A pledge was applied, or a state that includes all entries up to `index` was installed.
    mutating func applied(through index: LogIndex) {
        invariant(index >= settled, "pledges are applied in the order of the log")
        underway.removeAll { $0.index <= index }
        settled = index
    }

    func mayRequest(at tick: UInt64) -> Bool { tick >= requestAgainAt }

    /// This member has proposed or forwarded its pledge. `timeLimit` is the time after which that counts as lost, in ticks.
    mutating func requested(at tick: UInt64, timeLimit: UInt64) { requestAgainAt = tick + timeLimit }

    /// The longest time that the member may have pledged in entries that are not applied yet.
    func longest(of member: UInt64) -> UInt64 {
        underway.reduce(0) { $1.pledge.member == member ? max($0, $1.pledge.nanoseconds) : $0 }
    }
}
