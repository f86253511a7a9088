internal import Bytes

/// The changes of a new revision on a view that is not visible to others yet.
struct PendingRevision: Sendable {
    let revision: Revision
    /// The first changes, up to `changesKept`.
    private(set) var changes: [Change] = []
    private(set) var count = 0
    /// Whether a change attaches a key to a lease, or detaches one.
    private(set) var touchesLeases = false
    private let changesKept: Int
    private(set) var hash = StableHash()

    init(after revision: Revision, changesKept: Int = .max) {
        (self.revision, self.changesKept) = (revision.next, changesKept)
    }

    /// Reserves memory for about this many changes, so that no step has to move a long list when it grows.
    ///
    /// `count` is only an estimate, because overlapping deletes count twice, so the reservation is limited.
    mutating func reserve(_ count: Int) { changes.reserveCapacity(min(count, changesKept, Self.changesReservedMax)) }

    private static let changesReservedMax = 1 << 21

    private var order: UInt32 { UInt32(truncatingIfNeeded: count) }

    mutating func put(_ operation: PutOperation, in view: inout StoreView) -> PutResult {
        let (modified, order) = (revision.number, order)
        let value = view.value(after: operation)
        view.countSteps(EntryBudget.write + EntryBudget.steps(forBytes: operation.key.count + value.count))
        let (header, previous) = view.withKeyspace(of: operation.key) { keyspace in
            let (header, last) = keyspace.put(operation, value: value, modified: modified, order: order)
            guard let last else { return (header, KeyValue?.none) }
            return (header, last.header.keyValue(operation.key, keyspace.versions.value(of: last.id)))
        }
        add(Change(kind: .put, current: header.keyValue(operation.key, value), previous: previous))
        return PutResult(previous: operation.returnsPrevious ? previous : nil)
    }

    /// Deletes the first keys of the range, at most `keysMax`, and returns their number. If it is less than `keysMax`, the range is empty.
    mutating func delete(_ range: KeyRange, atMost keysMax: Int, in view: inout StoreView) -> Int {
        let before = count
        while count - before < keysMax {
            let (order, wanted) = (order, min(keysMax - (count - before), Self.deletedAtOnce))
            let deleted = view.withKeyspace(of: range.key) { keyspace in
                keyspace.delete(range, atMost: wanted, modified: revision.number, order: order)
            }
            for previous in deleted { note(previous.key, previous, in: view) }
            if deleted.count < wanted { break }
        }
        return count - before
    }

    /// The maximum number of deleted keys whose last versions are in memory together.
    private static let deletedAtOnce = 4_096

    /// Deletes a key, if it exists.
    mutating func delete(_ key: [UInt8], in view: inout StoreView) {
        let order = order
        let previous = view.withKeyspace(of: key) { keyspace in
            let last = keyspace.delete(key, modified: revision.number, order: order)
            return last.map { $0.header.keyValue(key, keyspace.versions.value(of: $0.id)) }
        }
        if let previous { note(key, previous, in: view) }
    }

    private mutating func note(_ deleted: [UInt8], _ previous: KeyValue, in view: StoreView) {
        if SystemKeyspace.contains(deleted) {
            view.countSteps(EntryBudget.write + EntryBudget.steps(forBytes: deleted.count + previous.value.count))
        }
        add(Change(kind: .delete, current: KeyValue(key: deleted, modified: revision), previous: previous))
    }

    /// The store's revision including the changes so far.
    func revisionNow(_ view: StoreView) -> Revision { count == 0 ? view.revision : revision }

    @inline(__always)
    private mutating func add(_ change: consuming Change) {
        change.add(to: &hash)
        count &+= 1
        if change.current.lease != .none || change.previous?.lease ?? .none != .none { touchesLeases = true }
        guard count <= changesKept else { return }
        if changes.capacity == 0 { changes = [change] } else { changes.append(change) }
    }
}
