import MVCC
import MVCCTestKit
import TestKit
import Testing

@testable import Coordination
@testable import PartitionRules

/// Random changes of a group's members, checked against invariants that hold for every group.
@Suite struct PartitionPropertyTests {
    /// Tracks the changes of a group and checks whether they are allowed.
    struct Observer {
        /// The owner of each partition in each epoch.
        var owners: [[Revision: Revision]]
        var last: PartitionGroup

        init(_ group: PartitionGroup) {
            last = group
            owners = group.partitions.map { _ in [:] }
        }

        /// - Parameter released: the partitions that their owners released in this entry.
        mutating func look(at group: PartitionGroup, released: Set<Int> = []) {
            let living = Set(group.members.map(\.number))
            let draining = Set(group.settings.draining + group.settings.cordoned)
            for (index, (old, new)) in zip(last.partitions, group.partitions).enumerated() {
                guard new.owner != old.owner || new.epoch != old.epoch else { continue }
                expectTrue(
                    old.owner == .zero || released.contains(index) || !living.contains(old.owner),
                    "an owner has given a partition up, or is gone, before another has it")
                guard new.owner != .zero else { continue }
                #expect(new.epoch > old.epoch, "epochs grow")
                expectNil(owners[index].updateValue(new.owner, forKey: new.epoch), "one owner in an epoch")
                #expect(living.contains(new.owner))
                #expect(!draining.contains(Array(group.name(of: new.owner).utf8)), "who is closed gets nothing")
            }
            expectTrue(
                group.partitions.allSatisfy { !$0.isRecalled || $0.next != .zero }, "nothing is asked for in vain")
            if group.settings.approval != .everything, group.members.contains(where: { !draining.contains($0.name) }) {
                expectTrue(group.partitions.allSatisfy { $0.owner != .zero }, "nothing is left alone")
            }
            last = group
        }
    }

    private func copy(_ state: CoordinationState) throws -> CoordinationState {
        var (encoder, decoder) = (StateSnapshotEncoder(state), StateSnapshotDecoder())
        while let bytes = encoder.next(bytesMax: 1_000) { _ = decoder.add(bytes) }
        return try #require(decoder.state)
    }

