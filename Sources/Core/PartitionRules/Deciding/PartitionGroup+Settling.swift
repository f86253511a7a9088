package import MVCC
package import Registries

/// Executes everything that follows from a change.
extension PartitionGroup {
    /// The changes that place the group: now, or in a ``Sweep`` if only an excerpt was read.
    package mutating func place(in registry: RegistryView, isApproved: Bool = false) -> [PutOperation] {
        if let excerpt { return PendingPlacement.adding(excerpt.successions, to: keys, in: registry.store) }
        settle(at: registry.revision, isApproved: isApproved)
        // Rendezvous hashing tries each worker for each partition.
        registry.store.countSteps(partitions.count * (5 + (settings.assignor == .rendezvous ? members.count / 64 : 0)))
        return changes
    }

    /// Gives partitions without an owner to the workers that should have them, and starts the moves that are allowed,
    /// all at `revision`.
    ///
    /// - Parameter isApproved: whether an operator has approved all moves.
    mutating func settle(at revision: Revision, isApproved: Bool = false) {
        forgetTheGone()
        forgetTheClosed()
        let away = Set(members.filter(\.isAway).map(\.number))
        if !away.isEmpty { cancelChanges(of: away) }
        reshape()
        plan(isApproved: isApproved)
        if !away.isEmpty, !settings.isPaused { takeBack(from: away, at: revision) }
        if !isRecovering { grant(at: revision) }
        recall(notFor: away)
        standBy(isApproved: isApproved)
    }

    /// The workers that are cordoned or drained.
    var closedMembers: Set<Revision> {
        let names = Set(settings.cordoned + settings.draining)
        return Set(members.filter { names.contains($0.name) }.map(\.number))
    }

    /// Workers that are cordoned or drained get no partitions, including those that were already moving to them.
    private mutating func forgetTheClosed() {
        let closed = closedMembers
        guard !closed.isEmpty else { return }
        for index in partitions.indices where closed.contains(partitions[index].next) { partitions[index].stay() }
    }

    private mutating func plan(isApproved: Bool) {
        let moves = moves()
        if isApproved { start(LoadPlan(proposedChanges(besides: moves))) }
        for move in moves where isApproved || !needsApproval(move) {
            partitions[move.partition].stay()
            partitions[move.partition].cause = .none
            partitions[move.partition].next = move.to == partitions[move.partition].owner ? .zero : move.to
        }
        cancelBrokenChanges(of: partitions.indices.filter { partitions[$0].reshaping != nil })
    }

    /// Cancels the splits and merges of workers that are away. Also cancels the move of a partition without an owner to
    /// such a worker.
    private mutating func cancelChanges(of away: Set<Revision>) {
        for (index, partition) in partitions.enumerated() {
            let isWaiting =
                partition.owner == .zero && away.contains(partition.next) && settings.approval != .everything
            if isWaiting || (away.contains(partition.owner) && partition.reshaping != nil) { partitions[index].stay() }
        }
    }

    /// No process would respond to a recall from a worker that is away.
    private mutating func takeBack(from away: Set<Revision>, at revision: Revision) {
        for index in partitions.indices where partitions[index].next != .zero && away.contains(partitions[index].owner)
        {
            partitions[index].free()
            // A grant by this very entry has never been visible.
            partitions[index].epoch = min(partitions[index].epoch, Revision(revision.number - 1))
        }
    }

    private mutating func grant(at revision: Revision) {
        for index in partitions.indices where partitions[index].owner == .zero && partitions[index].next != .zero {
            // A partition that is being merged waits for its neighbour.
            if partitions[index].reshaping == nil { partitions[index].grant(at: revision) }
        }
    }

    /// Asks owners to release the partitions that should move, a limited number at a time. A move to a worker that is
    /// away waits for its return.
    private mutating func recall(notFor away: Set<Revision>) {
        // The worker that should have got the partition has left, so the partition stays.
        for index in partitions.indices where partitions[index].next == .zero { partitions[index].isRecalled = false }
        guard !settings.isPaused else { return }
        var room = settings.movesMax == 0 ? Int.max : settings.movesMax
        for partition in partitions where partition.isRecalled { room -= 1 }
        for index in partitions.indices where room > 0 && partitions[index].next != .zero {
            guard !partitions[index].isRecalled, partitions[index].owner != .zero,
                !away.contains(partitions[index].next)
            else { continue }
            if case .merge(let other) = partitions[index].reshaping, partitions[other].owner != .zero {
                // A merge needs both, even with a limit of one.
                guard room > 1 || settings.movesMax == 1 else { continue }
                partitions[other].isRecalled = true
                room -= 1
            }
            partitions[index].isRecalled = true
            room -= 1
        }
    }

    private func needsApproval(_ move: PartitionMove) -> Bool {
        switch settings.approval {
        case .none: false
        case .rebalancing: move.reason == .balance || move.reason == .pin
        case .everything: true
        }
    }
}
