internal import Coordination
internal import MVCC
internal import Replica

/// The calls of this member's clients that wait in the queues of locks and elections, or observe them.
///
/// A turn looks only at the queues that have changed, and in each at the entries that have changed and at the first ones.
struct QueueWaiters {
    /// The token that marks an observer, which is notified of every change and stays in the table.
    static let observer: Int64 = 0

    /// A call that no longer waits, or an observer whose queue has changed.
    struct Decision {
        var id: RequestID
        var isHeld: Bool
    }

    /// In the order of tokens. A client may wait for the same entry more than once.
    private var lines: [LockName: [(token: Int64, id: RequestID)]] = [:]
    private var places: [RequestID: (name: LockName, token: Int64)] = [:]
    /// The cluster time at which the next delay of a queue ends.
    private var delayed: [LockName: UInt64] = [:]
    private var position = LockChanges.Position()

    var isEmpty: Bool { places.isEmpty }

    /// `state` is the one in which the entry was found to be waiting.
    mutating func enter(_ id: RequestID, for token: Int64, in name: LockName, _ state: CoordinationState) {
        if isEmpty { position = state.lockTable.changes.end }
        let place = rank(of: token + 1, in: name)
        lines[name, default: []].insert((token, id), at: place)
        places[id] = (name, token)
        // Keep an earlier end: it may have passed in this turn, and other calls have not seen that yet.
        if let end = state.locks.delays(of: name).map(\.end).min() { delayed[name] = min(end, delayed[name] ?? .max) }
    }

    mutating func remove(_ id: RequestID) {
        guard let (name, token) = places.removeValue(forKey: id),
            let place = lines[name]?[rank(of: token, in: name)...].firstIndex(where: { $0.id == id })
        else { return }
        lines[name]?.remove(at: place)
        if lines[name]?.isEmpty == true { (lines[name], delayed[name]) = (nil, nil) }
    }

    /// Call this after everything that a turn has applied.
    mutating func advance(_ state: CoordinationState) -> [Decision] {
        let stirred = stirred(state)
        guard !stirred.isEmpty else { return [] }
        let locks = state.locks
        var decisions: [Decision] = []
        for (name, changed) in stirred {
            delayed[name] = locks.delays(of: name).map(\.end).min()
            decisions += ids(of: Self.observer, in: name).map { Decision(id: $0, isHeld: false) }
            func decide(_ token: Int64) -> Bool {
                let standing = locks.standing(of: token, in: name)
                if case .waits = standing { return false }
                for id in ids(of: token, in: name) {
                    remove(id)
                    decisions.append(Decision(id: id, isHeld: standing == .holds))
                }
                return true
            }
            for token in changed where token != Self.observer && !ids(of: token, in: name).isEmpty { _ = decide(token) }
            while let token = lines[name]?[rank(of: Self.observer + 1, in: name)...].first?.token, decide(token) {}
        }
        return decisions
    }

    /// The token of an entry for which a call waits although the entry is granted or gone.
    func overlookedToken(in state: CoordinationState) -> Int64? {
        places.values.filter { name, token in
            if case .waits = state.locks.standing(of: token, in: name) { false } else { token != Self.observer }
        }.map(\.token).min()
    }

    /// The queues that have changed or whose delay has passed, with the tokens that have changed. Sorted, so that every run has the same order.
    private mutating func stirred(_ state: CoordinationState) -> [(LockName, [Int64])] {
        var found: [LockName: [Int64]] = [:]
        if let changes = state.lockTable.changes.since(position) {
            for (name, token) in changes {
                for name in [FencedLockQueue(name).map(LockName.lock), .election(EtcdLockQueue(name))] {
                    if let name, lines[name] != nil { found[name, default: []].append(token) }
                }
            }
        } else {
            found = lines.mapValues { $0.map(\.token) }
        }
        position = state.lockTable.changes.end
        for (name, end) in delayed where end <= state.time && found[name] == nil { found[name] = [] }
        return found.sorted { KeyRange.precedes($0.key.range.key, $1.key.range.key) }.map { ($0.key, $0.value) }
    }

    private func ids(of token: Int64, in name: LockName) -> [RequestID] {
        lines[name]?[rank(of: token, in: name)...].prefix { $0.token == token }.map(\.id) ?? []
    }

    /// The number of calls with a lower token.
    private func rank(of token: Int64, in name: LockName) -> Int {
        guard let line = lines[name] else { return 0 }
        var (low, high) = (0, line.count)
        while low < high {
            let middle = (low + high) / 2
            if line[middle].token < token { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
