internal import MVCC

/// Merges neighbours that are not hot together. If they have different owners, one moves first, and a later round merges them.
///
/// These decisions use the levels of the loads. Under steady load they come to an end, whatever the noise.
extension LoadDraft {
    mutating func merges(besides changes: [LoadPlan.Change], meanLevel: Double, shedding: Set<Revision>) -> [LoadPlan
        .Change]
    {
        guard group.settings.splits else { return [] }
        var idle: [Int: (piece: Int, level: Double)] = [:]
        // A worker that is still giving load away needs its small pieces.
        let isShedding = workers.map { shedding.contains($0.number) }
        for place in pieces.indices
        where pieces[place].depth == 0 && pieces[place].isMovable && !isShedding[pieces[place].worker] {
            idle[pieces[place].partition] = loads.entry(of: pieces[place].partition, in: group).map {
                (place, $0.level)
            }
        }
        for change in changes { idle[change.partition.partition] = nil }
        let pairs = group.splitRanges.flatMap { zip($0, $0.dropFirst()) }
        var merges: [LoadPlan.Change] = []
        for hasOneOwner in [true, false] {
            for (first, second) in pairs where merges.count < Self.reshapedMax {
                guard let one = idle[first], let other = idle[second], one.level + other.level <= Self.hot * meanLevel,
                    (pieces[one.piece].worker == pieces[other.piece].worker) == hasOneOwner,
                    let change = hasOneOwner
                        ? merge(first, second)
                        : join([(one, other), (other, one)].sorted { $0.0.level < $1.0.level }, meanLevel: meanLevel)
                else { continue }
                merges.append(change)
                (idle[first], idle[second]) = (nil, nil)
            }
        }
        return merges
    }

    private func grant(_ number: Int) -> PartitionGrant {
        PartitionGrant(number, epoch: group.partitions[number].epoch)
    }

    private func merge(_ first: Int, _ second: Int) -> LoadPlan.Change? {
        LoadPlan.Change(
            partition: grant(first), to: group.partitions[first].owner, cause: .merge, merged: grant(second))
    }

    private typealias Idle = (piece: Int, level: Double)

    /// Moves a partition to the owner of its neighbour, in the first of these ways for which that has room.
    private mutating func join(_ ways: [(Idle, Idle)], meanLevel: Double) -> LoadPlan.Change? {
        let unitLevel = mean > 0 ? unit * meanLevel / mean : 0
        for (moved, neighbour) in ways {
            let receiver = pieces[neighbour.piece].worker
            let share = unit * workers[receiver].weight
            guard pieces[moved.piece].share <= budget, workers[pieces[moved.piece].worker].pieces.count > 1,
                workers[receiver].level + moved.level <= unitLevel * workers[receiver].weight,
                workers[receiver].load + pieces[moved.piece].load <= LoadBalancer.target * share
            else { continue }
            workers[receiver].level += moved.level
            move(moved.piece, to: receiver)
            return LoadPlan.Change(
                partition: grant(pieces[moved.piece].partition), to: workers[receiver].number, cause: .merge)
        }
        return nil
    }
}
