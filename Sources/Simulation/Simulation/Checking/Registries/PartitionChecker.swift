internal import Coordination
internal import MVCC

/// Checks a group of partitions after each committed entry: no worker gets a partition that another one has, and few
/// partitions move.
struct PartitionChecker {
    /// A group whose partitions have not been reassigned yet after a change.
    private struct Pending {
        /// The group after its last assignment; nil if more than one entry has changed it since.
        var placed: PartitionGroup?
        /// The successor that is to get each partition.
        var heirs: [Int: Revision] = [:]
    }

    private var groups: [[UInt8]: PartitionGroup] = [:]
    private var pending: [[UInt8]: Pending] = [:]

    init() {}

    init(_ view: StoreView) {
        for stored in view.list(.prefix(PartitionGroup.prefix)) {
            let name = Array(stored.key.dropFirst(PartitionGroup.prefix.count).prefix { $0 != UInt8(ascii: "/") })
            if groups[name] == nil { groups[name] = PartitionGroup(name, in: view) }
            if view.awaitsPlacement(of: name) { pending[name] = Pending() }
        }
    }

    /// Returns a violation, if there is one. `view` is the store after the entry.
    mutating func look(at name: [UInt8], after action: PartitionCommand.Action?, _ view: StoreView) -> RegistryModel
        .Finding?
    {
        let (last, group) = (groups[name], PartitionGroup(name, in: view))
        let waited = pending.removeValue(forKey: name)
        groups[name] = group
        if let last, let group, view.awaitsPlacement(of: name) {
            pending[name] = Self.pending(after: waited, last, group, hasAction: action != nil)
        }
        guard let last else { return nil }
        guard let group else {
            return last.members.allSatisfy(\.isAway) ? nil : (.a3, "deletes a group that has members")
        }
        guard view.get(Recovery.key) == nil else {
            return group.partitions.allSatisfy { $0.owner == .zero }
                ? nil : (.l13, "assigns a partition during a recovery")
        }
        if let finding = checkOwners(last, group, action) ?? checkRecalls(last, group) { return finding }
        guard pending[name] == nil else { return nil }
        if group.assignsAll, let index = group.partitions.firstIndex(where: { $0.owner == .zero }) {
            return (.a4, "leaves partition \(index) without an owner")
        }
        guard let waited else { return checkMoves(last, group, action) }
        for (index, heir) in waited.heirs.sorted(by: { $0.key < $1.key })
        where group.members.contains(where: { $0.number == heir && !$0.isAway })
            && group.partitions[index].owner != heir
        {
            return (.a5, "does not give member \(heir.number) partition \(index) of the one that had its name")
        }
        if action == nil, let placed = waited.placed { return checkMoves(placed, group, nil) }
        let isUneven = group.isEven && group.away.isEmpty && !group.isBalanced
        return isUneven ? (.a6, "divides partitions as \(group.counts.sorted())") : checkMoves(group, group, nil)
    }

    private func checkMoves(_ last: PartitionGroup, _ group: PartitionGroup, _ action: PartitionCommand.Action?)
        -> RegistryModel.Finding?
    {
        checkSuccessors(last, group) ?? checkAway(last, group, action) ?? checkPlacement(last, group)
            ?? checkReplacement(last, group)
    }

    private static func pending(after known: Pending?, _ last: PartitionGroup, _ group: PartitionGroup, hasAction: Bool)
        -> Pending
    {
        var pending = known ?? Pending(placed: last)
        if known != nil, hasAction || last.members != group.members { pending.placed = nil }
        for old in last.members {
            guard let new = group.members.first(where: { $0.name == old.name }), new.number != old.number else {
                continue
            }
            for (index, partition) in last.partitions.enumerated()
            where partition.owner == old.number && !partition.isRecalled || pending.heirs[index] == old.number {
                pending.heirs[index] = new.number
            }
        }
        return pending
    }

    /// Checks all groups. Call this after leases have ended.
    mutating func lookAtAll(_ view: StoreView) -> RegistryModel.Finding? {
        for name in groups.keys.sorted(by: KeyRange.precedes) {
            if let finding = look(at: name, after: nil, view) { return finding }
        }
        return nil
    }

    /// Nil unless the partition has an owner in this epoch.
    func keyOfOwner(_ partition: Int, of group: [UInt8], in epoch: Int64) -> [UInt8]? {
        guard let place = groups[group]?.partitions.dropFirst(partition).first, place.owner != .zero,
            place.epoch.number == epoch
        else { return nil }
        return PartitionGroup.prefix + group + "/member/".utf8
            + withUnsafeBytes(of: place.owner.number.bigEndian, Array.init)
    }

