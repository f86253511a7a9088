import MVCC
import Testing

@testable import Coordination

@Suite struct PartitionSuccessorTests {
    private func group(_ assignor: PartitionSettings.Assignor = .sticky) throws -> PartitionLog {
        var log = try PartitionLog(14) { ($0.assignor, $0.standbys) = (assignor, 1) }
        for lease in Int64(1)...3 { _ = try log.join(lease) }
        try log.releaseAll()
        return log
    }

    private func succeed(_ name: String, lease: Int64, isAway: Bool = false, _ log: inout PartitionLog) throws
        -> Revision
    {
        _ = try log.log.grant(lease)
        var member = PartitionMember(name: Array(name.utf8))
        member.isAway = isAway
        return try log.ask(.succeed(member, LeaseID(lease))).get()
    }

    private func owners(_ log: PartitionLog) -> [String] {
        let group = log.group
        return group.partitions.map { group.name(of: $0.owner) + group.name(of: $0.next) }
    }

    @Test(arguments: [PartitionSettings.Assignor.sticky, .range, .rendezvous, .load])
    func `restarts move nothing, and raise the epochs of their own partitions`(assignor: PartitionSettings.Assignor)
        throws
    {
        var log = try group(assignor)
        let before = owners(log)
        for lease in Int64(1)...3 {
            let (old, name) = (log.partitions, "m\(lease)")
            _ = try succeed(name, lease: 10 + lease, isAway: lease == 2, &log)
            #expect(log.partitions == old)
            try log.log.add(.revokeLease(LeaseID(lease)))
            if lease == 2 { _ = try log.join(22, name: name) }
            #expect(owners(log) == before)
            #expect(zip(old, log.partitions).map { $0.epoch < $1.epoch } == before.map { $0 == name })
        }
        for lease: Int64 in [11, 22, 13] { try log.log.add(.revokeLease(LeaseID(lease))) }
        #expect(log.group.members.isEmpty && log.group.successors.isEmpty)
    }

    @Test func `a process that waits comes before a member that is away, and may give up`() throws {
        var log = try group()
        let first = log.group.members[0].number
        _ = try succeed("m1", lease: 11, isAway: true, &log)
        let (gone, waiting) = (try succeed("m1", lease: 12, &log), try succeed("m1", lease: 13, &log))
        for member in [gone, first] { _ = try log.ask(.leave(member: member)).get() }
        #expect(log.group.members.last?.number == waiting)
    }

    @Test func `the partitions of a member that stays away go to the others`() throws {
        var log = try group()
        _ = try succeed("m1", lease: 11, isAway: true, &log)
        for lease: Int64 in [1, 11] { try log.log.add(.revokeLease(LeaseID(lease))) }
        #expect(log.counts == [7, 7])
        #expect(throws: RegistryError.self) { try succeed("m1", lease: 12, isAway: true, &log) }
    }
}
