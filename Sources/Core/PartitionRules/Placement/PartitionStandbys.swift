internal import MVCC

/// Chooses the standbys of each partition. Standbys own nothing, so they are replaced without being asked,
/// and no partition is without an owner because of them.
struct PartitionStandbys {
    private let members: [PartitionMember]
    private let seats: PartitionSeats
    private let weights: [Int]
    /// For each worker, the number of its zone.
    private let zones: [Int]
    /// The zones that have workers which can be standbys.
    private let zonesOpen: Set<Int>
    /// The number of standbys for each partition.
    private let count: Int
    private var rooms: [Int]
    /// The workers that can be standbys, those with the most room first. It is sorted when the first standby is added.
    private var byRoom: [Int] = []
    /// Whether a standby can be replaced by a better one.
    private let mayShed: Bool

    init(_ group: PartitionGroup, mayShed: Bool) {
        members = group.members
        seats = group.seats
        self.mayShed = mayShed
        let closed = Set(group.settings.cordoned + group.settings.draining)
        let weights = members.map { closed.contains($0.name) ? 0 : $0.weight }
        let names = Set(members.map(\.zone)).sorted { $0.lexicographicallyPrecedes($1) }
        let numbers = Dictionary(uniqueKeysWithValues: zip(names, 0...))
        let zones = members.map { numbers[$0.zone] ?? 0 }
        zonesOpen = Set(zones.indices.filter { weights[$0] > 0 }.map { zones[$0] })
        count = min(group.settings.standbys, max(weights.count { $0 > 0 } - 1, 0))
        var held = members.map { _ in 0 }
        for standby in group.partitions.lazy.flatMap(\.standbys) {
            if let member = seats[standby] { held[member] += 1 }
        }
        rooms = PartitionShares(weights: weights)
            .rooms(for: group.partitions.count { !$0.isUnused } * count, besides: members.map { _ in 0 }, holding: held)
        (self.weights, self.zones) = (weights, zones)
    }

    /// The partition's standbys that can stay.
    mutating func kept(of partition: Partition) -> [Revision] {
        var taken = [seats[partition.owner]].compactMap(\.self)
        var kept: [Revision] = []
        for standby in partition.standbys where kept.count < count {
            guard let member = seats[standby], weights[member] > 0, !taken.contains(member),
                !mayShed || rooms[member] > 0 && (isAlone(member, taken) || !isZoneLeft(taken))
            else { continue }
            kept.append(standby)
            taken.append(member)
            rooms[member] -= 1
        }
        return kept
    }

    /// Adds standbys until the partition has enough: workers in zones of their own first, and among them those with the
    /// most free capacity.
    mutating func filled(_ standbys: [Revision], of partition: Partition) -> [Revision] {
        var standbys = standbys
        var taken = ([partition.owner] + standbys).compactMap { seats[$0] }
        while standbys.count < count {
            if byRoom.isEmpty { byRoom = members.indices.filter { weights[$0] > 0 }.sorted(by: hasMoreRoom) }
            let needsZone = isZoneLeft(taken)
            guard let place = byRoom.firstIndex(where: { needsZone ? isAlone($0, taken) : !taken.contains($0) }) else {
                break
            }
            let member = byRoom.remove(at: place)
            standbys.append(members[member].number)
            taken.append(member)
            rooms[member] -= 1
            var (low, high) = (place, byRoom.count)
            while low < high {
                let middle = (low + high) / 2
                if hasMoreRoom(byRoom[middle], than: member) { low = middle + 1 } else { high = middle }
            }
            byRoom.insert(member, at: low)
        }
        return standbys
    }

    /// The first worker wins a tie.
    private func hasMoreRoom(_ a: Int, than b: Int) -> Bool { rooms[a] != rooms[b] ? rooms[a] > rooms[b] : a < b }

    private func isAlone(_ member: Int, _ taken: [Int]) -> Bool { !taken.contains { zones[$0] == zones[member] } }

    private func isZoneLeft(_ taken: [Int]) -> Bool {
        zonesOpen.contains { zone in !taken.contains { zones[$0] == zone } }
    }
}

extension PartitionGroup {
    mutating func standBy(isApproved: Bool) {
        guard settings.standbys > 0 || partitions.contains(where: { !$0.standbys.isEmpty }) else { return }
        var standbys = PartitionStandbys(self, mayShed: isApproved || settings.approval == .none)
        for index in partitions.indices { partitions[index].standbys = standbys.kept(of: partitions[index]) }
        for index in partitions.indices where !partitions[index].isUnused {
            partitions[index].standbys = standbys.filled(partitions[index].standbys, of: partitions[index])
        }
    }
}
