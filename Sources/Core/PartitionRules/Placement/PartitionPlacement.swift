internal import Bytes
internal import MVCC
internal import OldRules

/// Computes which worker should own each partition. This depends only on the group, and is cheap enough to repeat after
/// every change.
struct PartitionPlacement {
    private let group: PartitionGroup
    private let seats: PartitionSeats
    /// For each worker, whether it gets partitions.
    private let isReceiver: [Bool]
    private let shares: PartitionShares
    /// The worker that should own each partition, as an index into the workers. Nil if the partition keeps its owner,
    /// or stays without one.
    private(set) var targets: [Int?]
    /// The partitions that a pin has placed.
    private(set) var pinned: Set<Int> = []
    /// The partitions that have keys.
    private let open: [Int]

    /// - Parameter skipsAway: whether workers that are away count as cordoned.
    init(_ group: PartitionGroup, skipsAway: Bool = false) {
        self.group = group
        seats = group.seats
        let cordoned = group.settings.cordoned + (skipsAway ? group.members.filter(\.isAway).map(\.name) : [])
        let closed = Set(cordoned + group.settings.draining)
        isReceiver = group.members.map { !closed.contains($0.name) }
        shares = PartitionShares(weights: zip(group.members, isReceiver).map { $1 ? $0.weight : 0 })
        targets = Array(repeating: nil, count: group.partitions.count)
        open = group.partitions.indices.filter { !group.partitions[$0].isUnused }
        fix(cordoned)
        switch group.settings.assignor {
        case .sticky: placeSticky()
        case .range: placeRange()
        case .rendezvous: placeRendezvous()
        case .manual: break
        case .load: placeForLoad()
        }
    }

    /// Places the partitions of cordoned workers, which keep them, and pinned partitions.
    private mutating func fix(_ cordoned: [[UInt8]]) {
        let names = Dictionary(group.members.indices.map { (group.members[$0].name, $0) }) { first, _ in first }
        let draining = Set(group.settings.draining)
        var keeps = group.members.map { _ in false }
        for case let member? in cordoned.filter({ !draining.contains($0) }).map({ names[$0] }) { keeps[member] = true }
        for partition in targets.indices where !cordoned.isEmpty {
            if let member = seats[group.partitions[partition].owner], keeps[member] { targets[partition] = member }
        }
        for pin in group.settings.pins {
            guard let member = names[pin.member], isReceiver[member] else { continue }
            for partition in pin.first...pin.last { targets[partition] = member }
            pinned.formUnion(pin.first...pin.last)
        }
        for partition in open.dropFirst(group.settings.partitions)
        where pinned.contains(group.range(of: partition).base) {
            targets[partition] = targets[group.range(of: partition).base]
            pinned.insert(partition)
        }
    }

    private mutating func placeSticky() {
        var rooms = rooms(holding: counts { seats[$0.meant] })
        func keep(_ partition: Int, _ member: Revision) {
            guard targets[partition] == nil, let member = seats[member], rooms[member] > 0 else { return }
            targets[partition] = member
            rooms[member] -= 1
        }
        // Partitions that a worker owns take precedence over those that are only moving to it.
        for (index, partition) in group.partitions.enumerated() where partition.next == .zero {
            keep(index, partition.owner)
        }
        for (index, partition) in group.partitions.enumerated() where partition.next != .zero {
            keep(index, partition.next)
        }
        for (index, partition) in group.partitions.enumerated() where targets[index] == nil {
            keep(index, partition.owner)
            for standby in partition.standbys { keep(index, standby) }
        }
        distribute(rooms)
    }

    /// Loads are not known here. So only partitions that cannot stay are placed, and a worker without any gets its
    /// share by number.
    private mutating func placeForLoad() {
        if group.allows(.replacementByLoad) { replaceDrained() }
        var movable = group.members.map { _ in [Int]() }
        // Those that are moving come last, and are taken first.
        for isMoving in [false, true] {
            for index in open where targets[index] == nil && (group.partitions[index].next != .zero) == isMoving {
                let partition = group.partitions[index]
                func seat(_ number: Revision) -> Int? { seats[number].flatMap { isReceiver[$0] ? $0 : nil } }
                guard let member = seat(partition.meant) ?? partition.standbys.compactMap(seat).first else { continue }
                targets[index] = member
                if partition.reshaping == nil { movable[member].append(index) }
            }
        }
        fillEmptyMembers(from: &movable)
        let unplaced = open.filter { targets[$0] == nil }
        guard let first = unplaced.first, !group.members.isEmpty else { return }
        // The first workers win ties, so start at a different worker for each departure.
        var hash = StableHash()
        hash.add(UInt64(first))
        let (start, zeros) = (Int(hash.value % UInt64(group.members.count)), group.members.map { _ in 0 })
        let rooms = PartitionShares(weights: Array(shares.weights[start...] + shares.weights[..<start]))
            .rooms(for: unplaced.count, besides: zeros, holding: zeros)
        distribute(Array(rooms.suffix(start) + rooms.dropLast(start)))
    }

    /// Each worker without partitions gets all those of one that is drained, and with them a load that was balanced.
    private mutating func replaceDrained() {
        guard !group.settings.draining.isEmpty else { return }
        var own = group.members.map { _ in [Int]() }
        var isEmpty = group.members.indices.map { isReceiver[$0] && !group.members[$0].isAway }
        for index in open {
            let partition = group.partitions[index]
            guard let member = targets[index] ?? seats[partition.meant] else { continue }
            isEmpty[member] = false
            if targets[index] == nil { own[member].append(index) }
            guard case .split(let parts) = partition.reshaping else { continue }
            for case let member? in parts.map({ seats[$0.next] }) { isEmpty[member] = false }
        }
        let drained = own.indices.filter { !isReceiver[$0] && !own[$0].isEmpty }
        for (old, new) in zip(drained, isEmpty.indices.filter { isEmpty[$0] }) {
            for index in own[old] { targets[index] = new }
        }
    }

