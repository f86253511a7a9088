import MVCC
import TestKit
import Testing

@testable import Coordination
@testable import PartitionRules

@Suite struct LargeGroupTests {
    private func log(_ partitions: Int, members: Int, _ adjust: (inout PartitionSettings) -> Void = { _ in }) throws
        -> PartitionLog
    {
        var log = try PartitionLog(partitions, adjust)
        try log.log.add(.raiseFeatureLevel(Feature.sweeps.level))
        for lease in stride(from: 1, through: members, by: 1) { _ = try log.join(Int64(lease)) }
        try log.log.finishSweeps()
        return log
    }

    private func succeed(_ name: String, lease: Int64, _ log: inout PartitionLog) throws -> Revision {
        _ = try log.log.grant(lease)
        return try log.ask(.succeed(PartitionMember(name: Array(name.utf8)), LeaseID(lease))).get()
    }

    @Test("one entry places a large group for all members that have joined or left")
    func joinsAndLeaves() throws {
        var log = try log(320, members: 0)
        let members = try (1...10).map { try log.join($0) }
        expectEqual(log.counts, Array(repeating: 0, count: 10))
        try expectEqual(log.log.finishSweeps().count, 1)
        expectEqual(log.counts, Array(repeating: 32, count: 10))

        let before = log.partitions
        for lease in 1...4 as ClosedRange<Int64> { try log.log.add(.revokeLease(LeaseID(lease))) }
        _ = try log.ask(.leave(member: members[4])).get()
        let lost = try #require(before.firstIndex { $0.owner == members[0] })
        expectTrue(try !log.mayWrite(lost, before[lost].epoch))
        try log.log.restart()
        try expectEqual(log.log.finishSweeps().count, 1)
        expectEqual(log.counts, Array(repeating: 64, count: 5))
    }

    @Test("a join costs the same with ten times the partitions, if the member knows ranges")
    func cost() throws {
        let steps = try [320, 3_200].map { partitions in
            var (log, member) = (try log(partitions, members: 1), PartitionMember(name: [2]))
            member.knowsRanges = true
            _ = try log.log.grant(2)
            let meter = StepMeter()
            log.log.state.meter = meter
            _ = try log.ask(.join(member, LeaseID(2))).get()
            return meter.take()
        }
        expectTrue(steps[0] > 0 && steps[0] == steps[1])
    }

    @Test("a released partition goes to its next owner in the sweep, and one that should stay returns at once")
    func releases() throws {
        var log = try log(320, members: 1)
        let (first, second) = (log.group.members[0].number, try log.join(2))
        try log.log.finishSweeps()
        let (before, recalled) = (log.partitions, log.recalled)
        let kept = try #require(before.firstIndex { !$0.isRecalled })
        try log.ask(.release(member: first, (recalled + [kept]).map { PartitionGrant($0, epoch: before[$0].epoch) }))
        expectEqual(log.counts, [160, 0])
        #expect(log.partitions[kept].epoch > before[kept].epoch)
        try log.log.finishSweeps()
        expectEqual(log.partitions.indices.filter { log.partitions[$0].owner == second }, recalled)
    }

    @Test(
        "the last of several successors gets the partitions, also if an operator's command places the group",
        arguments: [false, true])
    func successors(isConfigured: Bool) throws {
        var log = try log(320, members: 4)
        let (old, before) = (log.group.members[0].number, log.partitions)
        _ = try succeed("m1", lease: 11, &log)
        try log.log.add(.revokeLease(LeaseID(1)))
        let last = try succeed("m1", lease: 12, &log)
        try log.log.add(.revokeLease(LeaseID(11)))
        if isConfigured { try log.adjust { $0.note = [0x61] } }
        try expectEqual(log.log.finishSweeps().count, (isConfigured ? 0 : 1))
        expectEqual(log.partitions.map(\.owner), before.map { $0.owner == old ? last : $0.owner })
        expectTrue(zip(before, log.partitions).allSatisfy { ($0.epoch < $1.epoch) == ($0.owner == old) })
    }

    @Test("a large group rejects a name that is taken, and a member with another use")
    func rejections() throws {
        var log = try log(320, members: 3)
        _ = try log.log.grant(9)
        var consumer = PartitionMember(name: Array("consumer-9".utf8))
        consumer.metadata = Array("consumer group of topic t".utf8)
        for (member, code) in [
            (PartitionMember(name: Array("m3".utf8)), RegistryError.Code.taken), (consumer, .exists),
        ] {
            let result = try log.ask(.join(member, LeaseID(9)))
            expectEqual(#expect(throws: RegistryError.self) { try result.get() }?.code, code)
        }
    }

    @Test("the bound by which rendezvous hashing skips members is never above their time")
    func rendezvousBound() {
        let values = (0..<64).flatMap { (shift: UInt64) -> [UInt64] in [.max >> shift, ~(.max >> shift), ~(1 << shift)]
        }
        expectTrue(values.allSatisfy { RendezvousHash.bound($0) <= RendezvousHash.logarithm($0) })
    }

    @Test("an expiry places a limited number of small groups, and sweeps place the others")
    func manyGroups() throws {
        var log = try log(1, members: 0)
        let names = (0..<RegistryBounds.groupsAtOnce + 2).map { Array("g\($0)".utf8) }
        for (place, name) in names.enumerated() {
            let (short, long) = (Int64(2 * place + 1), Int64(2 * place + 2))
            _ = try (log.log.grant(short), log.log.grant(long, seconds: 100))
            let actions: [PartitionCommand.Action] = [
                .configure(PartitionSettings(partitions: 1)), .join(PartitionMember(name: [1]), LeaseID(short)),
                .join(PartitionMember(name: [2]), LeaseID(long)),
            ]
            for action in actions {
                try log.log.add(.registry(.partitions(try #require(PartitionCommand(name, action))), nil))
            }
        }
        log.log.seconds = 20
        try expectEqual(log.log.expire().count, names.count)
        try expectEqual(log.log.finishSweeps().count, 2)
        for name in names {
            let group = try #require(PartitionGroup(name, in: log.log.state.view))
            expectEqual(group.partitions.map(\.owner), group.members.map(\.number))
        }
    }
}
