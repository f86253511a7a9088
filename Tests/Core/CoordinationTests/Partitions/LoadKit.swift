import MVCC
import TestKit
import Testing

@testable import Coordination
@testable import PartitionRules

/// A group that follows load, whose members report the loads of their keys and release at once.
struct LoadModel {
    /// How members average the loads that they report, over two rounds.
    enum Lag: CaseIterable {
        case none
        /// The average begins at zero with each grant.
        case fromZero
        /// It is kept for the number of the partition, whatever its keys.
        case byNumber
    }

    var log: PartitionLog
    /// The load of each key without noise.
    var keyLoads: [Double]
    var noise = 0.05
    var reportsKeys = true
    var lag = Lag.none
    /// The last six loads of each partition.
    private var windows: [Int: (epoch: Revision, loads: [Double])] = [:]
    /// The most keys that one plan has moved, by their number.
    private(set) var movedKeysMax = 0
    /// The most keys that one plan has moved.
    private(set) var movedShareMax = 0.0
    private let keys: [(key: [UInt8], base: Int, position: [UInt8])]
    /// In the order of their positions.
    private let keysByBase: [Int: [Int]]
    private var loads = GroupLoads()
    private var balancer = LoadBalancer()
    private var random: UInt64
    private var second = 0
    private var leases: Int64 = 0

    init(
        members: Int, partitions: Int = 64, keyLoads: [Double], seed: UInt64 = 1, names: [String]? = nil,
        _ adjust: (inout PartitionSettings) -> Void = { $0.splits = true }
    ) throws {
        log = try PartitionLog(partitions) {
            $0.assignor = .load
            adjust(&$0)
        }
        let settings = log.group.settings
        keys = keyLoads.indices.map { number in
            let key = Array((names?[number] ?? "\(number * 7_919 % 1_000 + 1_000)-\(number)-\(seed)").utf8)
            return (key, settings.partition(of: key), settings.position(of: key))
        }
        keysByBase = Dictionary(
            grouping: keys.indices.sorted { [keys] in keys[$0].position.lexicographicallyPrecedes(keys[$1].position) }
        ) { [keys] in keys[$0].base }
        (self.keyLoads, random) = (keyLoads, seed)
        try log.log.add(.raiseFeatureLevel(6))
        for _ in 0..<members { try join() }
    }

    /// - Parameter isSteep: whether the exponent is 1, or one half.
    static func zipf(_ count: Int, isSteep: Bool) -> [Double] {
        (1...count).map { isSteep ? 1_000 / Double($0) : 100 / Double($0).squareRoot() }
    }

    mutating func join(weight: Int = 1) throws {
        leases += 1
        _ = try log.log.grant(leases, seconds: 100_000)
        var member = PartitionMember(name: Array("m\(leases)".utf8))
        (member.weight, member.knowsRanges) = (weight, true)
        _ = try log.ask(.join(member, LeaseID(leases))).get()
        try log.releaseAll()
    }

    /// The keys of each partition.
    func division(_ group: PartitionGroup) -> [Int: [Int]] {
        let open = group.partitions.indices.filter { !group.partitions[$0].isUnused }
        let ranges = Dictionary(grouping: open.map { (number: $0, range: group.range(of: $0)) }, by: \.range.base)
        var division = Dictionary(uniqueKeysWithValues: open.map { ($0, [Int]()) })
        for (base, own) in ranges {
            let own = own.sorted { $0.range.start.lexicographicallyPrecedes($1.range.start) }
            expectEqual(own.map(\.range.start) + [[]], [[]] + own.map(\.range.end), "each key is in one partition")
            var place = 0
            for key in keysByBase[base] ?? [] {
                while !own[place].range.end.isEmpty, !keys[key].position.lexicographicallyPrecedes(own[place].range.end)
                {
                    place += 1
                }
                division[own[place].number]?.append(key)
            }
        }
        return division
    }

    /// The load of each member.
    var memberLoads: [Double] {
        let group = log.group
        var sums = group.members.map { _ in 0.0 }
        for (partition, keys) in division(group) {
            if let seat = group.seats[group.partitions[partition].owner] {
                sums[seat] += keys.reduce(0) { $0 + keyLoads[$1] }
            }
        }
        return sums
    }

