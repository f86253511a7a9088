import Coordination
import MVCC
import Raft
import TestKit
import Testing

@testable import Replica

@Suite("The floor, and the end of an upgrade") struct UpgradeTests {
    private static let (floor, newest) = (CommandSet.floor, CommandSet.next.level)
    private static let previous = CommandSet.earlier(level: floor, clusterLevel: floor)
    /// The previous release, to which the upgrade was not finished.
    private static let unfinished = CommandSet.earlier(level: floor, clusterLevel: floor - 1)
    private static let belowFloor = CommandSet.earlier(level: floor - 1, clusterLevel: floor - 1)

    private let finish = Request.Operation.write(command: Command.raiseFeatureLevel(newest).encode())
    private let put = Request.Operation.write(command: Command.put(PutOperation(key: [1], value: [])).encode())

    private func cluster(_ commandSet: CommandSet, seed: UInt64 = 1, finishesUpgrades: Bool = false) throws -> (
        SimulatedCluster, MemberID, [MemberID]
    ) {
        var options = SimulatedCluster.smallOptions
        (options.commandSet, options.finishesUpgrades) = (commandSet, finishesUpgrades)
        var (cluster, leader, followers) = try SimulatedCluster.led(seed: seed, options: options)
        cluster.run(milliseconds: 1_000)
        return (cluster, leader, followers)
    }

    private func levels(_ cluster: SimulatedCluster) -> Set<UInt32> {
        Set(cluster.ids.compactMap { cluster[$0]?.state.featureLevel })
    }

    private func upgrade(_ ids: [MemberID], _ cluster: inout SimulatedCluster) {
        for id in ids {
            cluster.stop(id)
            cluster.machine(id).commandSet = .next
            cluster.start(id)
            expectTrue(cluster.run(milliseconds: 3_000) { $0.leader != nil })
            cluster.run(milliseconds: 2_000)
        }
    }

    /// Nil if the request succeeds.
    private func rejection(of operation: Request.Operation, at id: MemberID, _ cluster: inout SimulatedCluster)
        -> RequestFailureReason?
    {
        let requested = cluster.operate(operation, at: id, deadline: 3_000, needsFloor: true)
        let reply = cluster.settle(requested)
        #expect(reply != nil)
        return if case .rejected(let reason) = reply { reason } else { nil }
    }

    @Test("one follower raises the level to the floor, and its requests wait for that", arguments: [true, false])
    func risesToFloor(writes: Bool) throws {
        var (cluster, leader, followers) = try cluster(Self.unfinished)
        expectEqual(levels(cluster), [Self.floor - 1])
        cluster.stop(followers[0])
        cluster.machine(followers[0]).commandSet = .current
        cluster.start(followers[0])
        expectTrue(cluster.run(milliseconds: 1_000) { $0.isUp(followers[0]) })
        expectNil(rejection(of: writes ? put : .read, at: followers[0], &cluster))
        expectTrue(cluster[followers[0]]?.state.featureLevel == Self.floor && cluster.leader == leader)
    }

    @Test("a dead member of an older release holds the level back until it is removed")
    func heldBack() throws {
        var (cluster, leader, followers) = try cluster(Self.belowFloor)
        upgrade([followers[0], leader], &cluster)
        cluster.stop(followers[1])
        cluster.run(milliseconds: 3_000)
        for operation in [put, .read, finish] {
            let reason = rejection(of: operation, at: leader, &cluster)
            expectEqual(reason, .featureLevel(needed: Self.floor, heldBackBy: [followers[1]]))
        }
        let removal = MembershipChange([.remove(followers[1])])
        expectNil(rejection(of: .changeMembership(removal), at: leader, &cluster))
        expectNil(rejection(of: put, at: leader, &cluster))
        expectEqual(cluster[leader]?.state.featureLevel, Self.floor)
    }

    @Test("a new cluster serves although a member was never recorded")
    func neverRecorded() throws {
        var cluster = SimulatedCluster(members: 3, seed: 1, options: SimulatedCluster.smallOptions)
        let ids = cluster.ids
        expectTrue(cluster.run(milliseconds: 3_000) { all in ids.allSatisfy { all[$0]?.isAdmitted == true } })
        cluster.stop(ids[2])
        expectTrue(cluster.run(milliseconds: 3_000) { $0.leader != nil })
        expectNil(rejection(of: put, at: ids[0], &cluster))
        expectNil(cluster[ids[0]]?.state.members[ids[2].rawValue])
        expectEqual(cluster[ids[0]]?.state.featureLevel, Command.featureLevel)
    }

    @Test("an upgraded cluster keeps the older level until the upgrade is finished, at any member", arguments: 0...2)
    func finishedOnRequest(_ place: Int) throws {
        var (cluster, _, _) = try cluster(Self.previous, seed: UInt64(place) + 1)
        upgrade(cluster.ids, &cluster)
        expectEqual(levels(cluster), [Self.floor])
        for _ in 0..<2 { expectNil(rejection(of: finish, at: cluster.ids[place], &cluster)) }
        cluster.becomesLevel()
        expectEqual(levels(cluster), [Self.newest])
    }

    @Test("with the option, the level rises as soon as the last member is upgraded")
    func finishedByItself() throws {
        var (cluster, _, _) = try cluster(Self.previous, finishesUpgrades: true)
        upgrade(cluster.ids.dropLast(), &cluster)
        expectEqual(levels(cluster), [Self.floor])
        upgrade(cluster.ids.suffix(1), &cluster)
        expectEqual(levels(cluster), [Self.newest])
    }

    @Test("while a member runs the previous release, the end of the upgrade is rejected with that member's name")
    func mixed() throws {
        var (cluster, leader, followers) = try cluster(Self.previous)
        upgrade([followers[0], leader], &cluster)
        for id in [followers[0], leader] {
            let reason = rejection(of: finish, at: id, &cluster)
            expectEqual(reason, .featureLevel(needed: Self.newest, heldBackBy: [followers[1]]))
        }
        // The rejected request has no effect later.
        upgrade([followers[1]], &cluster)
        expectEqual(levels(cluster), [Self.floor])
    }
}
