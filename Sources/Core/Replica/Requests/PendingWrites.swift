internal import Bytes
internal import Raft

/// The writes that were handed over, by sequence number.
struct PendingWrites: Sendable {
    private var waiters = IntegerMap<PendingWrite>()
    /// The bytes of the commands that are kept for another handover.
    private(set) var commandBytes = 0
    /// The sequence numbers that were new at the last call of ``unshare(before:)``.
    private var recent: Range<UInt64> = 0..<0

    var count: Int { waiters.count }
    var isEmpty: Bool { waiters.isEmpty }

    subscript(sequence: UInt64) -> PendingWrite? { waiters[sequence] }

    @inline(__always)
    mutating func insert(_ waiter: consuming PendingWrite, sequence: UInt64) {
        commandBytes += waiter.retry?.commandBytes ?? 0
        let count = waiters.count
        waiters.set(waiter, for: sequence)
        invariant(waiters.count > count, "no two writes have the same sequence number")
    }

    mutating func remove(_ sequence: UInt64) -> PendingWrite? {
        guard let waiter = waiters.remove(sequence) else { return nil }
        commandBytes -= waiter.retry?.commandBytes ?? 0
        return waiter
    }

    /// Copies each command that has waited since the last call into an array of its own.
    mutating func unshare(before next: UInt64) {
        defer { recent = recent.upperBound..<next }
        guard commandBytes > 0 else { return }
        for sequence in waiters.keys(where: { [recent] sequence, _ in recent.contains(sequence) }) {
            guard var waiter = waiters[sequence] else { continue }
            waiter.retry = waiter.retry?.unshared
            waiters.set(waiter, for: sequence)
        }
    }

    /// Removes and returns the matching writes, in the order of their handover.
    mutating func removeAll(where matches: (UInt64, PendingWrite) -> Bool) -> [PendingWrite] {
        waiters.keys(where: matches).compactMap { remove($0) }
    }
}
