internal import Bytes
internal import Raft

/// Collects the entries that a log has lost, from the promised end downwards. Each entry identifies the one before it,
/// so the next missing entry is always known.
///
///     asking a peer ──► entries: the same peer is asked for the next missing entry
///           ▲ └───────► unknown, or no response: the next peer is asked
///           └── all peers were asked: a pause
struct LogRepair: Sendable {
    let promised: LogEnd
    /// The remaining entries of the log on this member's disk.
    let fragments: EntryPool
    /// The remaining entries and those received from peers.
    private var pool: EntryPool
    /// The runs that lead to the promised end, starting from the top.
    private var known: [EntryRun] = []
    /// The next missing entry.
    private(set) var wanted: LogEnd

    private var requested: (peer: MemberID, tick: UInt64)?
    /// The peers that do not have the wanted entry or did not respond.
    private var passed: Set<MemberID> = []
    private var restUntil: UInt64 = 0
    private(set) var rounds: UInt64 = 0

    init(promised: LogEnd, fragments: EntryPool) {
        self.promised = promised
        self.fragments = fragments
        pool = fragments
        wanted = promised
        followDown()
    }

    /// The collected entries do not fit the log. Collects them again after a pause.
    mutating func startOver(at tick: UInt64, timeLimit: UInt64) {
        self = LogRepair(promised: promised, fragments: fragments)
        restUntil = tick + timeLimit
    }

    func rests(at tick: UInt64) -> Bool { tick < restUntil }

    /// All known entries that lead to the promised end.
    var run: EntryRun { EntryRun(after: wanted, known.reversed().flatMap(\.entries)) }

    /// Returns the peer to ask now; nil while a request is outstanding. `timeLimit` is the timeout of a request, in ticks.
    mutating func nextPeer(among peers: [MemberID], at tick: UInt64, timeLimit: UInt64) -> MemberID? {
        if let requested {
            guard tick - requested.tick >= timeLimit || !peers.contains(requested.peer) else { return nil }
            passed.insert(requested.peer)
            self.requested = nil
        }
        guard !peers.isEmpty, tick >= restUntil else { return nil }
        guard let peer = peers.first(where: { !passed.contains($0) }) else {
            rounds += 1
            passed = []
            restUntil = tick + timeLimit
            return nil
        }
        requested = (peer, tick)
        return peer
    }

    /// Returns whether the response contained the wanted entries. Late and duplicate responses are ignored.
    mutating func take(_ reply: RepairReply, from peer: MemberID, at tick: UInt64) -> Bool {
        guard requested?.peer == peer, reply.wanted == wanted else { return false }
        invariant(!passed.contains(peer), "a peer is asked once in a round for an entry")
        switch reply {
        case .unknown:
            requested = nil
            passed.insert(peer)
            return false
        case .entries(let run):
            guard !run.entries.isEmpty, run.isContinuous else { return false }
            requested = nil
            passed = []
            rounds = 0
            pool.insert(run)
            followDown()
            invariant(wanted.index < run.end.index, "each accepted response brings a repair closer to its end")
            return true
        }
    }

    /// The last entries that lead to the named one, if it is among the remaining or received entries.
    func tail(to name: LogEnd, bytesMax: Int) -> EntryRun? {
        pool.longest(to: name)?.tail(to: name, bytesMax: bytesMax)
    }

    private mutating func followDown() {
        while let run = pool.longest(to: wanted) {
            let count = Int(wanted.index.position - run.previous.index.position)
            known.append(EntryRun(after: run.previous, Array(run.entries.prefix(count))))
            wanted = run.previous
        }
    }
}
