#if Mutations
    internal import Mutations
#endif

internal import Coordination
internal import GRPC
internal import MVCC
internal import Replica

/// Calls of this member's clients that wait for fenced locks.
///
/// A turn checks the registry keys that it has changed, not all waiting calls. A call ends when the key of its queue entry has been deleted.
/// If a queue has changed, its holders are read.
struct FencedLockWaiters {
    /// Further calls are rejected.
    static let waitsMax = 100_000
    /// How many revisions are searched for changes in one turn. Beyond that, for example after a snapshot from the leader, every queue is read.
    private static let revisionsMax: Int64 = 100_000

    struct Wait {
        var call: Call
        var token: Int64
        var user: UserName?

        var id: RequestID { call.requestID }
    }

    /// The end of a call's wait.
    struct Decision {
        var wait: Wait
        var isHeld: Bool
    }

    /// By lock, and by the token of the queue entry. A client may wait for the same entry more than once.
    private var waits: [FencedLockQueue: [Int64: [Wait]]] = [:]
    /// The queue entry for which each call waits.
    private var places: [RequestID: (queue: FencedLockQueue, wait: Wait)] = [:]
    private(set) var share = FairShare(limit: waitsMax)
    /// The cluster time at which the next delay of a lock ends.
    private var delayed: [FencedLockQueue: UInt64] = [:]
    /// Locks that wait for inherited ones. Those are users' keys, whose changes a turn does not read.
    private var blocked: Set<FencedLockQueue> = []
    private var seen = Revision.zero

    private var count: Int { places.count }
    var isEmpty: Bool { places.isEmpty }
    /// Sorted, so that the order is the same in every run.
    var ordered: [Wait] { places.keys.sorted().compactMap { places[$0]?.wait } }

    var entries: [(queue: FencedLockQueue, token: Int64)] { places.values.map { ($0.queue, $0.wait.token) } }

    func queue(of wait: Wait) -> FencedLockQueue? { places[wait.id]?.queue }

    /// `state` is the one in which the entry was found to be waiting.
    mutating func enter(_ wait: Wait, for queue: FencedLockQueue, in state: CoordinationState) {
        let (view, time) = (state.view, state.time)
        if state.inheritedLocks.block(queue, in: view) { blocked.insert(queue) }
        if isEmpty { seen = view.revision }
        #if Mutations
            if seen < view.revision, hasMutation(.newWaiterHidesRelease) { seen = view.revision }
        #endif
        waits[queue, default: [:]][wait.token, default: []].append(wait)
        places[wait.id] = (queue, wait)
        share.add(1, of: wait.user)
        // An earlier end may have passed in this turn, and other calls have not seen that yet.
        if let end = queue.delays(in: view).nextEnd(after: time) { delayed[queue] = min(end, delayed[queue] ?? .max) }
    }

    mutating func remove(_ call: Call) {
        guard count > 0, let place = places.removeValue(forKey: call.requestID) else {
            return
        }
        let token = place.wait.token
        share.add(-1, of: place.wait.user)
        #if Mutations
            if hasMutation(.endedWaitStaysCounted) { share.add(1, of: place.wait.user) }
        #endif
        waits[place.queue]?[token]?.removeAll { $0.call == call }
        if waits[place.queue]?[token]?.isEmpty == true { forget(place.queue, token) }
    }

    /// Finds the calls that no longer wait, after everything that a turn has applied.
    mutating func advance(_ view: StoreView, behind inherited: InheritedLocks, at time: UInt64) -> [Decision] {
        guard count > 0 else { return [] }
        for queue in blocked where !inherited.block(queue, in: view) {
            blocked.remove(queue)
            delayed[queue] = 0
        }
        var decisions: [Decision] = []
        for (queue, changed) in stirred(view, at: time) {
            guard let waiting = waits[queue] else { continue }
            delayed[queue] = queue.delays(in: view).nextEnd(after: time)
            for token in (changed ?? waiting.keys.sorted()) where view.get(queue.key(of: token)) == nil {
                decisions += take(queue, token).map { Decision(wait: $0, isHeld: false) }
            }
            for token in queue.holders(behind: inherited, in: view, at: time) {
                decisions += take(queue, token).map { Decision(wait: $0, isHeld: true) }
            }
        }
        return decisions
    }

    /// Locks whose queues have changed, with the tokens of the changed entries, or nil if these are not known; and locks whose delay has passed.
    /// Sorted, so that the order is the same in every run.
    private mutating func stirred(_ view: StoreView, at time: UInt64) -> [(FencedLockQueue, [Int64]?)] {
        var found: [FencedLockQueue: [Int64]?] = [:]
        if view.revision > seen {
            let isTooFar =
                view.revision.number - seen.number > Self.revisionsMax
                || seen.next < view.changesIntactFrom(ofKeysLike: SystemKeyspace.prefix)
            if isTooFar {
                for queue in waits.keys { found[queue] = .some(nil) }
            } else {
                for number in (seen.number + 1)...view.revision.number {
                    for key in view.changedKeys(at: Revision(number), ofKeysLike: SystemKeyspace.prefix) {
                        if let queue = FencedLockQueue(delayKey: key), found[queue] == nil { found[queue] = [] }
                        guard let (queue, token) = FencedLockQueue.place(ofKey: key), waits[queue] != nil else {
                            continue
                        }
                        found[queue] = (found[queue] ?? []).map { $0 + [token] }
                    }
                }
            }
            seen = view.revision
        }
        for (queue, end) in delayed where end <= time && found[queue] == nil { found[queue] = [] }
        return found.sorted { $0.key.name.lexicographicallyPrecedes($1.key.name) }.map { ($0.key, $0.value) }
    }

    private mutating func take(_ queue: FencedLockQueue, _ token: Int64) -> [Wait] {
        let taken = waits[queue]?[token] ?? []
        for wait in taken {
            places[wait.id] = nil
            share.add(-1, of: wait.user)
        }
        forget(queue, token)
        return taken
    }

    private mutating func forget(_ queue: FencedLockQueue, _ token: Int64) {
        waits[queue]?[token] = nil
        guard waits[queue]?.isEmpty == true else { return }
        waits[queue] = nil
        delayed[queue] = nil
        blocked.remove(queue)
    }
}
