import Coordination
import MVCC
import Raft
import Storage
import Testing

@testable import Replica

/// Entries that are too long for older releases, simulated with short ones.
@Suite("Long commands") struct LongCommandTests {
    private static let shortBytesMax = 500
    private static let older = CommandSet.withoutLongCommands(shortCommandBytesMax: shortBytesMax)
    private static let newer = CommandSet.current(shortCommandBytesMax: shortBytesMax)

    private func cluster(_ commandSet: CommandSet, seed: UInt64 = 1) throws -> (SimulatedCluster, MemberID, [MemberID])
    {
        var options = SimulatedCluster.smallOptions
        options.commandSet = commandSet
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

    @Test("the cluster keeps the older level until a client writes a long command, at any member", arguments: 0...2)
    func onDemand(_ place: Int) throws {
        var (cluster, _, _) = try cluster(Self.newer, seed: UInt64(place) + 1)
        #expect(levels(cluster) == [Self.older.level])
        let short = cluster.operate(put(400), at: cluster.ids[place], deadline: 3_000)
        #expect(isApplied(cluster.settle(short)))
        cluster.run(milliseconds: 1_000)
        #expect(levels(cluster) == [Self.older.level])
        let long = cluster.operate(put(60_000), at: cluster.ids[place], deadline: 3_000)
        #expect(isApplied(cluster.settle(long)))
        cluster.becomesLevel()
        #expect(levels(cluster) == [Self.newer.level])
    }

    @Test("while a member runs an older release a long command is rejected, with that member's name")
    func mixed() throws {
        var (cluster, leader, followers) = try cluster(Self.older)
        for id in [followers[0], leader] {
            cluster.stop(id)
            cluster.machine(id).commandSet = Self.newer
            cluster.start(id)
            #expect(cluster.run(milliseconds: 3_000) { $0.isLed })
            cluster.run(milliseconds: 1_000)
        }
        for id in [followers[0], leader] {
            let requested = cluster.operate(put(600), at: id, deadline: 3_000)
            guard case .rejected(let rejection) = cluster.settle(requested) else {
                Issue.record("\(String(describing: cluster.replies[requested]))")
                return
            }
            #expect(rejection == .featureLevel(needed: Self.newer.level, heldBackBy: [followers[1]]))
            #expect(rejection.isDefinite)
            let short = cluster.operate(put(400), at: id, deadline: 3_000)
            #expect(isApplied(cluster.settle(short)))
        }
        cluster.stop(followers[1])
        cluster.machine(followers[1]).commandSet = Self.newer
        cluster.start(followers[1])
        #expect(cluster.run(milliseconds: 3_000) { $0.isLed })
        cluster.run(milliseconds: 1_000)
        #expect(levels(cluster) == [Self.older.level])
        let requested = cluster.operate(put(600), at: leader, deadline: 3_000)
        #expect(isApplied(cluster.settle(requested)))
    }

    @Test(
        "a follower that was down gets long entries and short ones, from the log or with a snapshot",
        arguments: [2, 40])
    func catchesUp(_ writes: Int) throws {
        var (cluster, leader, followers) = try cluster(Self.newer)
        let late = followers[0]
        cluster.stop(late)
        for number in 0..<writes {
            let requested = cluster.operate(put(number == 1 ? 90_000 : 600), at: leader, deadline: 3_000)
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
