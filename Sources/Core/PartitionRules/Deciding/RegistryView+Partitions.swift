package import MVCC
package import Registries

extension RegistryView {
    /// The number of group workers that depend on the lease.
    func memberships(of lease: LeaseID) -> Int {
        let members = leases.attached.keys(of: lease, in: .prefix(PartitionKeys.all)).compactMap { key in
            (PartitionKeys.member(in: key) ?? PartitionKeys.successor(in: key))?.number
        }
        return Set(members).count
    }

    /// Places the partitions of workers whose leases have ended. `keys` are all keys that are deleted with these
    /// leases.
    package func partitionsLeft(by keys: [[UInt8]]) -> [PutOperation] {
        var gone: [[UInt8]: Set<Revision>] = [:]
        for case let (group, number)? in keys.map(PartitionKeys.member) { gone[group, default: []].insert(number) }
        let ended = Set(keys.filter { PartitionKeys.successor(in: $0) != nil })
        var puts: [PutOperation] = []
        for (count, (name, numbers)) in gone.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }).enumerated() {
            guard var group = group(name, leftBy: numbers, after: count) else { continue }
            group.successors.removeAll { [keys = group.keys] other in
                ended.contains(keys.successor(other.member.number))
            }
            puts += group.remove(numbers, at: revision)
            puts += group.place(in: self)
        }
        return puts
    }

    /// A group for an entry that changes several: whole if the entry places it, and otherwise an excerpt.
    ///
    /// - Parameter count: the groups that the entry has changed already.
    func group(_ name: [UInt8], leftBy numbers: Set<Revision>, after count: Int) -> PartitionGroup? {
        let keys = PartitionKeys(name)
        return allows(.sweeps) && count >= RegistryBounds.groupsAtOnce || placesLater(keys)
            ? PartitionGroup(keys, leftBy: numbers, in: store) : PartitionGroup(name, decidedIn: self)
    }
}

extension RegistryView {
    /// Deletes the key, and gives all partitions to the workers that have waited for them.
    package var endOfRecovery: [MVCC.Operation] {
        guard store.get(Recovery.key) != nil else { return [] }
        var changes: [MVCC.Operation] = [.deleteRange(DeleteRangeOperation(KeyRange(key: Recovery.key)))]
        let waiting = PartitionKeys.groups(in: store).filter { store.count(.prefix(PartitionKeys($0).members)) > 0 }
        for (count, name) in waiting.enumerated() {
            guard var group = group(name, leftBy: [], after: count) else { continue }
            group.isRecovering = false
            changes += group.place(in: self).map(MVCC.Operation.put)
        }
        return changes
    }
}
