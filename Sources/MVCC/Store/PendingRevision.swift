internal import Bytes

/// The changes of a new revision on a view that is not visible to others yet.
struct PendingRevision: Sendable {
    let revision: Revision
    private(set) var changes: [Change] = []
    private(set) var hash = StableHash()

    init(after revision: Revision) { self.revision = revision.next }

    /// Reserves memory for about this many changes, so that no step has to move a long list when it grows.
    ///
    /// `count` is only an estimate, because overlapping deletes count twice, so the reservation is limited.
    mutating func reserve(_ count: Int) { changes.reserveCapacity(min(count, Self.changesReservedMax)) }

    private static let changesReservedMax = 1 << 21

    private var order: UInt32 { UInt32(truncatingIfNeeded: changes.count) }

    mutating func put(_ operation: PutOperation, in view: inout StoreView) -> PutResult {
        let modified = revision.number
        let order = order
        let (record, previous) = view.withKeyspace(of: operation.key) { keyspace in
            keyspace.put(operation.key) { previous in
                VersionRecord(
                    value: operation.ignoresValue ? previous?.value ?? [] : operation.value,
                    created: previous?.created ?? modified,
                    modified: modified,
                    version: (previous?.version ?? 0) + 1,
                    lease: operation.ignoresLease ? previous?.lease ?? 0 : operation.lease.rawValue,
                    order: order)
            }
        }
        let previousKeyValue = previous?.keyValue(operation.key)
        add(Change(kind: .put, current: record.keyValue(operation.key), previous: previousKeyValue))
        return PutResult(previous: operation.returnsPrevious ? previousKeyValue : nil)
    }

    /// Deletes the first keys of the range, at most `keysMax`, and returns their number. If it is less than `keysMax`, the range is empty.
    mutating func delete(_ range: KeyRange, atMost keysMax: Int, in view: inout StoreView) -> Int {
        let order = order
        let deleted = view.withKeyspace(of: range.key) { keyspace in
            keyspace.delete(range, atMost: keysMax, modified: revision.number, order: order)
        }
        for (key, record) in deleted { note(key, record.keyValue(key)) }
        return deleted.count
    }

    /// Deletes a key and returns its last version; nil if the key does not exist.
    @discardableResult
    mutating func delete(_ key: [UInt8], in view: inout StoreView) -> KeyValue? {
        let order = order
        let record = view.withKeyspace(of: key) { $0.delete(key, modified: revision.number, order: order) }
        guard let previous = record?.keyValue(key) else { return nil }
        note(key, previous)
        return previous
    }

    private mutating func note(_ deleted: [UInt8], _ previous: KeyValue) {
        add(Change(kind: .delete, current: KeyValue(key: deleted, modified: revision), previous: previous))
    }

    /// The store's revision including the changes so far.
    func revisionNow(_ view: StoreView) -> Revision { changes.isEmpty ? view.revision : revision }

    @inline(__always)
    private mutating func add(_ change: Change) {
        change.add(to: &hash)
        if changes.capacity == 0 { changes = [change] } else { changes.append(change) }
    }
}
