import Bytes
import MVCC
import TestKit
import Testing

@testable import Coordination
@testable import PartitionRules

@Suite struct PartitionTests {
    @Test("a partition goes to another member once the first has given it up, and in a higher epoch")
    func handOver() throws {
        var log = try PartitionLog(6)
        expectTrue(log.partitions.allSatisfy { $0.owner == .zero })
        let first = try log.join(1)
        expectTrue(log.partitions.allSatisfy { $0.owner == first && $0.epoch == first && $0.next == .zero })
        let second = try log.join(2)
        expectEqual(log.counts, [6, 0])
        let index = try #require(log.recalled.first)
        let requested = log.partitions[index]
        expectTrue(requested.next == second && log.recalled.count == 3)
        expectTrue(try log.mayWrite(index, requested.epoch))

        // Ignores a release with an old epoch, and a release of another member's partition.
        try log.ask(.release(member: first, [PartitionGrant(index, epoch: requested.epoch.next)]))
        try log.ask(.release(member: second, [PartitionGrant(index, epoch: requested.epoch)]))
        expectEqual(log.partitions[index], requested)
        let release = PartitionCommand.Action.release(member: first, [PartitionGrant(index, epoch: requested.epoch)])
        try log.ask(release)
        let granted = log.partitions[index]
        expectTrue(granted.owner == second && granted.epoch > requested.epoch && !granted.isRecalled)
        expectTrue(try !log.mayWrite(index, requested.epoch))
        expectTrue(try log.mayWrite(index, granted.epoch))
        try log.ask(release)
        expectEqual(log.partitions[index], granted)
        try expectEqual(log.settle(), 2)
        expectEqual(log.counts, [3, 3])
    }

    @Test("when a lease ends, its member's partitions are reassigned in the same entry")
    func ends() throws {
        var log = try PartitionLog(10)
        let members = try (1...3).map { try log.join($0) }
        _ = try log.settle()
        expectEqual(log.counts.sorted(), [3, 3, 4])
        let before = log.partitions
        try log.log.add(.revokeLease(LeaseID(1)))
        expectEqual(log.counts, [5, 5])
        for (old, new) in zip(before, log.partitions) {
            #expect(old.owner == members[0] ? new.epoch == log.log.state.revision : new == old)
        }
        // All at the same time, because the timeout expired.
        log.log.seconds = 20
        try expectEqual(log.log.expire().count, 2)
        expectTrue(log.partitions.allSatisfy { $0.owner == .zero && $0.next == .zero })
        let last = try log.join(4)
        expectTrue(log.partitions.allSatisfy { $0.owner == last })
    }

    @Test("a member that starts again with its lease keeps everything, and with another lease it waits")
    func restarts() throws {
        var log = try PartitionLog(4)
        let member = try log.join(1, name: "a")
        let partitions = log.partitions
        try expectEqual(log.join(1, weight: 3, name: "a"), member)
        expectTrue(log.partitions == partitions && log.group.members[0].weight == 3)
        #expect(throws: RegistryError.self) { try log.join(2, name: "a") }
        try log.log.add(.revokeLease(LeaseID(1)))
        let again = try log.join(2, name: "a")
        #expect(again > member)
        #expect(try log.ask(.leave(member: member)) != .success(.zero))
        try expectEqual(log.ask(.leave(member: again)), .success(.zero))
        expectTrue(log.partitions.allSatisfy { $0.owner == .zero } && log.group.members.isEmpty)
        #expect(try log.ask(.join(PartitionMember(name: [65]), LeaseID(99))) != .success(.zero))
    }

    @Test("as many partitions move at a time as the settings allow, and none while the group is paused")
    func throttle() throws {
        var log = try PartitionLog(20) { $0.movesMax = 2 }
        _ = try log.join(1)
        _ = try log.join(2)
        expectEqual(log.recalled.count, 2)
        try log.adjust { $0.isPaused = true }
        let recalled = try #require(log.recalled.first)
        let partition = log.partitions[recalled]
        try log.ask(.release(member: partition.owner, [PartitionGrant(recalled, epoch: partition.epoch)]))
        expectEqual(log.recalled.count, 1)
        try log.adjust { $0.isPaused = false }
        expectEqual(log.recalled.count, 2)
        try expectEqual(log.settle(), 9)
        expectEqual(log.counts, [10, 10])
    }

    @Test("a drained member gives away what it has, a cordoned one keeps it and gets nothing")
    func operators() throws {
        var log = try PartitionLog(12)
        for lease in 1...3 as ClosedRange<Int64> { _ = try log.join(lease) }
        _ = try log.settle()
        try log.adjust {
            $0.draining = [Array("m1".utf8)]
            $0.cordoned = [Array("m2".utf8)]
        }
        try expectEqual(log.settle(), 4)
        expectEqual(log.counts, [0, 4, 8])
        try log.adjust {
            $0.draining = []
            $0.cordoned = []
        }
        _ = try log.settle()
        expectEqual(log.counts, [4, 4, 4])
    }

