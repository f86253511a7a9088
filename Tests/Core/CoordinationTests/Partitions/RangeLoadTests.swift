import MVCC
import TestKit
import Testing

@testable import Coordination
@testable import PartitionRules

/// The goals of balancing hold for ranges as for hashes, and if loads lag.
@Suite struct RangeLoadTests {
    enum Layout: CaseIterable {
        case hashes, newerBusier, olderBusier, unevenRanges, longPrefix, hexadecimal, scattered

        static let count = 2_000

        func key(_ number: Int) -> String {
            let digits = String(10_000 + number).dropFirst()
            return switch self {
            case .longPrefix: "order/2026/000\(digits)"
            case .hexadecimal: String(String(0x10000 + 32 * number, radix: 16).dropFirst())
            default: String(digits)
            }
        }

        var boundaries: [String] {
            switch self {
            case .hashes: []
            case .unevenRanges: [10, 20, 1_700].map(key)
            case .longPrefix: ["g", "n", "t"]
            default: [500, 1_000, 1_500].map(key)
            }
        }

        func load(_ number: Int) -> Double {
            switch self {
            case .olderBusier: number < 1_500 ? 0.1 : 11 - Double(number - 1_500) / 50
            case .hashes: number < 40 ? 30 : 1
            case .scattered: 100 / Double(number * 7_919 % Self.count + 1).squareRoot() * (number < 500 ? 4 : 1)
            default: number < 1_500 ? 0.1 : 1 + Double(number - 1_500) / 50
            }
        }

        func model(members: Int = 4) throws -> LoadModel {
            try LoadModel(
                members: members, partitions: 4, keyLoads: (0..<Self.count).map(load), names: (0..<Self.count).map(key)
            ) { settings in
                (settings.splits, settings.boundaries) = (true, boundaries.map { Array($0.utf8) })
            }
        }
    }

    @Test(
        "the load is balanced by plans that move few keys, and then stays",
        arguments: sized(
            [
                (Layout.newerBusier, LoadModel.Lag.none), (.longPrefix, .none), (.unevenRanges, .fromZero),
                (.hashes, .byNumber),
            ],
            long: Layout.allCases.flatMap { layout in LoadModel.Lag.allCases.map { (layout, $0) } }))
    func goals(layout: Layout, lag: LoadModel.Lag) throws {
        var model = try layout.model()
        model.lag = lag
        #expect(try model.roundsToBalance() <= (lag == .none ? 10 : 20))
        for _ in 0..<(lag == .none ? 8 : 17) { try model.round() }
        for _ in 0..<6 { try expectEqual(model.round(), []) }
        // The number of keys in a range is an estimate.
        expectTrue(model.isBalanced && model.movedKeysMax <= Layout.count * 12 / 100)
    }

    @Test func `ranges behind the last boundary keep their size in a round without reported keys`() throws {
        let names = (0..<1_200).map { "k\(String(10_000 + $0).dropFirst())" }
        var model = try LoadModel(
            members: 6, partitions: 24, keyLoads: names.indices.map { $0 < 800 ? 0.2 : Double($0 - 700) / 100 },
            names: names
        ) {
            $0.splits = true
            $0.boundaries = (stride(from: 3, through: 79, by: 4) + [299, 599, 799]).map { Array(names[$0].utf8) }
        }
        for round in 0..<8 {
            model.reportsKeys = round % 2 == 0
            try model.round()
        }
        #expect((1...names.count * 12 / 100).contains(model.movedKeysMax))
    }

    @Test("a member that replaces another gets all its partitions, and nothing else moves", arguments: [0, 1])
    func replacement(standbys: Int) throws {
        var model = try Layout.newerBusier.model()
        _ = try model.roundsToBalance()
        try model.log.adjust { ($0.cordoned, $0.standbys) = ([Array("m5".utf8)], standbys) }
        try model.join()
        for old in model.log.group.members.prefix(4) {
            var model = model
            let (before, new) = (model.log.partitions.map(\.owner), model.log.group.members[4].number)
            try model.log.adjust { ($0.cordoned, $0.draining) = ([], [old.name]) }
            try model.log.releaseAll()
            expectEqual(model.log.partitions.map(\.owner), before.map { $0 == old.number ? new : $0 })
        }
    }

    @Test("no load is planned for a member that waits for the approval of its partitions")
    func waitingReplacement() throws {
        var model = try LoadModel(members: 3, partitions: 24, keyLoads: Array(repeating: 1, count: 400))
        try model.log.adjust { ($0.cordoned, $0.approval) = ([Array("m4".utf8)], .everything) }
        try model.join()
        try model.log.adjust { ($0.cordoned, $0.draining) = ([], [Array("m1".utf8)]) }
        for _ in 0..<3 { try expectEqual(model.round(), []) }
    }

    @Test("distances between keys follow the characters that the keys use")
    func scale() {
        let keys = ["order/1900", "order/2100", "order/0007"].map { Array($0.utf8) }
        let span = KeyScale(boundaries: keys, keys: keys).span(
            of: .init(base: 1, start: keys[0], end: keys[1]), lastKey: nil)
        expectTrue(span.key(at: 0.5) == Array("order/2000".utf8) && span.fraction(of: Array("order/1950".utf8)) == 0.25)
    }
}
