internal import Raft

/// Items that wait to be written to the log, in order. A part of the first one may be written already.
struct WriteQueue: Sendable {
    enum Item: Sendable {
        case persist(PersistID, Persist)
        /// The log is replaced by this snapshot, unless it contains the snapshot's last entry.
        case base(SnapshotMetadata)
        /// The log is truncated to the part that is proven to be intact.
        case cut(IntactPrefix)
        case seal(Reason)
    }

    enum Reason: Sendable, Equatable {
        /// Requested by the caller. Skipped if the last record is a seal already.
        case idle
        /// Recovery is complete. This is the first record of this start.
        case opening
        case closing
        /// The log continues in another segment, because this one is damaged or is to be deleted.
        case moving
    }

    private var items: [Item] = []
    private var head = 0
    /// Number of records of the first item that were already taken.
    private(set) var recordsTaken = 0

    var isEmpty: Bool { head == items.count }
    var count: Int { items.count - head }
    var front: Item? { head < items.count ? items[head] : nil }

    subscript(position: Int) -> Item { items[head + position] }

    mutating func append(_ item: Item) { items.append(item) }

    mutating func takeRecords(_ count: Int) { recordsTaken += count }

    mutating func removeFront() {
        recordsTaken = 0
        items[head] = .seal(.idle)  // Releases the entries at once.
        head += 1
        guard head == items.count || head >= 1024 else { return }
        items.removeFirst(head)
        head = 0
    }
}
