import MVCC
import TestKit
import Testing

@testable import Coordination
@testable import PartitionRules

@Suite struct LoadTests {
    @Test(
        "Zipf loads are balanced within ten rounds, also after a hot spot has wandered and members have restarted, and then stay",
        arguments: sized([true], long: [false, true]))
    func goals(isSteep: Bool) throws {
        var model = try LoadModel(members: 20, keyLoads: LoadModel.zipf(1_000, isSteep: isSteep))
        #expect(try model.roundsToBalance() <= 10)
        for (key, load) in [(700, 300.0), (700, 0.1), (900, 900)] {
            model.keyLoads[key] = load
            #expect(try model.roundsToBalance() <= 10)
        }
        for member in model.log.group.members.prefix(3) {
            _ = try model.log.ask(.leave(member: member.number)).get()
            try model.join()
            try model.round()
        }
        #expect(try model.roundsToBalance() <= 10)
        for _ in 0..<10 { try model.round() }
        for _ in 0..<10 { try expectEqual(model.round(), []) }
        expectTrue(model.isBalanced && model.movedShareMax <= 0.09 + 1e-9)
    }

    @Test("the short path of a release has the result of the general one, also after a member has left")
    func shortRelease() throws {
        var model = try LoadModel(members: 8, keyLoads: LoadModel.zipf(300, isSteep: false))
        var compared = 0
        for round in 0..<6 {
            model.keyLoads[40 * round + 7] = 150
            try model.round(releases: false)
            if round == 3 { try model.log.ask(.leave(member: model.log.group.members[0].number)) }
            // A limit of moves that is never reached selects the general path.
            var general = model.log
            try general.adjust { $0.movesMax = PartitionLimits.partitionsMax }
            try model.log.adjust { $0.note = [UInt8(ascii: "a") + UInt8(round)] }
            while let number = model.log.recalled.first {
                let partition = model.log.partitions[number]
                let grants = [PartitionGrant(number, epoch: partition.epoch), PartitionGrant(0, epoch: Revision(1))]
                try model.log.ask(.release(member: partition.owner, grants))
                try general.ask(.release(member: partition.owner, grants))
                try #require(model.log.partitions == general.partitions)
                compared += 1
            }
        }
        #expect(compared > 10)
    }

    @Test("without splits whole partitions move, by the weights of the members")
    func weights() throws {
        var model = try LoadModel(members: 3, partitions: 128, keyLoads: LoadModel.zipf(1_000, isSteep: false)) { _ in }
        try model.join(weight: 3)
        for key in 0..<6 { model.keyLoads[key] *= 3 }
        for _ in 0..<10 { try model.round() }
        let loads = model.memberLoads
        expectTrue(zip(loads, [1.0, 1, 1, 3]).allSatisfy { $0 <= 1.1 * $1 * loads.reduce(0, +) / 6 })
        expectEqual(model.log.partitions.count, 128)
    }