    @Test(
        "a member that joined cordoned takes the place of one that is drained, and nothing else moves",
        arguments: 9...15)
    func replacement(_ partitions: Int) throws {
        var log = try PartitionLog(partitions)
        let members = try (1...4).map { try log.join($0) }
        _ = try log.settle()
        try log.adjust { $0.cordoned = [Array("m5".utf8)] }
        _ = try log.join(5)
        expectTrue(try log.settle() == 0 && log.counts[4] == 0)
        let before = log.partitions
        try log.adjust {
            $0.cordoned = []
            $0.draining = [Array("m2".utf8)]
        }
        _ = try log.settle()
        expectTrue(log.counts[1] == 0 && log.counts[4] >= partitions / 4)
        for (old, new) in zip(before, log.partitions) where old.owner != members[1] { expectEqual(new, old) }
    }

    @Test(
        "a cordoned member does not get partitions that were moving to it", arguments: [2, 3] as [Int64])
    func cordonedOnTheWay(_ members: Int64) throws {
        var log = try PartitionLog(12)
        for lease in 1...members { _ = try log.join(lease) }
        expectTrue(!log.recalled.isEmpty)
        try log.adjust { $0.cordoned = [Array("m2".utf8)] }
        _ = try log.settle()
        expectTrue(log.counts[1] == 0 && log.counts.reduce(0, +) == 12)
    }

    @Test("partitions are not revoked if their next owner has left")
    func nextIsGone() throws {
        var log = try PartitionLog(6) { $0.movesMax = 1 }
        _ = try log.join(1)
        _ = try log.join(2)
        expectEqual(log.recalled.count, 1)
        try log.adjust { $0.isPaused = true }
        try log.log.add(.revokeLease(LeaseID(2)))
        expectTrue(log.recalled == [] && log.counts == [6])
        try log.adjust { $0.isPaused = false }
        _ = try log.join(3)
        try expectEqual(log.settle(), 3)
    }

    @Test("a lease has a limited number of members, and all of them can join again")
    func leaseLimit() throws {
        var log = try PartitionLog(1)
        let members = try (0..<PartitionLimits.membersPerLeaseMax).map { try log.join(1, name: "a\($0)") }
        #expect(throws: RegistryError.self) { try log.join(1, name: "b") }
        try expectEqual(log.join(1, name: "a0"), members[0])
        _ = try log.join(2, name: "b")
    }

    @Test("pins hold while their member is there")
    func pins() throws {
        var log = try PartitionLog(8) { $0.pins = [.init(first: 0, last: 5, member: Array("m2".utf8))] }
        _ = try log.join(1)
        let second = try log.join(2)
        _ = try log.settle()
        expectTrue(log.partitions[...5].allSatisfy { $0.owner == second } && log.counts == [2, 6])
        try log.log.add(.revokeLease(LeaseID(2)))
        expectEqual(log.counts, [8])
    }

    @Test("a group's partitions are not divided otherwise, and a group with members is not removed")
    func groups() throws {
        var log = try PartitionLog(4)
        let revision = log.log.state.revision
        #expect(try log.ask(.configure(PartitionSettings(partitions: 5))) != .success(.zero))
        let member = try log.join(1)
        #expect(try log.ask(.remove) != .success(.zero))
        try log.ask(.leave(member: member))
        try expectEqual(log.ask(.remove), .success(.zero))
        expectNil(PartitionGroup(PartitionLog.name, in: log.log.state.view))
        expectEqual(PartitionGroup(PartitionLog.name, in: log.log.state.view, at: revision)?.partitions.count, 4)
        #expect(try log.ask(.remove) != .success(.zero))
    }

    @Test("what was granted before a backup does not hold after it, and epochs continue above it")
    func restoring() throws {
        var log = try PartitionLog(4)
        _ = try log.join(1)
        let before = log.partitions[0]
        log.log.state = try log.log.state.restored(from: SHA256.of([1]), raisedBy: 0)
        expectTrue(try !log.mayWrite(0, before.epoch))
        _ = try log.join(1)
        expectTrue(log.partitions.allSatisfy { $0.owner == .zero })
        _ = try log.log.add(.registry(.deadline(.finishRecovery), nil))
        expectTrue(
            log.partitions.allSatisfy { $0.epoch.number > before.epoch.number + RevisionJumps.restoreRaiseMin })
        expectTrue(try log.mayWrite(0, log.partitions[0].epoch))
    }
}
