internal import Bytes
internal import MVCC
internal import Registries

/// The record of a large group whose workers have changed, or have released partitions. One entry of a ``Sweep`` places
/// it for all of that.
///
/// The table is valid meanwhile, because an owner that has left owns nothing.
struct PendingPlacement: Hashable, Sendable {
    /// A worker that has taken the place of another, and is to get its partitions.
    struct Succession: Hashable, Sendable {
        var old: Revision
        var new: Revision
    }

    /// Oldest first.
    var successions: [Succession] = []

    init() {}

    /// Nil if no placement of the group is pending.
    init?(of keys: PartitionKeys, in store: StoreView) {
        guard let value = store.get(keys.placement.key)?.value else { return nil }
        value.withUnsafeBytes { bytes in
            var cursor = ByteCursor(bytes)
            while let old = cursor.readBigEndian(Int64.self), let new = cursor.readBigEndian(Int64.self) {
                successions.append(Succession(old: Revision(old), new: Revision(new)))
            }
        }
    }

    /// The last successor of each worker that has one.
    var heirs: [Revision: Revision] {
        var heirs: [Revision: Revision] = [:]
        for succession in successions.reversed() { heirs[succession.old] = heirs[succession.new] ?? succession.new }
        return heirs
    }

    /// The change that makes the group wait for its placement, and adds successions.
    static func adding(_ successions: [Succession] = [], to keys: PartitionKeys, in store: StoreView) -> [PutOperation]
    {
        let (key, stored) = (keys.placement.key, store.get(keys.placement.key)?.value)
        guard stored == nil || !successions.isEmpty else { return [] }
        var value = stored ?? []
        for succession in successions {
            value.appendBigEndian(succession.old.number)
            value.appendBigEndian(succession.new.number)
        }
        return [PutOperation(key: key, value: value)]
    }
}

extension RegistryView {
    /// Whether a join, a leave or a release defers the placement of the group to a sweep.
    func placesLater(_ keys: PartitionKeys) -> Bool {
        guard allows(.sweeps) else { return false }
        return store.count(.prefix(keys.table)) * PartitionBlock.partitionsMax > RegistryBounds.partitionsAtOnce
            || store.count(.prefix(keys.members)) + store.count(.prefix(keys.successors)) > bounds.membersAtOnce
            || self[keys.placement.key] != nil
    }
}
