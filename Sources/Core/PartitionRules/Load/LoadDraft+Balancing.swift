internal import MVCC

/// A greedy search for few moves that bring each worker down to ``LoadBalancer/target``. While a worker is above it,
/// the hottest one:
///
/// 1. Takes its piece with the most load for each moved key.
/// 2. Moves that piece to the worker with the most room, if it fits there and into the budget of moved keys.
/// 3. Otherwise splits it: into halves by load, which are candidates at once; or, if the distribution of its load is
///    unknown, into even parts, which stay until they have been measured.
/// 4. If no piece can be moved or split, moves one that is too large, and lets the receiver pass on smaller ones by the
///    same steps.
/// 5. If that does not help either, stays as it is. If only the budget was lacking, it goes on in the next round.
extension LoadDraft {
    /// Above this part of the mean load of a worker, a partition or a key is hot.
    static let hot = 0.25
    /// The splits of one plan, and its merges. Each of their releases reads the whole group.
    static let reshapedMax = 64
    /// How often a piece is halved in one round.
    private static let depthMax = 8
    /// A piece that can move whole is preferred by this factor: a split restarts the work on the keys that stay, too.
    private static let wholeBonus = 1.5
    /// Load beyond this multiple of a worker's excess does not make a move more useful.
    private static let usefulExcess = 3.0
    /// For each split in this round a piece is preferred by this fraction, so that one partition is split further before another is begun.
    private static let depthBonus = 0.01
    /// The number of even parts.
    private static let blindParts = 8
    /// The most parts of such a split.
    private static let blindPartsMax = 24
    /// Hashes with this multiple of the mean load for their number have hot keys that were not reported.
    private static let unevenDensity = 4.0
    /// Workers that are tried for a piece that is too large: those with the most room, and as many with the smallest
    /// pieces.
    private static let receiversTried = 2
    /// No piece is split to fit into a smaller budget.
    private static let budgetMin = LoadBalancer.movedShareMax / 8
    /// More than all keys.
    private static let unlimitedBudget = 2.0
    /// By how much a move that needs further ones must lower the higher of two workers' ratios.
    private static let gainMin = 0.1

    /// Returns the workers that have to go on in the next round.
    mutating func balance(continuing shedding: Set<Revision>) -> Set<Revision> {
        var unfinished = shed(
            workers.indices.filter { ratio(of: $0) > LoadBalancer.trigger || shedding.contains(workers[$0].number) })
        // Once anything moves, bring all workers down to the target. Otherwise noise would later push those near the
        // trigger over it.
        if budget < LoadBalancer.movedShareMax || !unfinished.isEmpty { unfinished = shed(Array(workers.indices)) }
        return Set(unfinished.map { workers[$0].number })
    }

    /// Returns the workers for which the budget was not enough.
    private mutating func shed(_ candidates: [Int]) -> [Int] {
        var (donors, unfinished) = (candidates.filter { room(of: $0) < 0 }, [Int]())
        while let place = donors.indices.max(by: { ratio(of: donors[$0]) < ratio(of: donors[$1]) }) {
            let donor = donors[place]
            isOutOfBudget = false
            if room(of: donor) < 0, relieve(donor, by: -room(of: donor)) || makeRoom(for: donor) { continue }
            if isOutOfBudget { unfinished.append(donor) }
            donors.remove(at: place)
        }
        return unfinished
    }

    /// Moves or splits one piece of a worker. Returns false if none can be.
    private mutating func relieve(_ donor: Int, by excess: Double, _ log: inout [(piece: Int, from: Int)]) -> Bool {
        var (receiver, room) = (donor, 0.0)
        for worker in workers.indices where worker != donor && self.room(of: worker) > room {
            (receiver, room) = (worker, self.room(of: worker))
        }
        var best: (place: Int, score: Double, fits: Bool)?
        for place in workers[donor].pieces where pieces[place].isMovable && pieces[place].load > 0 {
            let (load, share) = (pieces[place].load, pieces[place].share)
            let whole = Self.wholeBonus * min(load, Self.usefulExcess * excess) / share
            let part = load / share * (1 + Self.depthBonus * Double(pieces[place].depth))
            guard max(whole, part) > best?.score ?? 0 else { continue }
            // Keep the donor's last piece: a worker without partitions would get others at once.
            let fits = load <= room && workers[donor].pieces.count > 1 && isAffordable(place)
            guard fits || isWorthSplitting(place, room: room) && maySplit(place),
                (fits ? whole : part) > best?.score ?? 0
            else { continue }
            best = (place, fits ? whole : part, fits)
        }
        guard let best else { return false }
        if best.fits {
            log.append((best.place, donor))
            move(best.place, to: receiver)
        } else {
            split(best.place)
        }
        return true
    }

    private mutating func relieve(_ donor: Int, by excess: Double) -> Bool {
        var log: [(piece: Int, from: Int)] = []
        return relieve(donor, by: excess, &log)
    }

    /// A partition that cannot be split may move alone although it has more keys than the budget.
    private mutating func isAffordable(_ place: Int) -> Bool {
        if pieces[place].share <= budget { return true }
        if budget == LoadBalancer.movedShareMax, !maySplit(place) { return true }
        isOutOfBudget = true
        return false
    }