    var isBalanced: Bool {
        let loads = memberLoads
        return loads.max() ?? 0 <= max(1.1 * loads.reduce(0, +) / Double(loads.count), (keyLoads.max() ?? 0) + 1e-6)
    }

    var summary: LoadSummary { loads.summary(of: log.group) }

    /// Three reports of each member, and the leader's plan. Returns its changes.
    @discardableResult
    mutating func round(releases: Bool = true) throws -> [LoadPlan.Change] {
        let group = log.group
        let hasBoundaries = !group.settings.boundaries.isEmpty
        let division = division(group).sorted { $0.key < $1.key }.map { number, keys in
            (number, keys.reduce(0) { $0 + keyLoads[$1] }, keys.sorted { keyLoads[$0] > keyLoads[$1] }.prefix(16))
        }
        for _ in 0..<3 {
            second += 10
            var reports: [Revision: [GroupLoads.Report]] = [:]
            for (number, load, hottest) in division {
                random = random &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
                let average = average(adding: load, to: number, in: group.partitions[number].epoch)
                let factor = (1 + noise * (Double(random >> 11) / 0x1p52 - 1)) * (load > 0 ? average / load : 1)
                let named = hottest.filter { reportsKeys && (keyLoads[$0] > load / 50 || hasBoundaries) }
                reports[group.partitions[number].owner, default: []].append(
                    GroupLoads.Report(
                        PartitionGrant(number, epoch: group.partitions[number].epoch), load: load * factor,
                        keys: named.map { (keys[$0].key, keyLoads[$0] * factor) }))
            }
            for (member, reports) in reports {
                loads.take(reports, from: member, of: PartitionLog.name, in: log.log.state.view, at: second)
            }
        }
        guard let plan = balancer.plan(for: group, loads, at: log.log.state.revision, bytesMax: 1 << 20) else {
            return []
        }
        expectEqual(group.possibleChanges(of: plan), plan.changes)
        _ = try log.ask(.propose(plan)).get()
        guard releases else { return plan.changes }
        try log.releaseAll()
        checkKeys(since: group)
        return plan.changes
    }

    private mutating func average(adding load: Double, to partition: Int, in epoch: Revision) -> Double {
        guard lag != .none else { return load }
        let known = windows[partition].flatMap { lag == .byNumber || $0.epoch == epoch ? $0.loads : nil }
        let loads = (known ?? Array(repeating: 0, count: 6)).dropFirst() + [load]
        windows[partition] = (epoch, Array(loads))
        return loads.reduce(0, +) / 6
    }

    /// Runs rounds until the load is balanced. Returns their number.
    mutating func roundsToBalance(atMost most: Int = 30) throws -> Int {
        var rounds = 0
        while !isBalanced, rounds < most {
            try round()
            rounds += 1
        }
        return rounds
    }

    /// Tokens rise when a key gets another owner or partition.
    private mutating func checkKeys(since before: PartitionGroup) {
        let group = log.group
        func places(_ group: PartitionGroup) -> [Int: Int] {
            Dictionary(division(group).flatMap { number, keys in keys.map { ($0, number) } }) { first, _ in first }
        }
        let (old, new) = (places(before), places(group))
        let wrong = keys.indices.count { key in
            guard let from = old[key], let to = new[key] else { return true }
            let isSame =
                before.partitions[from].owner == group.partitions[to].owner
                && before.range(of: from) == group.range(of: to)
            return group.partitions[to].epoch.number < before.partitions[from].epoch.number + (isSame ? 0 : 1)
        }
        expectEqual(wrong, 0)
        let movedKeys = keys.indices.count { key in
            old[key].map { before.partitions[$0].owner } != new[key].map { group.partitions[$0].owner }
        }
        movedKeysMax = max(movedKeysMax, movedKeys)
        let (shares, owners) = (group.shares, PartitionRollback(before))
        let moved = group.partitions.indices.filter {
            group.partitions[$0].owner != owners.owner(of: group.range(of: $0))
        }
        if group.settings.boundaries.isEmpty { movedShareMax = max(movedShareMax, moved.reduce(0) { $0 + shares[$1] }) }
    }
}
