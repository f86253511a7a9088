internal import Bytes
internal import Coordination
internal import Raft

/// What this process knows about its peers at first hand: connections, processes, logs and votes. None of it is stored.
struct KnownPeers: Sendable {
    private struct Processes: Sendable {
        /// The latest incarnation from which a message arrived.
        var latest: MemberIncarnation
        /// The number of the first one with the same disk. A peer that has restarted since learns from it that this process was running before.
        let earliest: UInt64
    }

    var states = KnownStates()
    private var connections: Set<MemberID> = []
    private var processes: [MemberID: Processes] = [:]

    /// The connected peers, in the order of their IDs.
    var connected: [MemberID] { connections.sorted() }

    func isConnected(to member: MemberID) -> Bool { connections.contains(member) }

    mutating func connect(_ member: MemberID) { connections.insert(member) }

    mutating func disconnect(_ member: MemberID) { connections.remove(member) }

    /// The latest incarnation of the member from which a message arrived.
    @inline(__always)
    func incarnation(of member: MemberID) -> MemberIncarnation? { processes[member]?.latest }

    /// See ``KnownStateReport/earliestIncarnation``.
    func earliestIncarnation(of member: MemberID) -> UInt64 { processes[member]?.earliest ?? 0 }

    /// Records the process from which a message arrived.
    mutating func record(_ sender: Sender) {
        let sameDisk = processes[sender.member].flatMap { $0.latest.storeID == sender.incarnation.storeID ? $0 : nil }
        processes[sender.member] = Processes(
            latest: sender.incarnation, earliest: sameDisk?.earliest ?? sender.incarnation.number)
    }

    mutating func forgetProcesses(outside configuration: Configuration) {
        processes = processes.filter { configuration.contains($0.key) }
    }
}

/// What this member has learned about the others' logs and votes since its start.
struct KnownStates: Sendable {
    private struct Entry {
        var storeID: UInt64
        /// The last process that voted for this member or acknowledged something to it.
        var promisedBy: MemberIncarnation?
        var state = LastKnownState()
    }

    private var entries: [MemberID: Entry] = [:]

    subscript(member: MemberID, on storeID: UInt64) -> LastKnownState? {
        entries[member].flatMap { $0.storeID == storeID ? $0.state : nil }
    }

    /// Whether this process of the member has voted for this one or acknowledged anything to it.
    func hasPromised(_ incarnation: MemberIncarnation, of member: MemberID) -> Bool {
        entries[member]?.promisedBy == incarnation
    }

    @inline(__always)
    mutating func acknowledged(_ end: LogEnd, in term: Term, by sender: Sender) {
        invariant(end.term <= term, "no entry is acknowledged before its term")
        note(sender, isPromise: true) { state in
            guard end > state.acknowledged else { return }
            (state.acknowledged, state.acknowledgedIn) = (end, max(term, state.acknowledgedIn))
        }
    }

    mutating func voted(in term: Term, by sender: Sender) {
        note(sender, isPromise: true) { $0.votedIn = max($0.votedIn, term) }
    }

    /// The member has reported its term and the end of the log on its disk.
    mutating func reached(_ end: LogEnd, in term: Term, by sender: Sender) {
        note(sender, isPromise: false) { state in
            state.acknowledged = max(state.acknowledged, end)
            state.acknowledgedIn = max(state.acknowledgedIn, term)
        }
    }

    @inline(__always)
    private mutating func note(_ sender: Sender, isPromise: Bool, _ change: (inout LastKnownState) -> Void) {
        var entry = Entry(storeID: sender.incarnation.storeID)
        if let known = entries[sender.member], known.storeID == entry.storeID { entry = known }
        if isPromise { entry.promisedBy = sender.incarnation }
        change(&entry.state)
        entries[sender.member] = entry
    }
}
