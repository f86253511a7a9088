internal import MVCC

/// Corrects the reports of partitions that have just been moved, split or merged, if the workers report averages.
///
/// An average begins anew with each owner, or still contains keys that the partition has lost. Taken as it is, it would
/// get parts merged that have just been split, and others split again. So until the reports have settled, a partition
/// has the load that the plans expect of it. That delays the reaction to a real change, and is done only in a group
/// whose reports have been seen to lag.
struct LoadLag: Sendable {
    private struct Sighting {
        var epoch: Revision
        /// The plans since the first report of this epoch.
        var rounds: Int
        var firstLoad: Double
        var isReshaped = false
    }

    private struct Expectation {
        var range: PartitionRange
        var load: Double
        var isGuess: Bool
    }

    /// Sums over partitions, of which loads are compared.
    private struct Difference {
        var amount = 0.0
        var total = 0.0

        mutating func add(_ one: Double, _ other: Double) {
            (amount, total) = (amount + abs(one - other), total + max(one, other))
        }
    }

    /// The number of rounds over which reports may be averaged.
    static let rounds = 2
    /// If the reports of new partitions are off by more than `lagging`, the reports lag. If they are off by less than
    /// `prompt`, they do not.
    private static let lagging = 0.2
    private static let prompt = 0.08

    private var sightings: [Int: Sighting] = [:]
    /// By initial partition.
    private var expectations: [Int: [Expectation]] = [:]
    private var isLagging = false

    /// The loads, with expected values in place of reports that have not settled. Call this once per round.
    mutating func corrected(_ loads: GroupLoads, of group: PartitionGroup) -> GroupLoads {
        let isFirstRound = sightings.isEmpty
        var (young, first, later) = ([(number: Int, expected: Expectation)](), [Int: (Double, Double)](), Difference())
        var hasReshaped = false
        for number in group.partitions.indices {
            guard let entry = loads.entry(of: number, in: group) else { continue }
            let isNew = sightings[number]?.epoch != entry.epoch
            var sighting = Sighting(
                epoch: entry.epoch, rounds: isFirstRound ? Self.rounds + 1 : 0, firstLoad: entry.load)
            if !isNew, let known = sightings[number] { sighting = known }
            sighting.rounds += 1
            if sighting.rounds <= Self.rounds, let expected = expectation(of: entry.range) {
                young.append((number, expected))
                // Only the sum of the parts of a split is known.
                if isNew {
                    let sums = first[entry.range.base] ?? (0, 0)
                    first[entry.range.base] = (sums.0 + entry.load, sums.1 + expected.load)
                    sighting.isReshaped = group.partitions[number].shape.range != nil
                }
            }
            if sighting.rounds == 2 {
                later.add(sighting.firstLoad, entry.load)
                hasReshaped = hasReshaped || sighting.isReshaped
            }
            sightings[number] = sighting
        }
        var early = Difference()
        for (_, sums) in first.sorted(by: { $0.key < $1.key }) { early.add(sums.0, sums.1) }
        if hasReshaped, later.amount < Self.prompt * later.total { isLagging = false }
        if [early, later].contains(where: { $0.amount > Self.lagging * $0.total }) { isLagging = true }
        var loads = loads
        for (number, expected) in young where isLagging {
            loads.replace(loadOf: number, by: expected.load, isGuess: expected.isGuess)
        }
        return loads
    }

    /// Remembers the loads of the partitions and of the parts into which a plan divides them.
    mutating func expect(_ draft: LoadDraft) {
        let pieces = draft.workers.flatMap(\.pieces).sorted().map { draft.pieces[$0] }
        for (number, parts) in Dictionary(grouping: pieces, by: \.partition).sorted(by: { $0.key < $1.key }) {
            let range = draft.group.range(of: number)
            expectations[range.base]?.removeAll { range.contains($0.range.start) || $0.range.contains(range.start) }
            guard draft.loads.entry(of: number, in: draft.group) != nil else { continue }
            expectations[range.base, default: []] += parts.map {
                Expectation(range: $0.range, load: $0.load, isGuess: $0.isGuess)
            }
        }
    }

    /// Nil if the range does not consist of remembered ones.
    private func expectation(of range: PartitionRange) -> Expectation? {
        let parts = (expectations[range.base] ?? []).filter { range.contains($0.range.start) }
            .sorted { $0.range.start.lexicographicallyPrecedes($1.range.start) }
        guard parts.map(\.range.start) + [range.end] == [range.start] + parts.map(\.range.end) else { return nil }
        return parts.isEmpty
            ? nil
            : Expectation(
                range: range, load: parts.reduce(0) { $0 + $1.load }, isGuess: parts.contains(where: \.isGuess))
    }
}
