internal import MVCC

/// Holders that wait for each other in a cycle. The code under a lock is assumed to wait for each lock that it has
/// requested.
public struct Deadlock: Hashable, Sendable {
    /// A holder, which waits for what the next one holds. The last one waits for the first.
    public struct Holder: Hashable, Sendable {
        public var name: LockName
        public var token: Int64
    }

    public var holders: [Holder]
    /// The token of the request that has closed the cycle.
    public var lastRequest: Int64
}

extension LockView {
    /// Only the oldest of the requests that wait under other locks are examined.
    private static let nestedWaitsMax = 1_024

    private struct NestedWait {
        var name: LockName
        var token: Int64
        var enclosing: [Int64]
        /// The tokens of the holders of its queue.
        var holders: [Int64]
        /// Whether the wait ends as soon as any one of the holders leaves.
        var needsOne: Bool

        func isStuck(_ stuck: Set<Int64>) -> Bool {
            needsOne ? holders.allSatisfy(stuck.contains) : holders.contains(where: stuck.contains)
        }
    }

    /// The cycles, in the same order on all members.
    public var deadlocks: [Deadlock] {
        var waits = nestedWaits
        var stuck: Set<Int64> = []
        // A holder is stuck if a request that it made under its lock is stuck. Remove the waits that can end, until
        // only cycles and the waits behind them remain.
        while case let enclosing = Set(waits.flatMap(\.enclosing)), enclosing != stuck {
            stuck = enclosing
            waits.removeAll { !$0.isStuck(stuck) }
        }
        var (found, visited) = ([Deadlock](), Set<Int64>())
        for start in waits {
            var (path, wait) = ([Deadlock.Holder](), Optional(start))
            var requests: [Int64] = []
            while let name = wait?.name, let token = wait?.holders.first(where: stuck.contains) {
                requests.append(wait?.token ?? 0)
                if let begin = path.firstIndex(where: { $0.token == token }) {
                    let holders = [Deadlock.Holder(name: name, token: token)] + path[(begin + 1)...]
                    found.append(Deadlock(holders: holders, lastRequest: requests[(begin + 1)...].max() ?? 0))
                }
                guard visited.insert(token).inserted else { break }
                path.append(Deadlock.Holder(name: name, token: token))
                wait = waits.first { $0.enclosing.contains(token) }
            }
        }
        return found
    }

    private var nestedWaits: [NestedWait] {
        let waiting = table.enclosing.filter { entry, _ in
            if case .waits = standing(of: entry.token, in: entry.name) { true } else { false }
        }
        let ordered = waiting.sorted {
            $0.key.token == $1.key.token
                ? KeyRange.precedes($0.key.name.bytes, $1.key.name.bytes) : $0.key.token < $1.key.token
        }
        var holders: [LockName: [Int64]] = [:]
        return ordered.prefix(Self.nestedWaitsMax).map { wait, enclosing in
            let ahead = holders[wait.name] ?? self.holders(of: wait.name)
            holders[wait.name] = ahead
            let mode = entry(wait.token, in: wait.name)?.mode ?? .exclusive
            let isBehindOtherMode =
                table.records[wait.name.bytes]?.firstEntry { $0 != mode }?.token ?? .max < wait.token
            let needsOne = mode.holdersMax > 1 && !isBehindOtherMode && ahead.count == mode.holdersMax
            // A permit that is free, or that belongs to a broken lease, will be granted eventually.
            let isPassing = mode != .exclusive && !isBehindOtherMode && !needsOne
            return NestedWait(
                name: wait.name, token: wait.token, enclosing: enclosing, holders: isPassing ? [] : ahead,
                needsOne: needsOne)
        }
    }

    /// The tokens of all holders of a lock, or the token of an election's winner.
    public func holders(of name: LockName) -> [Int64] {
        var count = 2
        while true {
            let first = tickets(in: name, atMost: count).prefix { place(of: $1.token, in: $0).standing == .holds }
            guard first.count == count else { return first.filter { !leases.isBroken($1.lease) }.map(\.ticket.token) }
            count *= 8
        }
    }
}
