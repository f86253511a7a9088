internal import MVCC

/// The loads of a group's workers while the plan of one round is made.
struct LoadDraft {
    struct Worker {
        let number: Revision
        let weight: Double
        var load = 0.0
        /// The sum of the levels of its partitions.
        var level = 0.0
        /// Indexes into ``LoadDraft/pieces``.
        var pieces: [Int] = []
        /// Its load before the plan, compared with its share.
        var firstRatio = 0.0
    }

    let group: PartitionGroup
    let loads: GroupLoads
    /// The workers that take part: they get partitions, and their load is known.
    var workers: [Worker] = []
    /// All pieces. One that was split stays in the array, but belongs to no worker.
    var pieces: [LoadPiece] = []
    /// The load for a weight of 1.
    var unit = 0.0
    /// The part of all keys that may still move.
    var budget = LoadBalancer.movedShareMax
    /// How many partitions splits may still add.
    var splitsLeft = 0
    /// The parts of each partition that is split.
    var partCounts: [Int: Int] = [:]
    /// Whether a piece had to stay for lack of budget.
    var isOutOfBudget = false
    private(set) var mean = 0.0
    /// Nil in a group without boundaries.
    let scale: KeyScale?
    /// The last key in the current reports of a group with boundaries.
    let lastKey: [UInt8]?

    /// Nil if too little is known.
    ///
    /// - Parameter silentBefore: a partition that was granted up to this revision and has no report is not expected to get one.
    /// - Parameter earlierKeys: keys that were reported in the last rounds.
    init?(_ group: PartitionGroup, _ loads: GroupLoads, silentBefore: Revision, earlierKeys: [[UInt8]]) {
        (self.group, self.loads) = (group, loads)
        let open = group.partitions.indices.filter { !group.partitions[$0].isUnused }
        let entries = open.map { loads.entry(of: $0, in: group) }
        let boundaries = group.settings.boundaries
        let keys = boundaries.isEmpty ? [] : entries.flatMap { $0?.keys.map(\.position) ?? [] }
        lastKey = keys.max { $0.lexicographicallyPrecedes($1) }
        scale = boundaries.isEmpty ? nil : KeyScale(boundaries: boundaries, keys: keys + earlierKeys)
        var left = Set(group.receivers)
        for (number, entry) in zip(open, entries) {
            let partition = group.partitions[number]
            // A missing report does not mean that there is no load.
            if entry == nil, partition.epoch > silentBefore { left.remove(partition.meant) }
            if case .split(let parts) = partition.reshaping { left.subtract([partition.meant] + parts.map(\.next)) }
        }
        workers = group.members.filter { left.contains($0.number) }.map {
            Worker(number: $0.number, weight: Double($0.weight))
        }
        guard addPieces(open, entries) else { return nil }
        let (total, weight) = (workers.reduce(0) { $0 + $1.load }, workers.reduce(0) { $0 + $1.weight })
        (unit, mean) = (total / weight, total / Double(workers.count))
        for worker in workers.indices { workers[worker].firstRatio = ratio(of: worker) }
        guard group.maySplit else { return }
        let most = group.settings.partitions + PartitionLimits.addedPerMemberMax * group.members.count
        let pending = group.partitions.reduce(0) { count, partition in
            if case .split(let parts) = partition.reshaping { count + parts.count } else { count }
        }
        splitsLeft = min(most, PartitionLimits.partitionsMax) - open.count - pending
    }

