internal import Holdfast
internal import MVCC
internal import Simulation
internal import Workloads

/// Checks each change of the keys of one queue against what the closures of its workers have done. Unchecked
/// `Sendable`: a simulation has one thread.
final class QueueHistory: @unchecked Sendable {
    /// What has ended an attempt in the store.
    enum Ending: Equatable {
        /// The worker's lease has ended.
        case expired
        case completed
        case failed(reason: [UInt8])
        case delayed(milliseconds: UInt64)
        /// The item is free again, and this many attempts count.
        case released(attempts: Int64)
    }

    /// One run of a worker's closure. Unchecked `Sendable`: a simulation has one thread.
    final class Attempt: @unchecked Sendable {
        let item: QueueItem
        /// The time for which the item must wait after a failure.
        let delay: Duration
        /// Whether the closure has returned, or has called `complete`.
        var mayComplete = false
        /// Whether a call of `complete` has failed with an unknown outcome.
        var isUndecided = false
        /// Whether the workload has deleted the mark, as an operator may.
        var isEvicted = false
        /// The last revision when the closure ended, and its error.
        var end: (revision: Int64, error: (any Error)?)?
        /// Shows whether the item or the session was lost.
        let holding = Holding.current
        fileprivate(set) var ending: (kind: Ending, revision: Int64)?
        /// Whether a producer had put another item with this ID before the ending.
        fileprivate(set) var isReplaced = false

        init(_ item: QueueItem, delay: Duration) { (self.item, self.delay) = (item, delay) }

        /// Whether the attempt was completed. If the item was replaced meanwhile, the completion leaves the newer item
        /// in the queue.
        var isCompleted: Bool {
            ending?.kind == .completed || (isReplaced && mayComplete && ending?.kind == .released(attempts: 0))
        }
    }

    static let name = "work/q"
    static let items = Array("\(name)/".utf8)
    static let taken = Array("\(name).taken/".utf8)
    static let attempts = Array("\(name).attempts/".utf8)
    static let failed = Array("\(name).failed/".utf8)
    /// The marks of items that no worker has.
    private static let (retryMark, failedMark) = (Array("retry".utf8), Array("failed".utf8))

    let attemptsMax: Int
    /// The attempts, by the value of their marks.
    var attempts: [[UInt8]: Attempt] = [:]
    /// The values of the failed items that a client has tried to discard.
    var discarded: Set<[UInt8]> = []
    private let cursor: HistoryCursor

    init(attemptsMax: Int, _ host: WorkloadHost) { (self.attemptsMax, cursor) = (attemptsMax, HistoryCursor(host)) }

    @discardableResult
    func advance(_ client: HoldfastClient) -> CommittedHistory? {
        cursor.advance(client) { revision, history in
            let changes = history.keys.changes(at: revision).filter { $0.current.key.starts(with: Self.name.utf8) }
            return changes.lazy.compactMap { self.check($0, among: changes, history) }.first
        }
    }

    private func check(_ change: Change, among changes: [Change], _ history: CommittedHistory) -> (Promise, String)? {
        let (key, revision) = (change.current.key, change.current.modified.number)
        let id = Array(key.dropFirst(Self.name.utf8.count).drop { $0 != UInt8(ascii: "/") }.dropFirst())
        func isChanged(_ prefix: [UInt8]) -> Bool { changes.contains { $0.current.key == prefix + id } }
        guard let previous = change.previous else {
            let isValid = isChanged(Self.attempts) && history.keys[Self.items + id, at: revision] != nil
            return key == Self.taken + id && !isValid ? (.ownAttempts, "takes \(id.text) without an attempt") : nil
        }
        if key == Self.items + id {
            // Only a producer replaces an item, and never in a revision that marks an item as failed.
            let isValid =
                change.kind == .delete
                ? isChanged(Self.taken) : !changes.contains { $0.current.key.starts(with: Self.failed) }
            return isValid ? nil : (.itemsDone, "loses the item \(previous.text)")
        }
        if key == Self.failed + id {
            let isKept = changes.contains { $0.kind == .put && $0.current.value == previous.value }
            return isKept || discarded.contains(previous.value) ? nil : (.itemsDone, "loses \(previous.text)")
        }
        guard key == Self.taken + id, previous.modified.number > history.keys.first, previous.value != Self.failedMark
        else { return nil }
        let ending = ending(of: previous, id, at: revision, history)
        guard let attempt = attempts[previous.value] else {
            let count = history.keys[Self.attempts + id, at: revision - 1]?.version ?? 0
            let isValid =
                switch ending {
                case .expired: true
                case .released: previous.value != Self.retryMark
                case .failed: count > attemptsMax
                case .completed, .delayed: false
                }
            return isValid ? nil : (.itemsOnce, "has \(ending) for \(previous.text), which no closure has")
        }
        attempt.ending = (ending, revision)
        attempt.isReplaced = history.keys[Self.items + id, at: revision - 1]?.value != attempt.item.value.bytes
        guard !allows(ending, of: attempt, at: revision) else { return nil }
        return (
            .itemsOnce,
            "has \(ending) for attempt \(attempt.item.attempt) of \(id.text), whose closure has the end \(attempt.end as Any)"
        )
    }

    private func ending(of mark: MVCC.KeyValue, _ id: [UInt8], at revision: Int64, _ history: CommittedHistory)
        -> Ending
    {
        let (keys, moment) = (history.keys, history.moments(at: revision).lowerBound)
        guard history.lease(mark.lease, at: moment) != nil else { return .expired }
        if let next = keys[Self.taken + id, at: revision] {
            return next.value == Self.failedMark
                ? .failed(reason: keys[Self.attempts + "failed/".utf8 + id, at: revision]?.value ?? [])
                : .delayed(milliseconds: history.lease(next.lease, at: moment)?.milliseconds ?? 0)
        }
        let count = keys[Self.attempts + id, at: revision]
        guard keys[Self.items + id, at: revision] == nil else { return .released(attempts: count?.version ?? 0) }
        let isMoved = keys[Self.failed + id, at: revision]?.value == keys[Self.items + id, at: revision - 1]?.value
        return isMoved ? .failed(reason: count?.value ?? []) : .completed
    }

    private func allows(_ ending: Ending, of attempt: Attempt, at revision: Int64) -> Bool {
        let end = attempt.end.flatMap { $0.revision < revision ? $0 : nil }
        let (error, isLast) = (end?.error.map { Array("\($0)".utf8) }, attempt.item.attempt >= attemptsMax)
        switch ending {
        case .expired: return true
        case .completed: return attempt.mayComplete && !attempt.isReplaced
        case .failed(let reason):
            return isLast && !attempt.isReplaced && error.map { $0 == reason || $0.prefix(40) == reason[...] } == true
        case .delayed(let milliseconds):
            // A member may raise a TTL to its minimum, which is at most 2 seconds in simulations.
            return error != nil && !isLast && attempt.delay > .zero
                && (attempt.delay...max(attempt.delay, .seconds(2))).contains(.milliseconds(milliseconds))
        case .released: return end != nil || attempt.isEvicted || attempt.isCompleted
        }
    }
}
