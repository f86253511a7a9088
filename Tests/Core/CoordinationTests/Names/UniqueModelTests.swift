import MVCC
import MVCCTestKit
import TestKit
import Testing

@testable import Coordination

/// Compares random changes with the simplest model: a list of owners.
@Suite struct UniqueModelTests {
    /// Applies all steps to a copy, and keeps the copy only if no step is rejected.
    struct Model {
        struct Holding: Equatable {
            var owner: String
            var token: Int64
            var ends: UInt64?
            var lease: Int64
        }

        var holdings: [String: Holding] = [:]
        var blocks: [String: (ends: UInt64?, former: String)] = [:]
        var perOwner = 0
        var inAll = 0
        var quarantine: UInt64 = 0

        mutating func pass(to second: UInt64) {
            holdings = holdings.filter { $0.value.ends.map { $0 > second } ?? true }
            blocks = blocks.filter { $0.value.ends.map { $0 > second } ?? true }
        }

        mutating func end(lease: Int64, at second: UInt64) {
            for (name, holding) in holdings where holding.lease == lease { leave(name, holding, at: second) }
        }

        private mutating func leave(_ name: String, _ holding: Holding, at second: UInt64) {
            holdings[name] = nil
            if quarantine > 0, blocks[name] == nil { blocks[name] = (second + quarantine, holding.owner) }
        }

        private func hasRoom(_ owner: String) -> Bool {
            perOwner == 0 || holdings.values.filter { $0.owner == owner }.count < perOwner
        }

        private var isFull: Bool { inAll > 0 && holdings.count >= inAll }

        mutating func take(_ step: Step, at second: UInt64, revision: Int64) -> RegistryError.Code? {
            let (current, block) = (holdings[step.name], blocks[step.name])
            let ends = step.seconds == 0 ? nil : second + step.seconds
            if step.kind == 0 {
                if let current, current.owner != step.owner { return .taken }
                if current == nil {
                    if let block, block.former != step.owner { return .quarantined }
                    guard hasRoom(step.owner), !isFull else { return .limit }
                    blocks[step.name] = nil
                }
                let token = current?.token ?? revision
                holdings[step.name] = Holding(owner: step.owner, token: token, ends: ends, lease: step.lease)
                return nil
            }
            guard var current else { return .notFound }
            guard current.owner == step.owner else { return .notOwner }
            switch step.kind {
            case 1: leave(step.name, current, at: second)
            case 2:
                (current.ends, current.lease) = (ends, step.lease)
                holdings[step.name] = current
            case 4:
                let before = self
                if step.target != step.name { leave(step.name, current, at: second) }
                var claim = step
                (claim.kind, claim.name) = (0, step.target)
                let rejection = take(claim, at: second, revision: revision)
                if rejection != nil { self = before }
                return rejection
            default:
                guard current.owner != step.other else { return nil }
                guard hasRoom(step.other) else { return .limit }
                (current.owner, current.token) = (step.other, revision)
                holdings[step.name] = current
            }
            return nil
        }
    }

    /// 0 claims, 1 releases, 2 confirms, 3 transfers, 4 changes the name.
    struct Step {
        var kind: Int
        var name: String
        var owner: String
        var other: String
        var target: String
        var seconds: UInt64
        var lease: Int64

        private func value(of name: String) -> [UInt8] { Array(name.utf8.dropFirst(2)) }

        var action: ClaimStep.Action {
            let terms = ClaimStep.Terms(lease: LeaseID(lease), milliseconds: seconds * 1_000)
            return switch kind {
            case 0: .claim(original: value(of: name), terms, metadata: [])
            case 1: .release
            case 2: .confirm(terms)
            case 4: .rename(to: value(of: target), original: value(of: target), terms, metadata: [])
            default: .transfer(to: Array(other.utf8))
            }
        }
    }

