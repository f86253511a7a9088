import MVCC
import TestKit
import Testing

@testable import Coordination
@testable import NameRules

/// The number of claimed and reserved names, and how ended claims make room.
@Suite struct UniqueRoomTests {
    private func log(_ namespace: UniqueNamespace = UniqueNamespace()) throws -> ClaimLog {
        var log = ClaimLog()
        try log.define("names", namespace)
        return log
    }

    @Test("limits hold for the owner and for the namespace, and what has ended does not count")
    func limits() throws {
        var log = try log(UniqueNamespace(claimsMax: 4, claimsPerOwnerMax: 2, indexesOwners: true))
        let reserved = ClaimStep.Action.claim(original: Array("a".utf8), .init(milliseconds: 1_000), metadata: [])
        try log.change(log.step("names/a", "1", reserved), log.step("names/b", "1"))
        try expectEqual(log.rejections(log.step("names/c", "1")), [1: .limit])
        log.log.seconds = 1
        try log.change(log.step("names/c", "1"))
        try expectEqual(log.rejections(log.step("names/d", "1")), [1: .limit])
        try log.change(log.step("names/d", "2"), log.step("names/e", "2"))
        try expectEqual(log.rejections(log.step("names/f", "3")), [1: .limit])
        try log.change(log.step("names/b", "1", .release))
        try log.change(log.step("names/f", "3", reserved))
        log.log.seconds = 2
        try log.change(log.step("names/g", "4"))
        try log.change(log.step("names/g", "4", .release), log.step("names/h", "1"))
        try expectEqual(log.rejections(log.step("names/d", "2", .transfer(to: Array("1".utf8)))), [1: .limit])
    }

    @Test("new claims clear away expired ones")
    func clearing() throws {
        var log = try log(UniqueNamespace(quarantineMilliseconds: 1_000))
        for number in 0..<50 {
            let value = Array("r\(number)".utf8)
            try log.change(
                log.step("names/r\(number)", "1", .claim(original: value, .init(milliseconds: 1_000), metadata: [])))
        }
        for number in 0..<5 {
            try log.change(log.step("names/q\(number)", "1"))
            try log.change(log.step("names/q\(number)", "1", .release))
        }
        expectEqual(log.keys.count, 110)
        log.log.seconds = 2
        for number in 0..<16 { try log.change(log.step("names/m\(number)", "1")) }
        expectEqual(log.keys.count, 16)
    }

    @Test("a namespace has room as soon as claims have ended, whatever else has ended before them")
    func fullOfEnded() throws {
        var log = try log(UniqueNamespace(claimsMax: 4, quarantineMilliseconds: 1_000))
        for number in 0..<200 {
            try log.change(log.step("names/q\(number)", "1"), log.step("names/q\(number)", "1", .release))
        }
        let reserved = ClaimStep.Action.claim(original: Array("r".utf8), .init(milliseconds: 5_000), metadata: [])
        for number in 0..<4 { try log.change(log.step("names/r\(number)", "1", reserved)) }
        try expectEqual(log.rejections(log.step("names/a", "2")), [1: .limit])
        log.log.seconds = 10
        let all = (0..<4).map { log.step("names/a\($0)", "2") }
        try log.ask(.change(all))
        try expectEqual(log.rejections(log.step("names/a", "2")), [1: .limit])
    }

    @Test("claims of leases do not leave more blocks behind than are cleared away")
    func clearingAfterLeases() throws {
        var log = try log(UniqueNamespace(quarantineMilliseconds: 1_000))
        for round in 1...20 as ClosedRange<Int64> {
            _ = try log.log.grant(round)
            let terms = ClaimStep.Terms(lease: LeaseID(round))
            let steps = (0..<UniqueLimits.stepsMax).map { number in
                log.step("names/\(round).\(number)", "1", .claim(original: [UInt8(number)], terms, metadata: []))
            }
            try log.ask(.change(steps))
            try log.log.add(.revokeLease(LeaseID(round)))
            log.log.seconds += 2
        }
        #expect(log.keys.count <= 4 * UniqueLimits.stepsMax)
    }

    @Test("below level 7 a lease with very many keys gets no other claim, and keeps those that it has")
    func leaseLimit() throws {
        var log = try log()
        _ = try log.log.grant(7, seconds: 1_000)
        let terms = ClaimStep.Terms(lease: LeaseID(7))
        let claim = ClaimStep.Action.claim(original: [1], terms, metadata: [])
        try log.change(log.step("names/first", "1", claim))
        let puts = (1..<UniqueLimits.formerKeysPerLeaseMax).map { number in
            MVCC.Operation.put(PutOperation(key: Array("k\(number)".utf8), value: [], lease: LeaseID(7)))
        }
        try log.log.add(.transaction(Transaction(success: puts)))
        try expectEqual(log.rejections(log.step("names/second", "1", claim)), [1: .limit])
        try log.change(log.step("names/first", "1", .confirm(terms)))
        try log.change(log.step("names/second", "1"))
    }

    @Test("a manual block and a quarantine each last for their own duration")
    func blockedWhileTaken() throws {
        var log = try log(UniqueNamespace(quarantineMilliseconds: 10_000))
        try log.change(log.step("names/short", "1"), log.step("names/long", "1"))
        try log.change(
            log.step("names/short", "", .block(milliseconds: 1_000)),
            log.step("names/long", "", .block(milliseconds: 0)))
        try log.change(log.step("names/short", "1", .release), log.step("names/long", "1", .release))
        try expectEqual(log.rejections(log.step("names/short", "1")), [1: .quarantined])
        log.log.seconds = 9
        try expectEqual(log.rejections(log.step("names/short", "2")), [1: .quarantined])
        log.log.seconds = 1_000
        try log.change(log.step("names/short", "2"))
        try expectEqual(log.rejections(log.step("names/long", "1")), [1: .quarantined])
    }
}