    private func maySplit(_ place: Int) -> Bool {
        let parts = scale == nil ? Self.blindParts : Self.blindPartsMax
        return (pieces[place].depth > 0 || partCounts.count < Self.reshapedMax) && splitsLeft >= parts
            && pieces[place].depth < Self.depthMax
            && partCounts[pieces[place].partition, default: 1] + parts <= PartitionLimits.partsMax
            && pieces[place].isDivisible(scale)
    }

    /// A piece that only has to wait for the next round's budget is not split into tiny parts, nor into parts that
    /// would have to wait as well.
    private func isWorthSplitting(_ place: Int, room: Double) -> Bool {
        let piece = pieces[place]
        guard piece.share > budget else { return true }
        return isBlind(piece) ? piece.load > room || piece.share > LoadBalancer.movedShareMax : budget > Self.budgetMin
    }

    /// Whether too much of its load lies at unknown keys to estimate the loads of its parts.
    private func isBlind(_ piece: LoadPiece) -> Bool {
        guard piece.hotKey == nil, piece.rest > Self.hot * mean else { return false }
        return scale.map(piece.isSkewed)
            ?? (piece.rest > Self.unevenDensity * piece.share * mean * Double(workers.count))
    }

    private mutating func split(_ place: Int) {
        let (piece, isBlind) = (pieces[place], isBlind(pieces[place]))
        let parts = isBlind ? piece.evenParts(Self.blindParts, scale) : piece.halves(scale)
        remove(place)
        for var part in parts {
            (part.isMovable, part.isGuess) = (!isBlind, isBlind)
            part.staysApart =
                isBlind || piece.hotKey.map { $0.load > Self.hot * mean && part.range.contains($0.position) } == true
            add(part)
        }
        partCounts[piece.partition, default: 1] += parts.count - 1
        splitsLeft -= parts.count - 1
    }

    private mutating func remove(_ place: Int) {
        let worker = pieces[place].worker
        workers[worker].pieces.removeAll { $0 == place }
        workers[worker].load -= pieces[place].load
    }

    /// A piece moves only once in a round.
    mutating func move(_ place: Int, to worker: Int, isUndone: Bool = false) {
        remove(place)
        (pieces[place].worker, pieces[place].isMovable) = (worker, isUndone)
        workers[worker].pieces.append(place)
        workers[worker].load += pieces[place].load
        budget -= pieces[place].share
    }

    // MARK: Pieces for which no worker has room

    /// Moves a large piece to a worker that then gives away smaller ones.
    private mutating func makeRoom(for donor: Int) -> Bool {
        let excess = -room(of: donor)
        let large = workers[donor].pieces.filter { pieces[$0].isMovable && pieces[$0].load > 0 }
            .sorted { pieces[$0].load < pieces[$1].load }
        guard !isOutOfBudget,
            let place = large.first(where: { pieces[$0].load >= excess }) ?? large.dropLast().last ?? large.last
        else { return false }
        let others = workers.indices.filter { worker in
            worker != donor
                && pieces[place].load / (unit * workers[worker].weight) < ratio(of: donor) - Self.gainMin / 2
        }
        guard !others.isEmpty, isAffordable(place) else { return false }
        let heaviest = others.map { workers[$0].pieces.reduce(0) { max($0, pieces[$1].load) } }
        let byRoom = others.sorted { room(of: $0) > room(of: $1) }.prefix(Self.receiversTried)
        let byPieces = others.indices.sorted { heaviest[$0] < heaviest[$1] }.prefix(Self.receiversTried).map {
            others[$0]
        }
        return (byRoom + byPieces).contains { exchange(place, from: donor, to: $0) }
    }

    /// Tries the move without a budget. If it helps, keeps as many of the moves as the budget allows; the next round makes the others.
    private mutating func exchange(_ place: Int, from donor: Int, to receiver: Int) -> Bool {
        let (before, available, hasOthers) = (ratio(of: donor), budget, workers[donor].pieces.count > 1)
        var log = [(piece: place, from: donor)]
        budget = Self.unlimitedBudget
        move(place, to: receiver)
        while room(of: receiver) < 0, relieve(receiver, by: -room(of: receiver), &log) {}
        let after = max(ratio(of: donor), ratio(of: receiver))
        var (kept, cost) = (0, 0.0)
        // The donor must get something for its last piece in the same plan.
        let needed = hasOthers ? 1 : log.firstIndex { pieces[$0.piece].worker == donor }.map { $0 + 1 }
        if let needed, after <= LoadBalancer.target || after < before - Self.gainMin {
            while kept < log.count, kept < needed || cost + pieces[log[kept].piece].share <= available {
                cost += pieces[log[kept].piece].share
                kept += 1
            }
            isOutOfBudget = kept < log.count
            // The receiver would be overloaded until the next round, so wait for a full budget.
            if isOutOfBudget, available < LoadBalancer.movedShareMax / 2 { (kept, cost) = (0, 0) }
            if cost > available, available < LoadBalancer.movedShareMax || maySplit(place) { (kept, cost) = (0, 0) }
        }
        for undone in log[kept...].reversed() { move(undone.piece, to: undone.from, isUndone: true) }
        budget = available - cost
        return kept > 0
    }
}
