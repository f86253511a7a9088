package import MVCC
package import Registries

/// The changes of all steps in one entry, each based on the one before. In the end, each key is changed only once.
package struct ClaimChanges {
    /// The value of a registry's key, and the lease to which it is attached.
    package struct Kept: Hashable {
        package var value: [UInt8]
        var lease = LeaseID.none

        package init(value: [UInt8], lease: LeaseID = LeaseID.none) {
            self.value = value
            self.lease = lease
        }
    }

    private struct Change {
        var key: [UInt8]
        var stored: Kept?
        /// Nil if the key is deleted.
        var kept: Kept?
    }

    package let registry: RegistryView
    /// Every key that was read, in the order of the first reads.
    private var changes: [Change] = []
    /// The indexes of keys in ``changes``, once there are too many for a linear search.
    private var places: [[UInt8]: Int] = [:]
    private static let changesWithoutPlaces = 12
    private var hasChangedBlocks = false

    package init(_ registry: RegistryView) {
        self.registry = registry
        // The number of keys that a simple claim reads.
        changes.reserveCapacity(4)
    }

    package subscript(key: [UInt8]) -> Kept? {
        mutating get { changes[place(of: key)].kept }
        set {
            changes[place(of: key)].kept = newValue
            if ClaimName.isBlockKey(key) { hasChangedBlocks = true }
        }
    }

    /// The index of a key in ``changes``. Each key is read from the store only once.
    private mutating func place(of key: [UInt8]) -> Int {
        if places.isEmpty {
            if let place = changes.indices.first(where: { changes[$0].key == key }) { return place }
        } else if let place = places[key] {
            return place
        }
        let stored = registry[key].map { Kept(value: $0.value, lease: $0.lease) }
        return add(Change(key: key, stored: stored, kept: stored))
    }

    private mutating func add(_ change: Change) -> Int {
        changes.append(change)
        if !places.isEmpty {
            places[change.key] = changes.count - 1
        } else if changes.count == Self.changesWithoutPlaces {
            for (place, change) in changes.enumerated() { places[change.key] = place }
        }
        return changes.count - 1
    }

    /// The operations that make the changes in the store.
    package var operations: [MVCC.Operation] {
        var operations: [MVCC.Operation] = []
        // Reserve room for the record in the registry journal.
        operations.reserveCapacity(changes.count + 2)
        for place in changes.indices where changes[place].kept != changes[place].stored {
            let key = changes[place].key
            if let kept = changes[place].kept {
                operations.append(.put(PutOperation(key: key, value: kept.value, lease: kept.lease)))
            } else {
                operations.append(.deleteRange(DeleteRangeOperation(KeyRange(key: key))))
            }
        }
        return operations
    }

    /// Whether something was created that ends by itself.
    var hasEndings = false
    /// The number of blocks that were added for look-alike forms.
    var lookalikeBlocks = 0

    /// The number of keys in the range, including the changes. This does not read the keys.
    func count(_ range: KeyRange) -> Int {
        changes.reduce(registry.store.count(range)) { count, change in
            guard change.kept == nil || change.stored == nil, range.contains(change.key) else { return count }
            return count + (change.kept == nil ? 0 : 1) - (change.stored == nil ? 0 : 1)
        }
    }

    /// Whether the key of a block begins with these bytes, including the changes.
    func hasBlock(withPrefix prefix: [UInt8]) -> Bool {
        hasChangedBlocks ? count(.prefix(prefix)) > 0 : registry.store.hasKey(withPrefix: prefix)
    }

    /// How many of these keys, which the store has, were changed.
    func countChanged(of keys: Set<[UInt8]>) -> Int { changes.count { keys.contains($0.key) } }

    /// The index keys of claims that had ended before the entry, for owners that reached their limits.
    var endedByOwner: [[UInt8]: Set<[UInt8]>] = [:]

    /// Reverts changes. Keeps what is known about the ended claims of owners.
    mutating func undo(to before: ClaimChanges) {
        let known = endedByOwner
        self = before
        endedByOwner = known
    }
}
