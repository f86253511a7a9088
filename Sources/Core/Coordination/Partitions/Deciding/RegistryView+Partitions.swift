internal import MVCC

extension RegistryView {
    /// The number of group members that depend on the lease.
    func memberships(of lease: LeaseID) -> Int {
        leases.attached.keys(of: lease).count { PartitionKeys.member(in: $0) != nil }
    }

    /// Places the partitions of members whose leases have ended. `keys` are all keys that are deleted with these leases.
    func partitionsLeft(by keys: [[UInt8]]) -> [PutOperation] {
        var gone: [[UInt8]: Set<Revision>] = [:]
        for case let (group, number)? in keys.map(PartitionKeys.member) { gone[group, default: []].insert(number) }
        var puts: [PutOperation] = []
        for (name, numbers) in gone.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            guard var group = PartitionGroup(name, in: store) else { continue }
            group.members.removeAll { numbers.contains($0.number) }
            group.settle(at: revision)
            puts += group.changes
        }
        return puts
    }
}
