internal import Bytes
internal import Coordination
internal import Raft

/// The state that only a leader has. It is created in the step of the core that wins a term and dropped in the step
/// that ends the leadership, so none of it carries over to another term.
struct Leadership: Sendable {
    /// Maximum number of forwarded transfers. Further ones are rejected.
    static let forwardedTransfersMax = 64

    let term: Term
    /// The tick at which the member became leader.
    let since: UInt64
    var followers = FollowerProgress()
    /// The period in which no other member can be leader.
    var lease = LeaderLease(after: 0)
    /// The time of day at cluster time 0 that was last logged.
    var loggedEpoch: UInt64?
    /// The entry with the last piece of a sweep that it has proposed.
    var sweptThrough: LogIndex?
    /// Whether its entries are no longer committed.
    var isStalled = false
    /// The last tick at which it appends no writes, while a change of the members waits for the end of the log.
    var holdsWritesUntil: UInt64?
    /// That change, if another member has forwarded it.
    var waitingChange: ForwardedOperation?
    /// The last request of each member that was appended or rejected.
    private var forwarded: [MemberID: ForwardedSequence] = [:]
    /// The leadership transfers that other members have forwarded, while they are in progress.
    private var forwardedTransfers: [ProposalHeader] = []
    /// The last registration of each member that was proposed.
    private var registrations: [UInt64: MemberAttributes] = [:]

    /// The commit index, and the tick since which it should have advanced.
    private var lastCommit: (index: LogIndex, tick: UInt64)?
    /// For each requested change of members, the entry that the members must acknowledge first.
    private var probes: [MembershipChange: Probe] = [:]

    struct Probe: Sendable {
        let index: LogIndex
        let began: UInt64
        /// When the change was last requested. Its origin retries it until it is decided.
        fileprivate var asked: UInt64
    }

    init(of term: Term, since tick: UInt64) {
        invariant(term > .zero, "only a recognised member leads")
        self.term = term
        since = tick
    }

    /// For how long the commit index has not advanced although `isWaiting` was true.
    mutating func ticksWithoutCommit(_ index: LogIndex, isWaiting: Bool, at tick: UInt64) -> UInt64 {
        if !isWaiting || lastCommit?.index != index { lastCommit = (index, tick) }
        return tick - (lastCommit?.tick ?? tick)
    }

    // MARK: Probes of members

    /// Nil if the change has none yet. Probes are dropped that were not asked for within `timeLimit` ticks, which also bounds their number.
    mutating func probe(for change: MembershipChange, at tick: UInt64, timeLimit: UInt64) -> Probe? {
        probes = probes.filter { tick - $0.value.asked <= timeLimit }
        probes[change]?.asked = tick
        return probes[change]
    }

    mutating func beginProbe(for change: MembershipChange, index: LogIndex, at tick: UInt64) {
        probes[change] = Probe(index: index, began: tick, asked: tick)
    }

    mutating func endProbe(for change: MembershipChange) { probes[change] = nil }

    // MARK: Forwarded requests

    /// The last request of the member that was appended or rejected. Only later ones are accepted.
    func lastForwarded(by member: MemberID) -> ForwardedSequence? { forwarded[member] }

    /// Remembers the last of the requests that are appended or rejected now. `term` is the one that they were sent for.
    mutating func recordForwarded(_ last: ForwardedSequence, by member: MemberID, in term: Term) {
        invariant(term == self.term, "forwarded requests are accepted only in the term that they name")
        forwarded[member] = last
    }

    /// Returns false if there are too many.
    mutating func addForwardedTransfer(_ header: ProposalHeader) -> Bool {
        guard forwardedTransfers.count < Self.forwardedTransfersMax else { return false }
        forwardedTransfers.append(header)
        return true
    }

    mutating func takeForwardedTransfers() -> [ProposalHeader] {
        defer { forwardedTransfers = [] }
        return forwardedTransfers
    }

    // MARK: Registrations

    func hasProposed(_ attributes: MemberAttributes) -> Bool { registrations[attributes.id] == attributes }

    mutating func proposed(_ attributes: MemberAttributes) {
        invariant(!hasProposed(attributes), "a registration is not proposed twice in a row")
        registrations[attributes.id] = attributes
    }
}
