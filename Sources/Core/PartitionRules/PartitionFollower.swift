public import MVCC

/// A worker of a group that watches the group's keys. It needs only the changes of its own partitions and of its name.
public struct PartitionFollower: Sendable {
    /// The workers to which a change of one of a group's keys matters.
    public enum Audience: Sendable {
        case all
        /// A successor waits for the workers with its name.
        case named([UInt8])
        case owners(Set<Revision>)
    }

    private let keys: PartitionKeys
    public let number: Revision
    private let name: [UInt8]

    /// Nil unless `range` has the keys of one group, and that has a worker or a successor with this number.
    public init?(_ number: Revision, watching range: KeyRange, in store: StoreView) {
        let group = Array(range.key.dropFirst(PartitionKeys.all.count).dropLast())
        let keys = PartitionKeys(group)
        guard range == PartitionGroup.range(of: group),
            let record = store.get(keys.member(number)) ?? store.get(keys.successor(number)),
            let member = PartitionMember(record.value)
        else { return nil }
        (self.keys, self.number, name) = (keys, number, member.name)
    }

    /// The name of the group, if the key is that of a block of its table.
    public func group(ofBlock key: [UInt8]) -> [UInt8]? {
        key.starts(with: keys.table) ? Array(keys.prefix.dropFirst(PartitionKeys.all.count).dropLast()) : nil
    }

    public func isIn(_ audience: Audience) -> Bool {
        switch audience {
        case .all: true
        case .named(let name): name == self.name
        case .owners(let numbers): numbers.contains(number)
        }
    }

    /// The workers that a change concerns. The result is the same for all followers of the group.
    public func audience(of change: Change) -> Audience {
        let key = change.current.key
        if key.starts(with: keys.members) || key.starts(with: keys.successors) {
            let record = change.kind == .put ? change.current : change.previous
            return record.flatMap { PartitionMember($0.value) }.map { .named($0.name) } ?? .all
        }
        // Clients find a partition by the lengths of the blocks.
        guard key.starts(with: keys.table), change.kind == .put,
            let before = change.previous.flatMap({ PartitionBlock($0.value) })?.partitions,
            let after = PartitionBlock(change.current.value)?.partitions, before.count == after.count
        else { return .all }
        let changed = zip(before, after).filter { $0 != $1 }
        return .owners(Set(changed.flatMap { [$0.owner, $1.owner] }))
    }
}
