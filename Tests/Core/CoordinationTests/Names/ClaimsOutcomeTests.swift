import MVCC
import TestKit
import Testing

@testable import Coordination

@Suite struct ClaimsOutcomeTests {
    private let outcomes: Topic

    init() throws { outcomes = try #require(Topic(Array("outcomes".utf8))) }

    private func submit(_ log: inout ClaimLog, _ steps: ClaimStep...) throws -> Int64 {
        guard case .unique(.submitted(let offset))? = try log.ask(.submit(steps, outcome: outcomes)) else {
            throw LeaseTests.Log.NotUnderstood()
        }
        return offset
    }

    private func texts(_ log: ClaimLog) throws -> [String] {
        var reader = try TopicReader([outcomes: .oldest], on: log.log.state.view)
        return try reader.read(log.log.state.view, bytesMax: 10_000).map { String(decoding: $0.payload, as: UTF8.self) }
    }

    @Test("outcomes of submitted claims are published in log order, including rejections")
    func outcomesInOrder() throws {
        var log = ClaimLog()
        try log.define("names")
        #expect(throws: RegistryError.self) { try submit(&log, log.step("names/ann", "1")) }
        expectNil(log.owner("names/ann"))
        _ = try log.log.add(.registry(.topic(.configure(outcomes, TopicRetention())), nil))
        try expectEqual(submit(&log, log.step("names/ann", "1")), 1)
        try expectEqual(submit(&log, log.step("names/bob", "2"), log.step("names/ann", "2")), 2)
        try expectEqual(submit(&log, log.step("names/bob", "3")), 3)
        expectTrue(log.owner("names/ann") == "1" && log.owner("names/bob") == "3")
        let texts = try texts(log)
        expectEqual(texts.map { $0.contains("TAKEN") }, [false, true, false])
        expectTrue(texts[0].contains("ann") && texts[2].contains("bob"))
    }

    @Test("a request that was prepared by an old policy is not decided, so nothing is published")
    func stalePolicy() throws {
        var log = ClaimLog()
        try log.define("names")
        _ = try log.log.add(.registry(.topic(.configure(outcomes, TopicRetention())), nil))
        let old = log.step("names/ann", "1")
        try log.define("names", UniqueNamespace())
        #expect(throws: RegistryError.self) { try submit(&log, old) }
        expectTrue(try texts(log).isEmpty)
    }

    @Test("numbers of a sequence are given out once, without gaps, and not beyond the last")
    func sequences() throws {
        var log = ClaimLog()
        func take(_ count: UInt64, _ name: String = "orders") throws -> UInt64? {
            guard
                case .unique(.allocated(let first))? = try log.ask(.allocate(sequence: Array(name.utf8), count: count))
            else { return nil }
            return first
        }
        try expectEqual(take(1), 1)
        try expectEqual(take(10), 2)
        try expectEqual(take(1, "bills"), 1)
        try log.reopen()
        try expectEqual(take(1), 12)
        #expect(throws: RegistryError.self) { try take(UInt64(Int64.max) - 11) }
        #expect(throws: RegistryError.self) { try take(.max) }
        try expectEqual(take(UInt64(Int64.max) - 12), 13)
    }
}
