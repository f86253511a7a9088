internal import MVCC

/// A process that restarts gets its partitions back, and nothing else moves.
///
///     after a crash      the new process waits as a successor ─► the old lease ends ─► it has the partitions
///     in a deployment    the old process adds a successor that is away, and leaves ─► the new process joins, and replaces that one
extension PartitionGroup {
    /// A worker that waits until the one with its name has left.
    public struct Successor: Hashable, Sendable {
        public var member: PartitionMember
        var lease: LeaseID
    }

    /// Removes workers. Returns the keys of the successors that take their places.
    mutating func remove(_ numbers: Set<Revision>, at revision: Revision) -> [PutOperation] {
        var puts: [PutOperation] = []
        let byName = Dictionary(grouping: successors, by: \.member.name)
        for old in members where numbers.contains(old.number) {
            let waiting = byName[old.name]?.filter { $0.member.knowsRanges || !hasRanges } ?? []
            guard
                var heir = waiting.first(where: { !$0.member.isAway })
                    ?? waiting.first(where: { $0.member.origin == old.number })
            else { continue }
            heir.member.origin = old.seniority
            replace(old.number, by: heir.member, at: revision)
            puts.append(
                PutOperation(key: keys.member(heir.member.number), value: heir.member.encoded, lease: heir.lease))
        }
        members.removeAll { numbers.contains($0.number) }
        return puts
    }

    /// The new worker gets the name and the partitions of the old one.
    mutating func replace(_ old: Revision, by new: PartitionMember, at revision: Revision) {
        members.removeAll { $0.number == old }
        members.insert(new, at: members.firstIndex { $0.number > new.number } ?? members.count)
        successors.removeAll { $0.member.number == new.number }
        excerpt?.successions.append(PendingPlacement.Succession(old: old, new: new.number))
        pass(to: [old: new.number], at: revision)
    }

    /// Gives the heir of each worker its partitions in new epochs, except those that it was asked to release.
    mutating func pass(to heirs: [Revision: Revision], at revision: Revision) {
        guard !heirs.isEmpty else { return }
        for index in partitions.indices {
            var partition = partitions[index]
            let next = heirs[partition.next] ?? partition.next
            if let heir = heirs[partition.owner], !partition.isRecalled {
                partition.free()
                partition.next = heir
                partition.grant(at: revision)
            }
            partition.next = next
            partition.standbys = partition.standbys.map { heirs[$0] ?? $0 }
            partitions[index] = partition
        }
    }
}