    /// Returns false if the load of most keys is unknown.
    private mutating func addPieces(_ numbers: [Int], _ entries: [GroupLoads.Entry?]) -> Bool {
        let seats = Dictionary(uniqueKeysWithValues: zip(workers.map(\.number), 0...))
        let (pinned, shares) = (group.pinnedBases, shares)
        var (knownLoad, knownShare, unknown) = (0.0, 0.0, [Int]())
        for (number, entry) in zip(numbers, entries) {
            guard let worker = seats[group.partitions[number].meant] else { continue }
            var piece = LoadPiece(
                partition: number, range: group.range(of: number), share: shares[number], load: entry?.load ?? 0,
                worker: worker)
            piece.isGuess = entry?.isGuess == true
            piece.isMovable =
                entry != nil && !piece.isGuess && group.partitions[number].next == .zero
                && !pinned.contains(piece.range.base)
            if let entry {
                piece.keys = entry.keys.map { KeyLoad(position: $0.position, load: $0.load * entry.load) }
                (knownLoad, knownShare) = (knownLoad + entry.load, knownShare + piece.share)
                workers[worker].level += entry.level
            } else {
                unknown.append(pieces.count)
            }
            add(piece)
        }
        guard knownShare > unknown.reduce(0, { $0 + pieces[$1].share }) else { return false }
        for place in unknown {
            pieces[place].load = knownLoad * pieces[place].share / knownShare
            workers[pieces[place].worker].load += pieces[place].load
            workers[pieces[place].worker].level += pieces[place].load
        }
        return true
    }

    /// The number of keys in a range is unknown. It may be that of its neighbours or follow its width, so the larger share counts.
    private var shares: [Double] {
        guard let scale else { return group.shares }
        let busy = group.partitions.indices.compactMap { loads.entry(of: $0, in: group) }.filter { $0.load > 0 }
        let spans = [scale.whole] + (2 * busy.count { !$0.keys.isEmpty } > busy.count ? [scale.occupied] : [])
        return group.shares.enumerated().map { number, share in
            guard share > 0 else { return 0 }
            let range = scale.bounded(group.range(of: number))
            return spans.compactMap(\.self).reduce(share) { share, span in
                max(share, (range.end.isEmpty ? 1 : span.fraction(of: range.end)) - span.fraction(of: range.start))
            }
        }
    }

    mutating func add(_ piece: LoadPiece) {
        workers[piece.worker].pieces.append(pieces.count)
        workers[piece.worker].load += piece.load
        pieces.append(piece)
    }

    /// The load of a worker, compared with its share.
    func ratio(of worker: Int) -> Double { unit > 0 ? workers[worker].load / (unit * workers[worker].weight) : 0 }

    /// The load that a worker can still take.
    func room(of worker: Int) -> Double { LoadBalancer.target * unit * workers[worker].weight - workers[worker].load }

    /// The moves and splits so far. Neighbouring parts with one owner stay together.
    var changes: [LoadPlan.Change] {
        var parts: [Int: [Int]] = [:]
        for place in workers.lazy.flatMap(\.pieces) {
            let number = pieces[place].partition
            guard pieces[place].depth > 0 || workers[pieces[place].worker].number != group.partitions[number].meant
            else { continue }
            parts[number, default: []].append(place)
        }
        let ratios = Dictionary(uniqueKeysWithValues: workers.map { ($0.number, $0.firstRatio) })
        return parts.sorted { $0.key < $1.key }.compactMap { number, places in
            let all = places.map { pieces[$0] }.sorted { $0.range.start.lexicographicallyPrecedes($1.range.start) }
            let partition = group.partitions[number]
            let percent = UInt16(min(100 * (ratios[partition.owner] ?? 1), 65_535).rounded())
            var change = LoadPlan.Change(
                partition: PartitionGrant(number, epoch: partition.epoch), to: workers[all[0].worker].number,
                cause: .overload(percent: max(percent, 2)))
            for (before, part) in zip(all, all.dropFirst())
            where before.worker != part.worker || before.staysApart || part.staysApart {
                change.parts.append(PartitionShape.Part(start: part.range.start, next: workers[part.worker].number))
            }
            return change.parts.isEmpty && change.to == partition.owner ? nil : change
        }
    }
}

extension PartitionGroup {
    /// Each partition's part of all keys. Initial partitions count as equal, and so do the parts of one that is a range of keys.
    public var shares: [Double] {
        let initial = 1 / Double(settings.partitions)
        var shares = partitions.map { $0.isUnused ? 0 : initial }
        for numbers in splitRanges {
            for number in numbers {
                shares[number] *= settings.boundaries.isEmpty ? range(of: number).fraction : 1 / Double(numbers.count)
            }
        }
        return shares
    }
}
