internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation

/// Queries for the checks of locks, elections and sessions.
extension CommittedHistory {
    func has(_ lease: Holdfast.LeaseID) -> Bool { self.lease(MVCC.LeaseID(lease.number), at: now) != nil }

    /// The TTL of a lease that existed at this revision.
    func timeToLive(of lease: MVCC.LeaseID, at revision: Int64) -> Duration? {
        moments(at: revision).first.flatMap { self.lease(lease, at: $0) }.map { .milliseconds($0.milliseconds) }
    }

    /// The moment after the entry that made this revision.
    func moment(making revision: Int64) -> Moment? { moments(at: revision).first.map { moments[$0] } }

    func current(_ key: [UInt8]) -> MVCC.KeyValue? { keys[key, at: keys.last] }

    /// The changes of a key in these revisions, except the first.
    func changes(of key: [UInt8], in revisions: ClosedRange<Int64>) -> [Change] {
        revisions.dropFirst().flatMap { keys.changes(at: $0).filter { $0.current.key == key } }
    }

    /// The first of these revisions, and those that change a key with this prefix. So they have each state of these keys once.
    func states(of prefix: some Sequence<UInt8>, in revisions: ClosedRange<Int64>) -> [Int64] {
        let prefix = Array(prefix)
        return [revisions.lowerBound]
            + revisions.dropFirst().filter { keys.changes(at: $0).contains { $0.current.key.starts(with: prefix) } }
    }

    /// The entries of a fenced lock, oldest first.
    func entries(ofLock name: String, at revision: Int64) -> [MVCC.KeyValue] {
        FencedLockQueue(Array(name.utf8)).map { keys.list($0.range, at: revision) } ?? []
    }

    /// The candidates of an election, or the entries of a lock of etcd's clients, oldest first.
    func candidates(in name: String, at revision: Int64) -> [MVCC.KeyValue] {
        let prefix = Array("\(name)/".utf8)
        return keys.list(.prefix(prefix), at: revision)
            .filter { !$0.key.dropFirst(prefix.count).contains(UInt8(ascii: "/")) }
            .sorted { $0.created.number < $1.created.number }
    }

    func leader(of name: String, at revision: Int64) -> Leader? {
        candidates(in: name, at: revision).first.map { Leader(value: Value($0.value), token: $0.created.number) }
    }

    func isRecovering(at revision: Int64) -> Bool { keys[Recovery.key, at: revision] != nil }

    /// The request that made the entries with this token; nil if another call made them.
    func take(of token: Int64) -> LockTake? {
        if case .registry(.hold(.take(let take)), _)? = moment(making: token)?.command { take } else { nil }
    }

    /// Whether the oldest candidate has to wait at this moment, because former holders may still be working.
    ///
    /// - Parameter ifUncertain: the result for a delay that wall-clock time may have ended.
    func isDelayed(election name: String, at moment: Int, ifUncertain: Bool) -> Bool {
        let revision = moments[moment].revision
        // A winner with a lock delay keeps its place until it resigns, even if its key is deleted.
        let prefix = SystemKeyspace.prefix + Array("candidate/\(name)\0".utf8)
        let oldest = leader(of: name, at: revision)?.token ?? .max
        let isBehindDeleted = keys.list(.prefix(prefix), at: revision).map(\.created.number).contains { token in
            token < oldest && take(of: token).map { $0.delayMilliseconds > 0 } ?? ifUncertain
        }
        return isBehindDeleted || isRecovering(at: revision)
            || isDelayed(lock: HoldRequest.lock(ofElection: name), at: moment) ?? ifUncertain
    }

    /// Whether a read may report this winner of the election.
    func hasLeader(_ leader: Leader?, of name: String, in window: Range<Int>) -> Bool {
        window.reversed().contains { moment in
            let oldest = self.leader(of: name, at: moments[moment].revision)
            guard leader != nil else {
                return oldest == nil || isDelayed(election: name, at: moment, ifUncertain: true)
            }
            return oldest == leader && !isDelayed(election: name, at: moment, ifUncertain: false)
        }
    }

    /// The request that made the entry with this token in the queue of a lock.
    func acquisition(of token: Int64, in name: String) -> FencedLockRequest? {
        guard case .registry(.hold(let command), _)? = moment(making: token)?.command else { return nil }
        return command.requests.first { $0.queue.name == Array(name.utf8) }
    }

    /// Whether the lock has a delay; nil if wall-clock time may have ended it.
    private func isDelayed(lock name: String, at moment: Int) -> Bool? {
        let state = moments[moment]
        // The value begins with the latest end of all delays.
        let delays = keys[FencedLockQueue.delays + Array(name.utf8), at: state.revision]
        let end = (delays?.value ?? []).prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        guard end > state.time else { return false }
        // A minimum hold time also ends by wall-clock time.
        let isRedated = moments[...moment].reversed().prefix { $0.revision >= delays?.modified.number ?? .max }
            .contains { if case .timeOfDay? = $0.command { true } else { false } }
        return isRedated ? nil : true
    }
}

extension FencedLockCommand {
    /// The command's request to each lock whose queue it enters.
    var requests: [FencedLockRequest] {
        if case .acquire(let request) = self { return [request] }
        guard case .take(let take) = self else { return [] }
        return take.names.compactMap { name in
            guard case .lock(let queue) = name else { return nil }
            return FencedLockRequest(
                queue, take.mode, lease: take.lease, mayWait: take.mayWait, delayMilliseconds: take.delayMilliseconds,
                label: take.label)
        }
    }
}

extension Window {
    /// The commands to fenced locks, each with its result, or nil for a rejection.
    var lockCommands: [(command: FencedLockCommand, result: FencedLockResult?)] {
        applied.compactMap { command, outcome in
            guard case .registry(.hold(let held), _) = command else { return nil }
            guard case .success(.registry(let whole)) = outcome.result, case .hold(let result)? = whole.result else {
                return (held, nil)
            }
            return (held, result)
        }
    }
}

extension Window {
    /// Whether the cluster waited for former holders at some moment. It grants no lock and no partition then.
    var hasRecovery: Bool { revisions.contains { history?.isRecovering(at: $0) == true } }
}
