internal import MVCC

/// A join or a leave of a large group reads only the workers that it concerns, and neither settings nor partitions.
extension PartitionGroup {
    /// What is known about the rest of the group, and what is to be done to it.
    struct Excerpt: Sendable {
        var otherMembers = 0
        var otherSuccessors = 0
        /// Whether any partition is split. It is looked up only if a worker that was read does not support ranges.
        var hasRanges = false
        var successions: [PendingPlacement.Succession] = []
    }

    /// Reads the workers that have the joining worker's name, and those whose metadata shows what the group is used
    /// for.
    init(_ keys: PartitionKeys, joinedBy joining: PartitionMember, in store: StoreView) {
        self.init(keys, PartitionSettings(partitions: 0))
        var (numbers, hasUse, hasTopic) = ([Revision](), false, false)
        store.scan(.prefix(keys.members)) { key, value in
            let (number, name) = (PartitionKeys.number(in: key), PartitionMember.name(in: value))
            numbers.append(number)
            let isNamesake = name.elementsEqual(joining.name)
            guard isNamesake || !hasUse || !hasTopic && PartitionMember.isOfConsumer(name),
                var member = PartitionMember(value),
                isNamesake || !hasUse && member.hasKnownUse || !hasTopic && member.statesUse
            else { return true }
            member.number = number
            members.append(member)
            (hasUse, hasTopic) = (hasUse || member.hasKnownUse, hasTopic || member.statesUse)
            return true
        }
        let waiting = readSuccessors(named: [joining.name[...]], besides: PartitionSeats(ascending: numbers), in: store)
        excerpt = Excerpt(
            otherMembers: numbers.count - members.count, otherSuccessors: waiting - successors.count,
            hasRanges: !joining.knowsRanges && Self.hasRanges(keys, in: store))
    }

    /// Reads the workers that leave, and their successors.
    init(_ keys: PartitionKeys, leftBy numbers: Set<Revision>, in store: StoreView) {
        self.init(keys, PartitionSettings(partitions: 0))
        for number in numbers.sorted() {
            guard var member = store.get(keys.member(number)).flatMap({ PartitionMember($0.value) }) else { continue }
            member.number = number
            members.append(member)
        }
        _ = readSuccessors(named: Set(members.map { $0.name[...] }), besides: seats, in: store)
        excerpt = Excerpt(hasRanges: successors.contains { !$0.member.knowsRanges } && Self.hasRanges(keys, in: store))
    }

    /// Returns the number of successors of all names. The key of a successor that has become an active worker stays
    /// until its lease ends.
    private mutating func readSuccessors(
        named names: Set<ArraySlice<UInt8>>, besides seats: PartitionSeats, in store: StoreView
    ) -> Int {
        var (count, found) = (0, [Revision]())
        let only = names.count == 1 ? names.first : nil
        store.scan(.prefix(keys.successors)) { key, value in
            let (number, name) = (PartitionKeys.number(in: key), PartitionMember.name(in: value))
            guard seats[number] == nil else { return true }
            count += 1
            // A comparison takes a fraction of the time of a hash.
            if only.map({ $0 == name }) ?? names.contains(name) { found.append(number) }
            return true
        }
        let stored = found.compactMap { number -> Successor? in
            guard let record = store.get(keys.successor(number)), var member = PartitionMember(record.value) else {
                return nil
            }
            member.number = number
            return Successor(member: member, lease: record.lease)
        }
        successors = stillWaiting(stored)
        return count
    }

    private static func hasRanges(_ keys: PartitionKeys, in store: StoreView) -> Bool {
        var hasRanges = false
        store.scan(.prefix(keys.table)) { _, value in
            hasRanges =
                PartitionBlock.hasShapes(value) && PartitionBlock(value)?.partitions.contains(where: \.hasRange) == true
            return !hasRanges
        }
        return hasRanges
    }
}