    /// A5: a paused group recalls no further partitions, and no group recalls more than its limit at once.
    private func checkRecalls(_ last: PartitionGroup, _ group: PartitionGroup) -> RegistryModel.Finding? {
        guard zip(last.partitions, group.partitions).contains(where: { $1.isRecalled && !$0.isRecalled }) else {
            return nil
        }
        let (count, settings) = (group.partitions.count(where: \.isRecalled), group.settings)
        let isTooMany = settings.isPaused || (settings.movesMax > 0 && count > settings.movesMax && !settings.splits)
        return isTooMany ? (.a5, "recalls \(count) partitions against its settings") : nil
    }

    /// Checks A1 to A3.
    private func checkOwners(
        _ last: PartitionGroup, _ group: PartitionGroup, _ action: PartitionCommand.Action?
    ) -> RegistryModel.Finding? {
        let living = Set(group.members.map(\.number))
        let away = last.away
        for (index, (old, new)) in zip(last.partitions, group.partitions).enumerated() {
            guard new.owner != old.owner || new.epoch != old.epoch else { continue }
            if new.owner != .zero, new.epoch == old.epoch { return (.a1, "gives partition \(index) away in its epoch") }
            if new.epoch < old.epoch { return (.a2, "takes the epoch of partition \(index) back") }
            guard new.owner != .zero else { continue }
            guard old.owner != .zero, living.contains(old.owner), !away.contains(old.owner),
                action?.gives(index, of: old) != true
            else {
                continue
            }
            return (.a3, "gives partition \(index) to another while member \(old.owner.number) has it")
        }
        return nil
    }

    /// A5: a successor does not wait for a worker name that is free. With the name, it gets the partitions that were
    /// not recalled.
    private func checkSuccessors(_ last: PartitionGroup, _ group: PartitionGroup) -> RegistryModel.Finding? {
        for waiting in group.successors.map(\.member) where waiting.knowsRanges {
            guard group.members.contains(where: { $0.name == waiting.name && (waiting.isAway || !$0.isAway) }) else {
                return (.a5, "lets member \(waiting.number.number) wait for a name that is free")
            }
        }
        for old in last.members {
            guard let new = group.members.first(where: { $0.name == old.name }), new.number != old.number else {
                continue
            }
            // A worker that is away loses a partition at once if the partition has to move for another reason.
            guard
                !new.isAway
                    || (last.isSettled && Set(last.members.map(\.name)) == Set(group.members.map(\.name))
                        && group.isEven)
            else { continue }
            let kept = zip(last.partitions, group.partitions).filter { before, _ in
                before.owner == old.number && !before.isRecalled
            }
            guard kept.allSatisfy({ _, after in after.owner == new.number }) else {
                return (.a5, "does not give member \(new.number.number) the partitions of the one that had its name")
            }
        }
        return nil
    }

    /// A4: no partition waits for a worker that is away, unless that worker owned it or no other worker can take it.
    private func checkAway(_ last: PartitionGroup, _ group: PartitionGroup, _ action: PartitionCommand.Action?)
        -> RegistryModel.Finding?
    {
        let (away, settings) = (group.away, group.settings)
        guard !away.isEmpty else { return nil }
        if !settings.isPaused, group.partitions.contains(where: { $0.next != .zero && away.contains($0.owner) }) {
            return (.a4, "waits until a member that is away releases a partition")
        }
        for (old, new) in zip(last.partitions, group.partitions)
        where new.isRecalled && !old.isRecalled && new.reshaping == nil {
            if away.contains(new.next) { return (.a4, "recalls a partition for a member that is away") }
        }
        if case .decide(let decision) = action, decision.verdict != .approve { return nil }
        let closed = settings.cordoned + settings.draining
        guard settings.assignor != .manual, group.members.contains(where: { !$0.isAway && !closed.contains($0.name) })
        else { return nil }
        for (index, (old, new)) in zip(last.partitions, group.partitions).enumerated() where away.contains(new.meant) {
            if ![old.owner, old.next].map(last.name).contains(group.name(of: new.meant)) {
                return (.a4, "gives partition \(index) to a member that is away")
            }
        }
        return nil
    }