    @Test(
        "a hot key ends up alone and is reported, and its neighbours are merged when it has cooled",
        arguments: [false, true])
    func hotKey(hasBoundaries: Bool) throws {
        var model = try LoadModel(members: 8, partitions: 40, keyLoads: Array(repeating: 1, count: 600)) { settings in
            settings.splits = true
            if hasBoundaries { settings.boundaries = (1..<40).map { Array("\(1_000 + 25 * $0)".utf8) } }
        }
        model.keyLoads[17] = 300
        #expect(try model.roundsToBalance() <= 10)
        try model.round()
        let hot = try #require(model.summary.hotKeys.first)
        expectEqual(model.division(model.log.group)[hot.partition], [17])
        #expect(model.summary.explanation(of: hot.partition).hasSuffix("cannot be divided"))
        let alone = model.log.group.range(of: hot.partition)
        model.keyLoads[17] = 1
        for _ in 0..<15 { try model.round() }
        let (group, division) = (model.log.group, model.division(model.log.group))
        expectTrue(model.isBalanced && division.keys.allSatisfy { group.range(of: $0) != alone })
        // Each key now has the load 1, and a member's share is 75.
        let sizes: [Int: Int] = division.mapValues(\.count)
        let loads = Dictionary(sizes.map { (group.partitions[$0.key].owner, $0.value) }, uniquingKeysWith: +)
        for (first, second) in group.splitRanges.flatMap({ zip($0, $0.dropFirst()) }) {
            let (one, other) = (try #require(sizes[first]), try #require(sizes[second]))
            guard 4 * (one + other) <= 75 else { continue }
            let owners = [first, second].map { group.partitions[$0].owner }
            let joined: Int = min(loads[owners[0], default: 0] + other, loads[owners[1], default: 0] + one)
            expectTrue(owners[0] != owners[1] && joined >= 75, "small neighbours stay apart only for lack of room")
        }
    }

    @Test("a hot key is found by splits alone if members report no keys")
    func withoutKeys() throws {
        var model = try LoadModel(members: 8, keyLoads: Array(repeating: 1, count: 600))
        (model.reportsKeys, model.keyLoads[17]) = (false, 120)
        #expect(try model.roundsToBalance() <= 10)
        for _ in 0..<15 { try model.round() }
        for _ in 0..<5 { try expectEqual(model.round(), []) }
    }

    @Test("a member's only partition is exchanged for another, so that the plan is not undone")
    func exchange() throws {
        var model = try LoadModel(members: 1, partitions: 4, keyLoads: Array(repeating: 1, count: 200)) { _ in }
        try model.join(weight: 3)
        let group = model.log.group
        let own = try #require(group.partitions.firstIndex { $0.owner == group.members[0].number })
        for key in model.division(group)[own] ?? [] { model.keyLoads[key] = 10 }
        for _ in 0..<3 { try model.round() }
        expectTrue(try model.memberLoads[0] < model.memberLoads[1] && model.round() == [])
    }

    @Test("the partitions of members that leave are spread over the others")
    func departures() throws {
        var model = try LoadModel(members: 30, partitions: 60, keyLoads: [1])
        for member in model.log.group.members.suffix(10) { _ = try model.log.ask(.leave(member: member.number)).get() }
        #expect(model.log.counts.max() ?? 0 <= 6)
    }

    private func overloaded(_ adjust: (inout PartitionSettings) -> Void = { _ in }) throws -> LoadModel {
        var model = try LoadModel(members: 4, partitions: 8, keyLoads: Array(repeating: 1, count: 400))
        for key in model.division(model.log.group)[0] ?? [] { model.keyLoads[key] = 5 }
        try model.log.adjust(adjust)
        return model
    }

    @Test("a partition is split only when its owner has released it, and its old token ends then")
    func splitWaits() throws {
        var model = try overloaded()
        let before = model.log.partitions[0]
        try model.round(releases: false)
        expectTrue(model.log.partitions.count == 8 && model.log.partitions[0].isRecalled)
        expectTrue(try model.log.mayWrite(0, before.epoch))
        let group = model.log.group
        #expect(group.explanation(of: 0, by: group.plan).contains("% of its share of the load"))
        try model.log.releaseAll()
        expectTrue(model.log.partitions.count > 8 && model.log.partitions[8].epoch > before.epoch)
        expectTrue(try !model.log.mayWrite(0, before.epoch))
    }

    @Test("a plan waits for approval, stays the same meanwhile, and can be rolled back")
    func approval() throws {
        var model = try overloaded { $0.approval = .rebalancing }
        let before = model.memberLoads
        try model.round()
        let plan = model.log.group.plan
        try model.round()
        expectTrue(
            model.memberLoads == before && plan.moves.contains { $0.reason == .split } && model.log.group.plan == plan)
        _ = try model.log.ask(.decide(PartitionDecision(.approve, plan: plan.id))).get()
        try model.log.releaseAll()
        expectTrue(model.memberLoads.max() ?? 0 < before.max() ?? 0 && model.log.group.plan.moves == [])
        _ = try model.log.ask(.decide(PartitionDecision(.rollBack, plan: plan.id))).get()
        try model.log.releaseAll()
        expectEqual(model.memberLoads, before)
    }

    @Test("a paused group, a pinned partition and that of a cordoned member stay", arguments: 0..<3)
    func stays(setting: Int) throws {
        var model = try overloaded()
        let (before, owner) = (
            model.log.partitions[0], Array(model.log.group.name(of: model.log.partitions[0].owner).utf8)
        )
        try model.log.adjust { settings in
            settings.isPaused = setting == 0
            if setting == 1 { settings.pins = [.init(first: 0, last: 0, member: owner)] }
            if setting == 2 { settings.cordoned = [owner] }
        }
        for _ in 0..<3 { try model.round() }
        expectEqual(model.log.partitions[0], before)
    }

    @Test("a plan for an earlier epoch changes nothing")
    func stalePlan() throws {
        var model = try overloaded()
        let changes = try model.round()
        let before = model.log.partitions
        _ = try model.log.ask(.propose(LoadPlan(changes))).get()
        expectTrue(!changes.isEmpty && model.log.partitions == before)
    }

    @Test("a member of an earlier release prevents splits, and cannot join a group that has some")
    func oldMember() throws {
        var model = try overloaded()
        let old = try model.log.join(50)
        try model.log.releaseAll()
        for _ in 0..<2 { try expectEqual(model.round().flatMap(\.parts), []) }
        _ = try model.log.ask(.leave(member: old)).get()
        try model.round()
        #expect(throws: RegistryError.self) { try model.log.join(51) }
    }

    @Test(
        "a group that goes back to balancing by number keeps its ranges, and leaves unused numbers alone")
    func backToCount() throws {
        var model = try LoadModel(members: 4, partitions: 32, keyLoads: Array(repeating: 1, count: 400))
        for load in [200.0, 1] {
            model.keyLoads[17] = load
            for _ in 0..<8 { try model.round() }
        }
        for assignor in [0, 1, 2] as [UInt8] {
            var model = model
            try model.log.adjust {
                ($0.assignor, $0.splits, $0.standbys) = (.init(rawValue: assignor) ?? .sticky, false, 1)
            }
            try model.log.releaseAll()
            expectTrue(model.log.partitions.contains { $0.isUnused })
            expectTrue(
                model.log.partitions.allSatisfy {
                    $0.isUnused == ($0.owner == .zero) && $0.isUnused == $0.standbys.isEmpty
                })
        }
    }
}
