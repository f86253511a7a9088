internal import Bytes
internal import MVCC

/// Moves that wait for approval.
public struct PartitionPlan: Hashable, Sendable {
    public let moves: [PartitionMove]
    /// A ``StableHash`` of the moves, so that an approval is valid for exactly these. 0 if there are none.
    public let id: UInt64

    init(_ moves: [PartitionMove], _ proposed: [LoadPlan.Change], seniorities: [Revision: Revision]) {
        self.moves = moves
        var hash = StableHash()
        for move in moves {
            hash.add(UInt64(move.partition))
            for member in [move.from, move.to] { hash.add(UInt64(bitPattern: (seniorities[member] ?? member).number)) }
        }
        for part in proposed.lazy.flatMap(\.parts) { hash.add(part.start) }
        id = moves.isEmpty ? 0 : hash.value
    }
}

extension PartitionGroup {
    /// The moves that would start if all of them were approved now.
    public var plan: PartitionPlan {
        var moves = moves()
        let proposed = proposedChanges(besides: moves)
        for change in proposed {
            let numbers = [change.partition.partition] + (change.merged.map { [$0.partition] } ?? [])
            let reason: PartitionMove.Reason = change.merged != nil ? .merge : change.parts.isEmpty ? .load : .split
            for number in numbers {
                moves += ([change.to] + change.parts.map(\.next)).map {
                    PartitionMove(
                        partition: number, from: partitions[number].owner, to: $0, reason: reason, cause: change.cause)
                }
            }
        }
        return PartitionPlan(moves, proposed, seniorities: seniorities)
    }

    /// The possible changes of the leader's plan, unless their partitions move for another reason.
    func proposedChanges(besides moves: [PartitionMove]) -> [LoadPlan.Change] {
        guard !proposal.changes.isEmpty else { return [] }
        let moving = Set(moves.map(\.partition))
        return possibleChanges(of: proposal).filter { change in
            !moving.contains(change.partition.partition) && change.merged.map { moving.contains($0.partition) } != true
        }
    }

    func moves() -> [PartitionMove] {
        let placement = PartitionPlacement(self)
        let draining = Set(settings.draining)
        let leaving = Set(members.filter { draining.contains($0.name) }.map(\.number))
        // A worker that is away keeps its share, so that a restart moves nothing. But it would not process a further
        // partition.
        let amongRunning = members.contains(where: \.isAway) ? PartitionPlacement(self, skipsAway: true).targets : []
        var moves: [PartitionMove] = []
        for (index, partition) in partitions.enumerated() {
            guard var target = placement.targets[index], members[target].number != partition.meant else { continue }
            if members[target].isAway {
                guard partition.meant == .zero || leaving.contains(partition.meant),
                    let other = amongRunning[index]
                else { continue }
                target = other
            }
            let reason: PartitionMove.Reason =
                if partition.meant == .zero {
                    .unowned
                } else if leaving.contains(partition.meant) {
                    .draining
                } else if placement.pinned.contains(index) {
                    .pin
                } else {
                    .balance
                }
            moves.append(
                PartitionMove(partition: index, from: partition.owner, to: members[target].number, reason: reason))
        }
        return moves
    }
}