    /// A5: in a group that is balanced by load, the only worker without partitions gets all those of the drained
    /// worker, and nothing else moves.
    private func checkReplacement(_ last: PartitionGroup, _ group: PartitionGroup) -> RegistryModel.Finding? {
        let settings = group.settings
        let empty = zip(last.members, last.counts).filter { $1 == 0 }.map(\.0)
        guard [last, group].allSatisfy({ $0.settings.assignor == .load }), last.settings != settings,
            settings.approval == .none, settings.pins.isEmpty, settings.cordoned.isEmpty, settings.draining.count == 1,
            last.away.isEmpty, empty.count == 1, !settings.draining.contains(empty[0].name),
            last.partitions.allSatisfy({ $0.next == .zero && ($0.owner != .zero || $0.isUnused) }),
            last.meantNames.contains(settings.draining[0])
        else { return nil }
        let expected = last.meantNames.map { $0 == settings.draining[0] ? empty[0].name : $0 }
        return group.meantNames == expected
            ? nil : (.a5, "does not give a member exactly the partitions of the one that it replaces")
    }

    /// Checks A5 and A6 for the intended owners of the partitions.
    private func checkPlacement(_ last: PartitionGroup, _ group: PartitionGroup) -> RegistryModel.Finding? {
        // A successor counts as the worker that had its name.
        let (before, after) = (Set(last.members.map(\.name)), Set(group.members.map(\.name)))
        guard !after.isEmpty, last.members.map(\.number) != group.members.map(\.number), last.isEven, group.isEven
        else { return nil }
        // If partitions were already moving, an earlier owner may get them back, and more than its share.
        if last.partitions.allSatisfy({ $0.next == .zero }), last.away.isEmpty || last.isSettled {
            let moved = zip(last.meantNames, group.meantNames).filter { $0 != $1 }
            let most = after.isSubset(of: before) ? Int.max : (group.partitions.count + after.count - 1) / after.count
            let needless = moved.count { before.contains($1) && after.contains($0) }
            // A4 gives all unowned partitions to the workers that are not away.
            let forced = group.away.isEmpty ? 0 : last.partitions.count { $0.meant == .zero }
            if moved.count > max(most, forced) || needless > 0 {
                let states = [last, group].map { state in
                    "members \(state.members.map(\.number.number)) with \(state.counts), \(state.away.count) away"
                }
                let finding = "moves \(moved.count) partitions, \(needless) of them between members that stay"
                return (.a5, "\(finding): from \(states[0]), to \(states[1])")
            }
        }
        // A worker that is away gets the rest of its share when it is back.
        return group.isBalanced || !group.away.isEmpty ? nil : (.a6, "divides partitions as \(group.counts.sorted())")
    }
}

extension PartitionGroup {
    /// Whether the group's settings give every partition an owner at once.
    fileprivate var assignsAll: Bool {
        settings.assignor != .manual && settings.approval != .everything && !settings.splits
            && partitions.count == settings.partitions
            && members.contains {
                !$0.isAway && !settings.cordoned.contains($0.name) && !settings.draining.contains($0.name)
            }
    }

    fileprivate var away: Set<Revision> { Set(members.filter(\.isAway).map(\.number)) }

    fileprivate var counts: [Int] { members.map { member in partitions.count { $0.meant == member.number } } }

    fileprivate var isBalanced: Bool { (counts.max() ?? 0) - (counts.min() ?? 0) <= 1 }

    /// Whether nothing has to move.
    fileprivate var isSettled: Bool { isEven && isBalanced && partitions.allSatisfy { $0.next == .zero } }

    /// For each partition, the name of the worker that is going to own it.
    fileprivate var meantNames: [[UInt8]] {
        partitions.map { partition in members.first { $0.number == partition.meant }?.name ?? [] }
    }

    /// Whether the group has the default settings, and its workers have equal weights.
    fileprivate var isEven: Bool {
        settings == PartitionSettings(partitions: settings.partitions)
            && members.allSatisfy { $0.weight == members[0].weight }
    }
}

extension Partition {
    /// The worker that is going to own the partition.
    fileprivate var meant: Revision { next == .zero ? owner : next }
}

extension PartitionCommand.Action {
    /// Whether this action of the owner releases the partition.
    fileprivate func gives(_ partition: Int, of old: Partition) -> Bool {
        switch self {
        case .release(let member, let grants):
            member == old.owner && grants.contains(PartitionGrant(partition, epoch: old.epoch))
        case .leave(let member): member == old.owner
        case .configure, .update, .remove, .join, .succeed, .decide, .propose: false
        }
    }
}
