import MVCC
import Testing

@testable import Coordination

@Suite struct PartitionApprovalTests {
    private func decide(_ verdict: PartitionDecision.Verdict, _ plan: UInt64) -> PartitionCommand.Action {
        .decide(PartitionDecision(verdict, plan: plan, note: Array("because".utf8)))
    }

    @Test("failover is immediate, and moves between live members wait for approval of the exact plan")
    func rebalancing() throws {
        var log = try PartitionLog(12) { $0.approval = .rebalancing }
        let first = try log.join(1)
        #expect(log.counts == [12])
        _ = try log.join(2)
        #expect(try log.settle() == 0)
        let old = log.group.plan
        #expect(old.moves.count == 6 && old.moves.allSatisfy { $0.from == first && $0.reason == .balance })
        _ = try log.join(3)
        guard case .failure(let rejection) = try log.ask(decide(.approve, old.id)) else {
            throw PartitionLog.Log.NotUnderstood()
        }
        #expect(rejection.code == .stalePlan)
        #expect(try log.settle() == 0)
        try log.ask(decide(.approve, log.group.plan.id))
        #expect(try log.settle() == 8)
        #expect(log.counts == [4, 4, 4] && log.group.plan.id == 0)
        #expect(log.group.decision?.note == Array("because".utf8))
        try log.log.add(.revokeLease(LeaseID(1)))
        #expect(log.counts == [6, 6])
    }

    @Test("a started plan can be aborted, and a completed one reverted")
    func rollingBack() throws {
        var log = try PartitionLog(8) {
            $0.approval = .rebalancing
            $0.movesMax = 1
        }
        _ = try log.join(1)
        _ = try log.join(2)
        let plan = log.group.plan
        try log.ask(decide(.approve, plan.id))
        let recalled = try #require(log.recalled.first)
        let partition = log.partitions[recalled]
        try log.ask(.release(member: partition.owner, [PartitionGrant(recalled, epoch: partition.epoch)]))
        #expect(log.counts == [7, 1])
        #expect(try log.ask(decide(.rollBack, plan.id &+ 1)) != .success(.zero))
        try log.ask(decide(.rollBack, plan.id))
        #expect(try log.settle() == 1)
        #expect(log.counts == [8, 0])

        try log.ask(decide(.approve, log.group.plan.id))
        #expect(!log.recalled.isEmpty)
        try log.ask(decide(.reject, log.group.plan.id))
        #expect(log.partitions.allSatisfy { $0.next == .zero && !$0.isRecalled })
    }

    @Test("if all moves need approval, no partition is assigned without it")
    func everything() throws {
        var log = try PartitionLog(4) { $0.approval = .everything }
        _ = try log.join(1)
        #expect(log.counts == [0])
        let plan = log.group.plan
        #expect(plan.moves.map(\.reason) == Array(repeating: .unowned, count: 4))
        try log.ask(decide(.approve, plan.id))
        #expect(log.counts == [4])
        try log.adjust { $0.approval = .none }
        #expect(try log.ask(decide(.reject, 0)) != .success(.zero))
    }
}
