internal import Bytes
internal import Coordination
internal import Raft

/// Committed entries that the state machine has not executed yet.
struct ApplyQueue: Sendable {
    private var entries: [Entry] = []
    private var taken = 0
    /// The first entry, from its first command until it is removed.
    var begun: Begun?
    /// Whether the state machine has applied only a part of the first entry.
    var isFirstUnfinished = false

    struct Begun: Sendable {
        var commands: EntryCommands
        /// The sequence number of its first command, if this process has proposed it.
        var ownSequence: UInt64?
        /// Whether the last command that was taken must be continued.
        var isCommandUnfinished = false
    }

    /// Executed entries are removed once there are this many, or when no others are left.
    private static let takenMax = 4_096

    var first: Entry? { taken < entries.count ? entries[taken] : nil }
    var isEmpty: Bool { taken == entries.count }
    /// Number of entries in memory, executed ones included.
    var memoryCount: Int { entries.count }

    mutating func append(_ more: [Entry]) {
        if isEmpty {
            entries = more
            taken = 0
        } else {
            entries += more
        }
    }

    mutating func removeFirst() {
        invariant(!isFirstUnfinished, "an entry leaves the queue only when it is applied as a whole")
        taken += 1
        begun = nil
        if isEmpty {
            removeAll()
        } else if taken >= Self.takenMax {
            entries.removeFirst(taken)
            taken = 0
        }
    }

    mutating func removeAll() {
        begun = nil
        isFirstUnfinished = false
        entries = []
        taken = 0
    }
}