    @Test(
        "members join, leave, fail and respond at random, and every rule holds after every entry",
        arguments: seeds(0..<12))
    func randomMembers(_ seed: UInt64) throws {
        var random = Seeded(seed)
        let weights = random.oneIn(2) ? [1] : [1, 2, 5]
        let count = 1 + random.below(80)
        var log = try PartitionLog(count) {
            $0.movesMax = random.pick([0, 0, 1, 7])
            $0.standbys = random.below(3)
            $0.assignor = random.pick([.sticky, .sticky, .range, .rendezvous])
        }
        var twin = log
        var evidence = Observer(log.group)
        var lease: Int64 = 0
        for _ in 0..<150 {
            let group = log.group
            let member = group.members.isEmpty ? nil : random.pick(group.members)
            let action: (inout PartitionLog) throws -> Void
            var released: Set<Int> = []
            switch random.below(10) {
            case 0, 1:
                guard group.members.count < 12 else { continue }
                lease += 1
                let (next, weight, zone) = (lease, random.pick(weights), random.pick(["a", "b"]))
                action = { _ = try $0.join(next, weight: weight, zone: zone) }
            case 2:
                guard let member else { continue }
                action = { log in
                    let key = log.group.keys.member(member.number)
                    _ = try log.log.add(.revokeLease(try #require(log.log.state.view.get(key)).lease))
                }
            case 3:
                guard let member, random.oneIn(2) else { continue }
                released = Set(group.partitions.indices.filter { group.partitions[$0].owner == member.number })
                action = { _ = try $0.ask(.leave(member: member.number)) }
            case 4:
                let names = group.members.filter { _ in random.oneIn(4) }.map(\.name)
                let cordoned = group.members.filter { _ in random.oneIn(6) }.map(\.name)
                action = { try $0.adjust { ($0.draining, $0.cordoned) = (names, cordoned) } }
            default:
                guard let member else { continue }
                let mine = group.partitions.indices.filter { group.partitions[$0].owner == member.number }
                released = Set(mine.filter { group.partitions[$0].isRecalled || random.oneIn(30) })
                // Some have a wrong epoch.
                let grants = mine.filter { released.contains($0) || random.oneIn(5) }.map {
                    let epoch = group.partitions[$0].epoch
                    return PartitionGrant($0, epoch: released.contains($0) ? epoch : Revision(epoch.number - 1))
                }
                action = { _ = try $0.ask(.release(member: member.number, grants)) }
            }
            try action(&log)
            evidence.look(at: log.group, released: released)
            if random.oneIn(20) { twin.log.state = try copy(twin.log.state) }
            try action(&twin)
            expectEqual(twin.log.state.hash, log.log.state.hash)
        }
        try log.adjust { ($0.draining, $0.cordoned) = ([], []) }
        _ = try log.settle()
        if log.group.settings.assignor != .rendezvous { expectBalance(of: log.group) }
        expectTrue(log.group.plan.moves.isEmpty)
    }

    private func expectBalance(of group: PartitionGroup) {
        let total = group.members.reduce(0) { $0 + $1.weight }
        for member in group.members {
            let share = Double(group.partitions.count * member.weight) / Double(total)
            let has = group.partitions.count { $0.owner == member.number }
            #expect(abs(Double(has) - share) <= 1)
        }
    }

    @Test(
        "a member that joins gets its share from the others, and nothing moves between those",
        arguments: [1, 2, 3, 7, 12, 24] as [Int64])
    func movement(_ members: Int64) throws {
        var log = try PartitionLog(100)
        for lease in 1...members { _ = try log.join(lease) }
        _ = try log.settle()
        let before = log.partitions
        let joined = try log.join(members + 1)
        let moved = try log.settle()
        #expect(moved <= (100 + Int(members)) / Int(members + 1))
        expectTrue(zip(before, log.partitions).allSatisfy { $0 == $1 || $1.owner == joined })
        expectBalance(of: log.group)
        // The state before the member leaves. No other member may lose a partition.
        let full = log.partitions
        try log.ask(.leave(member: joined))
        expectTrue(zip(full, log.partitions).allSatisfy { $0 == $1 || $0.owner == joined })
        expectBalance(of: log.group)
    }

    @Test("rendezvous hashing assigns in proportion to weight, and moves only the partitions that a member wins")
    func rendezvous() throws {
        var log = try PartitionLog(1_200) { $0.assignor = .rendezvous }
        for lease in 1...3 as ClosedRange<Int64> { _ = try log.join(lease, weight: Int(lease)) }
        try log.releaseAll()
        for (count, weight) in zip(log.counts, 1...) { #expect(abs(count - 200 * weight) < 60) }
        let before = log.partitions
        let joined = try log.join(4, weight: 2)
        expectTrue(zip(before, log.partitions).allSatisfy { $0 == $1 || $1.next == joined })
    }

    @Test("standbys are others than the owner, in other zones where there are some, and take over when it is gone")
    func standbys() throws {
        var log = try PartitionLog(30) { $0.standbys = 1 }
        for lease in 1...4 as ClosedRange<Int64> { _ = try log.join(lease, zone: lease < 3 ? "a" : "b") }
        _ = try log.settle()
        let group = log.group
        for partition in group.partitions {
            let zones = [partition.owner, partition.standbys[0]].map { number in
                group.members.first { $0.number == number }?.zone
            }
            expectTrue(partition.standbys.count == 1 && zones[0] != zones[1])
        }
        try log.log.add(.revokeLease(LeaseID(1)))
        let taken = zip(group.partitions, log.partitions).filter { $0.0.owner == group.members[0].number }
        // As far as the standbys have capacity.
        #expect(taken.count { $0.0.standbys.contains($0.1.owner) } >= 3)
    }
}
