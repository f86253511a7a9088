import Coordination
import MVCC
import Raft
import SizeTestKit
import Storage
import Testing

@testable import Replica

/// Entries that are too long for older releases, simulated with short ones.
@Suite("Long commands, and the end of an upgrade") struct LongCommandTests {
    private static let shortBytesMax = 500
    private static let older = CommandSet.withoutLongCommands(shortCommandBytesMax: shortBytesMax)
    private static let newer = CommandSet.current(shortCommandBytesMax: shortBytesMax)

    private func cluster(_ commandSet: CommandSet, seed: UInt64 = 1, finishesUpgrades: Bool = false) throws -> (
        SimulatedCluster, MemberID, [MemberID]
    ) {
        var options = SimulatedCluster.smallOptions
        options.commandSet = commandSet
        options.finishesUpgrades = finishesUpgrades
        var storage = SimulatedCluster.smallStorage
        storage.longEntryBytesMax = 100_000
        var (cluster, leader, followers) = try SimulatedCluster.led(
            seed: seed, options: options, storageOptions: storage)
        cluster.run(milliseconds: 1_000)
        return (cluster, leader, followers)
    }

    private func put(_ bytes: Int) -> Request.Operation {
        .write(command: Command.put(PutOperation(key: [1], value: [UInt8](repeating: 7, count: bytes))).encode())
    }

    private func levels(_ cluster: SimulatedCluster) -> Set<UInt32?> {
        Set(cluster.ids.map { cluster[$0]?.state.featureLevel })
    }

    private func isApplied(_ reply: Reply?) -> Bool {
        if case .applied(let outcome) = reply, case .success = outcome.result { true } else { false }
    }

    private let finish = Request.Operation.write(command: Command.raiseFeatureLevel(newer.level).encode())

    private func upgrade(_ ids: [MemberID], _ cluster: inout SimulatedCluster) {
        for id in ids {
            cluster.stop(id)
            cluster.machine(id).commandSet = Self.newer
            cluster.start(id)
            #expect(cluster.run(milliseconds: 3_000) { $0.isLed })
            cluster.run(milliseconds: 1_000)
        }
    }

    private func rejection(of operation: Request.Operation, at id: MemberID, _ cluster: inout SimulatedCluster)
        -> RequestFailureReason?
    {
        let requested = cluster.operate(operation, at: id, deadline: 3_000)
        return if case .rejected(let reason) = cluster.settle(requested) { reason } else { nil }
    }

    @Test("a new cluster has the newest level")
    func newCluster() throws {
        let (cluster, _, _) = try cluster(Self.newer)
        #expect(levels(cluster) == [Self.newer.level])
    }

    @Test("an upgraded cluster keeps the older level until the upgrade is finished, at any member", arguments: 0...2)
    func finishedOnRequest(_ place: Int) throws {
        var (cluster, _, _) = try cluster(Self.older, seed: UInt64(place) + 1)
        let id = cluster.ids[place]
        upgrade(cluster.ids, &cluster)
        #expect(rejection(of: put(400), at: id, &cluster) == nil)
        #expect(
            rejection(of: put(60_000), at: id, &cluster)
                == .featureLevel(needed: Feature.longCommands.level, heldBackBy: []))
        cluster.run(milliseconds: 1_000)
        #expect(levels(cluster) == [Self.older.level])
        for operation in [finish, finish, put(60_000)] {
            let requested = cluster.operate(operation, at: id, deadline: 3_000)
            #expect(isApplied(cluster.settle(requested)))
        }
        cluster.becomesLevel()
        #expect(levels(cluster) == [Self.newer.level])
    }

    @Test("with the option, the level rises as soon as the last member is upgraded")
    func finishedByItself() throws {
        var (cluster, _, _) = try cluster(Self.older, finishesUpgrades: true)
        upgrade(cluster.ids.dropLast(), &cluster)
        #expect(levels(cluster) == [Self.older.level])
        upgrade(cluster.ids.suffix(1), &cluster)
        #expect(levels(cluster) == [Self.newer.level])
    }

    @Test(
        "while a member runs an older release, long commands and the end of the upgrade are rejected, with that member's name"
    )
    func mixed() throws {
        var (cluster, leader, followers) = try cluster(Self.older)
        upgrade([followers[0], leader], &cluster)
        for id in [followers[0], leader] {
            for (operation, level) in [(put(600), Feature.longCommands.level), (finish, Self.newer.level)] {
                let reason = rejection(of: operation, at: id, &cluster)
                #expect(
                    reason == .featureLevel(needed: level, heldBackBy: [followers[1]]) && reason?.isDefinite == true)
            }
            #expect(rejection(of: put(400), at: id, &cluster) == nil)
        }
        // The rejected request has no effect later.
        upgrade([followers[1]], &cluster)
        #expect(levels(cluster) == [Self.older.level])
    }

    @Test(
        "a follower that was down gets long entries and short ones, from the log or with a snapshot",
        arguments: [2, 40])
    func catchesUp(_ writes: Int) throws {
        var (cluster, leader, followers) = try cluster(Self.newer)
        let late = followers[0]
        cluster.stop(late)
        for number in 0..<writes {
            let requested = cluster.operate(
                put(number == 1 ? sized(40_000, long: 90_000) : 600), at: leader, deadline: 3_000)
            #expect(isApplied(cluster.settle(requested)))
        }
        cluster.start(late)
        cluster.becomesLevel()
        #expect(cluster[late]?.state.view.get([1])?.value == cluster[leader]?.state.view.get([1])?.value)
        // The member can start from its stored data.
        cluster.stop(late)
        cluster.start(late)
        cluster.becomesLevel()
    }
}