    private mutating func fillEmptyMembers(from movable: inout [[Int]]) {
        let weights = shares.weights
        var counts = group.members.map { _ in 0 }
        for case let member? in targets { counts[member] += 1 }
        // The parts of a split are about to arrive.
        for case .split(let parts)? in group.partitions.lazy.map(\.reshaping) {
            for case let member? in parts.map({ seats[$0.next] }) { counts[member] += 1 }
        }
        var unplaced = open.filter { targets[$0] == nil }[...]
        let (weight, total) = (weights.reduce(0, +), open.count)
        func share(_ member: Int) -> Int { max(1, total * weights[member] / weight) }
        let empty = counts.indices.filter { isReceiver[$0] && counts[$0] == 0 }
        guard !empty.isEmpty else { return }
        // The worker with the most partitions beyond its share comes last, and gives one away first.
        var givers = counts.indices.filter { isReceiver[$0] }.sorted {
            (counts[$0] - share($0), $0) < (counts[$1] - share($1), $1)
        }
        func spare() -> Int? {
            while let giver = givers.last {
                if counts[giver] > share(giver), let partition = movable[giver].popLast() {
                    counts[giver] -= 1
                    return partition
                }
                givers.removeLast()
            }
            return nil
        }
        for member in empty {
            for _ in 0..<share(member) {
                guard let partition = unplaced.popFirst() ?? spare() else { return }
                targets[partition] = member
            }
        }
    }

    /// Distributes the rest in turn, so that the partitions of a worker that left are divided among all others.
    private mutating func distribute(_ rooms: [Int]) {
        var rooms = rooms
        var receivers = rooms.indices.filter { rooms[$0] > 0 }
        var turn = 0
        for index in open where targets[index] == nil && !receivers.isEmpty {
            let member = receivers[turn]
            targets[index] = member
            rooms[member] -= 1
            if rooms[member] == 0 { receivers.remove(at: turn) } else { turn += 1 }
            if turn == receivers.count { turn = 0 }
        }
    }

    private mutating func placeRange() {
        let rooms = rooms(holding: group.members.map { _ in 0 }, order: group.members.map(\.seniority.number))
        let names = group.members.map(\.name)
        var receivers = rooms.indices.sorted { names[$0].lexicographicallyPrecedes(names[$1]) }
            .flatMap { Array(repeating: $0, count: rooms[$0]) }[...]
        for partition in open where targets[partition] == nil { targets[partition] = receivers.popFirst() }
    }

    private mutating func placeRendezvous() {
        let race = RendezvousHash(group.members, isReceiver)
        for partition in open where targets[partition] == nil {
            targets[partition] = race.winner(of: partition)
        }
    }

    private func rooms(holding held: [Int], order: [Int64]? = nil) -> [Int] {
        var fixed = group.members.map { _ in 0 }
        var free = 0
        for partition in open {
            if let target = targets[partition] { fixed[target] += 1 } else { free += 1 }
        }
        return shares.rooms(for: free, besides: fixed, holding: held, order: order)
    }

    private func counts(_ member: (Partition) -> Int?) -> [Int] {
        var counts = group.members.map { _ in 0 }
        for partition in group.partitions {
            if let member = member(partition) { counts[member] += 1 }
        }
        return counts
    }
}

/// Rendezvous hashing: each partition selects one of the workers, with a frequency proportional to their weights. Which
/// of two workers is preferred does not depend on the others.
///
/// Each worker has an exponentially distributed time with its weight as the rate, and the shortest time wins. Times are
/// integers, so that all replicas agree.
struct RendezvousHash {
    private let runners: [(member: Int, weight: UInt64, hash: StableHash)]

    init(_ members: [PartitionMember], _ isReceiver: [Bool]) {
        runners = members.indices.filter { isReceiver[$0] }.map { index in
            var hash = StableHash()
            hash.add(members[index].name)
            return (index, UInt64(members[index].weight), hash)
        }
    }

    func winner(of partition: Int) -> Int? {
        var best: (member: Int, time: UInt64)?
        for runner in runners {
            var hash = runner.hash
            hash.add(UInt64(partition))
            // For most workers, this lower bound of their time already exceeds the best one.
            if let best, Self.bound(hash.value) >= best.time &* runner.weight { continue }
            let time = Self.logarithm(hash.value) / runner.weight
            if let best, best.time <= time { continue }
            best = (runner.member, time)
        }
        return best?.member
    }

    /// How far the binary logarithm of `value` is below 64, in units of 2⁻⁴⁰.
    static func logarithm(_ value: UInt64) -> UInt64 {
        let zeros = (value | 1).leadingZeroBitCount
        // From 1 to 2, in units of 2⁻⁶³. Squaring it gives the next binary digit of its logarithm.
        var rest = (value | 1) << UInt64(zeros)
        var logarithm: UInt64 = 0
        for _ in 0..<fractionBits {
            rest = rest.multipliedFullWidth(by: rest).high
            logarithm <<= 1
            if rest >> 63 == 1 { logarithm |= 1 } else { rest <<= 1 }
        }
        return (UInt64(zeros + 1) << 40) - (logarithm << (40 - fractionBits))
    }

    /// A lower bound of ``logarithm(_:)`` that is close for the shortest times: for x up to 1, −log₂ x is at least 1 − x.
    static func bound(_ value: UInt64) -> UInt64 { ~value >> 24 }

    private static let fractionBits: UInt64 = 20
}
