internal import MVCC

/// The holders and waiters of the lock and the election with one name. The oldest entry holds.
package struct LockRecord: Sendable {
    /// The entries of the lock, by their modes. A lock has at most three modes at a time.
    package private(set) var entries: [(mode: FencedLockEntry.Mode, line: TicketLine)] = []
    /// All keys of etcd's form below the name.
    package var keys = TicketLine()
    /// The keys that were not created by a ``LockTake``. Their clients may see only keys, and not the lock's entries.
    package var foreignKeys = TicketLine()
    /// The foreign keys that are also in the queue of the lock: they were created without a value. See
    /// ``LockKeyMark``.
    package var lockKeys = TicketLine()
    /// The lock keys that came with a move from etcd. They are ahead of all entries.
    var inheritedKeys = TicketLine()
    /// The candidates that have a delay.
    package var delayedCandidates = TicketLine()
    /// See ``StandIn``.
    package var standIns = TicketLine()

    var isEmpty: Bool { entries.isEmpty && keys.isEmpty && delayedCandidates.isEmpty && standIns.isEmpty }

    mutating func set(_ ticket: Ticket, _ mode: FencedLockEntry.Mode, _ isPresent: Bool) {
        let place = entries.firstIndex { $0.mode == mode } ?? entries.count
        if place == entries.count { entries.append((mode, TicketLine())) }
        entries[place].line.set(ticket, isPresent)
        if entries[place].line.isEmpty { entries.remove(at: place) }
    }

    /// The oldest entry of the lock among those with certain modes.
    package func firstEntry(where isWanted: (FencedLockEntry.Mode) -> Bool) -> (
        mode: FencedLockEntry.Mode, token: Int64
    )? {
        var found: (mode: FencedLockEntry.Mode, token: Int64)?
        for (mode, line) in entries where isWanted(mode) {
            if let token = line.first?.token, token < found?.token ?? .max { found = (mode, token) }
        }
        return found
    }
}