    @Test(
        "random changes come out as in the model, with time, leases and snapshots in between", arguments: seeds(0..<30))
    func random(_ seed: UInt64) throws {
        var random = Seeded(seed)
        var (log, model) = (ClaimLog(), Model())
        model.perOwner = Int.random(in: 0...3, using: &random)
        model.inAll = Int.random(in: 0...4, using: &random)
        model.quarantine = UInt64.random(in: 0...3, using: &random)
        let (most, quarantine) = (UInt64(model.perOwner), model.quarantine * 1_000)
        let isIndexed = most > 0 || seed % 2 == 0
        try log.define(
            "n",
            UniqueNamespace(
                claimsMax: UInt64(model.inAll), claimsPerOwnerMax: most, quarantineMilliseconds: quarantine,
                indexesOwners: isIndexed))
        for lease in 1...3 as ClosedRange<Int64> { _ = try log.log.grant(lease, seconds: 1_000_000) }
        for _ in 0..<400 {
            switch Int.random(in: 0..<20, using: &random) {
            case 0..<3:
                log.log.seconds += UInt64.random(in: 0...2, using: &random)
                model.pass(to: log.log.seconds)
            case 3:
                let lease = Int64.random(in: 1...3, using: &random)
                try log.log.add(.revokeLease(LeaseID(lease)))
                model.end(lease: lease, at: log.log.seconds)
                _ = try log.log.grant(lease, seconds: 1_000_000)
            case 4: try log.reopen()
            default: try change(&log, &model, &random)
            }
            for value in 0..<6 {
                let now = log.log.seconds * 1_000_000_000
                let claim = log.claim("n/\(value)").flatMap { $0.isOver(at: now) ? nil : $0 }
                let found = claim.map { claim in
                    Model.Holding(
                        owner: String(decoding: claim.owner, as: UTF8.self), token: claim.token.number,
                        ends: claim.expires == 0 ? nil : claim.expires / 1_000_000_000, lease: claim.lease.rawValue)
                }
                expectEqual(found, model.holdings["n/\(value)"])
            }
        }
        // After all claims are released or expired, no key must be left.
        log.log.seconds += 100
        for lease in 1...3 as ClosedRange<Int64> { try log.log.add(.revokeLease(LeaseID(lease))) }
        for value in 0..<6 {
            guard let owner = log.owner("n/\(value)") else { continue }
            _ = try log.rejections(log.step("n/\(value)", owner, .release))
        }
        log.log.seconds += 100
        try log.define("n", UniqueNamespace(indexesOwners: isIndexed))
        for value in 10..<26 { try log.change(log.step("n/\(value)", "owner\(value)")) }
        expectEqual(log.keys.count, (isIndexed ? 32 : 16))
    }

    private func change(_ log: inout ClaimLog, _ model: inout Model, _ random: inout Seeded) throws {
        let steps = (0..<Int.random(in: 1...3, using: &random)).map { _ in
            let kind = Int.random(in: 0...6, using: &random)
            return Step(
                kind: kind > 4 ? 0 : kind, name: "n/\(Int.random(in: 0..<6, using: &random))",
                owner: "o\(Int.random(in: 0..<3, using: &random))",
                other: "o\(Int.random(in: 0..<3, using: &random))",
                target: "n/\(Int.random(in: 0..<6, using: &random))",
                seconds: UInt64.random(in: 0...4, using: &random) / 2 * 2,
                lease: Int64.random(in: 0...3, using: &random))
        }
        var copy = model
        var expected: [Int: RegistryError.Code] = [:]
        let revision = log.log.state.revision.number + 1
        for (part, step) in steps.enumerated() {
            expected[part + 1] = copy.take(step, at: log.log.seconds, revision: revision)
        }
        if expected.isEmpty { model = copy }
        let command = UniqueCommand.change(steps.map { log.step($0.name, $0.owner, $0.action) })
        do {
            try log.ask(command)
            expectTrue(expected.isEmpty, "\(steps)")
        } catch let rejection as RegistryError {
            let found = ([rejection] + rejection.others).map { ($0.part, $0.code == .expired ? .notFound : $0.code) }
            expectEqual(Dictionary(uniqueKeysWithValues: found), expected, "\(steps)")
        }
    }
}
