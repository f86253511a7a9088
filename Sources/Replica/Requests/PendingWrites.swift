internal import Bytes
internal import Raft

/// The writes that were handed over, by sequence number.
struct PendingWrites: Sendable {
    private var waiters = IntegerMap<PendingWrite>()
    /// The bytes of the commands that are kept for another handover.
    private(set) var commandBytes = 0

    var count: Int { waiters.count }
    var isEmpty: Bool { waiters.isEmpty }

    subscript(sequence: UInt64) -> PendingWrite? { waiters[sequence] }

    mutating func insert(_ waiter: PendingWrite, sequence: UInt64) {
        commandBytes += waiter.retry?.commandBytes ?? 0
        waiters.set(waiter, for: sequence)
    }

    mutating func remove(_ sequence: UInt64) -> PendingWrite? {
        guard let waiter = waiters.remove(sequence) else { return nil }
        commandBytes -= waiter.retry?.commandBytes ?? 0
        return waiter
    }

    /// Removes and returns the matching writes, in the order of their handover.
    mutating func removeAll(where matches: (UInt64, PendingWrite) -> Bool) -> [PendingWrite] {
        waiters.keys(where: matches).compactMap { remove($0) }
    }
}
