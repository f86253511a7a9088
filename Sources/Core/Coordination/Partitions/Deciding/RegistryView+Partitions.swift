internal import MVCC

extension RegistryView {
    /// The number of group members that depend on the lease.
    func memberships(of lease: LeaseID) -> Int {
        let members = leases.attached.keys(of: lease).compactMap { key in
            (PartitionKeys.member(in: key) ?? PartitionKeys.successor(in: key))?.number
        }
        return Set(members).count
    }

    /// Places the partitions of members whose leases have ended. `keys` are all keys that are deleted with these leases.
    func partitionsLeft(by keys: [[UInt8]]) -> [PutOperation] {
        var gone: [[UInt8]: Set<Revision>] = [:]
        for case let (group, number)? in keys.map(PartitionKeys.member) { gone[group, default: []].insert(number) }
        let ended = Set(keys.filter { PartitionKeys.successor(in: $0) != nil })
        var puts: [PutOperation] = []
        for (name, numbers) in gone.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            guard var group = PartitionGroup(name, in: store, featureLevel: featureLevel) else { continue }
            group.successors.removeAll { [keys = group.keys] other in
                ended.contains(keys.successor(other.member.number))
            }
            puts += group.remove(numbers, at: revision)
            group.settle(at: revision)
            puts += group.changes
        }
        return puts
    }
}
