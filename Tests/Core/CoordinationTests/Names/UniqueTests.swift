import MVCC
import TestKit
import Testing

@testable import Coordination

@Suite struct UniqueTests {
    private func log(_ namespace: UniqueNamespace = UniqueNamespace()) throws -> ClaimLog {
        var log = ClaimLog()
        try log.define("names", namespace)
        try log.define("mail")
        return log
    }

    @Test("the first claim in the log wins, later ones learn since when, and a retry changes nothing")
    func firstWins() throws {
        var log = try log()
        let token = try log.change(log.step("names/ann", "1"))
        expectEqual(token, [log.log.state.revision.number])
        do {
            try log.change(log.step("names/ann", "2"))
            Issue.record("two have the name")
        } catch let rejection as RegistryError {
            #expect((rejection.code, rejection.current) == (.taken, token[0]))
            expectEqual(rejection.reason, "names/ann belongs to 1 since revision \(token[0])")
        }
        try expectEqual(log.change(log.step("names/ann", "1")), token)
        expectEqual(log.log.state.revision.number, token[0])
        try expectEqual(log.rejections(log.step("none/x", "1")), [1: .notFound])
    }

    @Test("only the owner can release a value, and only with its token")
    func release() throws {
        var log = try log()
        let token = try log.change(log.step("names/ann", "1"))[0]
        try expectEqual(log.rejections(log.step("names/ann", "2", .release)), [1: .notOwner])
        try expectEqual(log.rejections(log.step("names/ann", "1", token: token - 1, .release)), [1: .staleToken])
        try expectEqual(log.change(log.step("names/ann", "1", token: token, .release)), [])
        expectEqual(log.keys, [])
        try expectEqual(log.rejections(log.step("names/ann", "1", .release)), [1: .notFound])
    }

    @Test("the first free one of the random values is claimed, also by the owner of another of them")
    func drawn() throws {
        var log = try log()
        func draw(_ owner: String) -> ClaimStep {
            log.step("names/a", owner, .claimFree(others: [[98], [99], [100]], .init(), metadata: [7]))
        }
        let (one, two) = (draw("1"), draw("2"))
        try log.change(
            log.step("names/a", "1"), log.step("names/b", "2"), log.step("names/d", "2", .block(milliseconds: 0)))
        try log.change(one)
        expectTrue(log.owner("names/c") == "1" && log.claim("names/c")?.metadata == [7])
        try expectEqual(log.rejections(one), [1: .taken])
        try log.change(log.step("names/d", "2", .unblock), two)
        expectTrue(log.owner("names/d") == "2" && log.keys.count == 4)
    }

    @Test("a reservation expires unless it is confirmed, and the result after that is definite")
    func reservations() throws {
        var log = try log()
        func reserve(_ owner: String) -> ClaimStep {
            log.step("names/ann", owner, .claim(original: Array("ann".utf8), .init(milliseconds: 5_000), metadata: [7]))
        }
        let (one, two) = (reserve("1"), reserve("2"))
        let token = try log.change(one)[0]
        log.log.seconds = 4
        try expectEqual(log.rejections(two), [1: .taken])
        try log.change(log.step("names/ann", "1", .confirm(.init(milliseconds: 3_000))))
        log.log.seconds = 6
        try expectEqual(log.rejections(two), [1: .taken])
        log.log.seconds = 7
        try expectEqual(log.rejections(log.step("names/ann", "1", token: token, .confirm(.init()))), [1: .expired])
        try log.change(two)
        try expectEqual(log.rejections(log.step("names/ann", "1", token: token, .confirm(.init()))), [1: .notOwner])
        try log.change(log.step("names/ann", "2", .confirm(.init())))
        log.log.seconds = 1_000
        expectTrue(log.claim("names/ann")?.metadata == [7] && log.keys.count == 1)
        try expectEqual(log.rejections(one), [1: .taken])
    }

    @Test("a claim ends with its lease, and leaves its value to its former owner for a while")
    func leases() throws {
        var log = try log(UniqueNamespace(quarantineMilliseconds: 5_000))
        _ = try log.log.grant(7)
        let terms = ClaimStep.Terms(lease: LeaseID(7))
        try log.change(log.step("names/ann", "1", .claim(original: Array("ann".utf8), terms, metadata: [])))
        try log.change(log.step("mail/a", "1", .claim(original: Array("a".utf8), terms, metadata: [])))
        try log.log.add(.revokeLease(LeaseID(7)))
        expectTrue(log.claim("names/ann") == nil && log.claim("mail/a") == nil)
        try expectEqual(log.rejections(log.step("names/ann", "2"), log.step("mail/a", "2")), [1: .quarantined])
        try log.change(log.step("names/ann", "1"))
        try log.change(log.step("names/ann", "1", .release))
        try expectEqual(log.rejections(log.step("names/ann", "2")), [1: .quarantined])
        log.log.seconds = 5
        try log.change(log.step("names/ann", "2"))
        expectEqual(log.keys.count, 1)
    }

    @Test("a blocked value cannot be claimed until it is free again")
    func blocks() throws {
        var log = try log()
        try log.change(log.step("names/root", "", .block(milliseconds: 0)))
        log.log.seconds = 1_000_000
        try expectEqual(log.rejections(log.step("names/root", "1")), [1: .quarantined])
        try expectEqual(log.rejections(log.step("names/root", "")), [1: .quarantined])
        try log.change(log.step("names/root", "", .unblock))
        try log.change(log.step("names/root", "1"))
        try expectEqual(log.rejections(log.step("names/root", "", .unblock)), [1: .notFound])
    }

    @Test("a claim fences writes until it has another owner or has ended")
    func fences() throws {
        var log = try log()
        func write(_ token: Int64) throws -> Bool {
            let fence = Fence(.claim(ClaimName(Array("names".utf8), Array("ann".utf8))), token: token)
            let put = Command.put(PutOperation(key: [9], value: []))
            guard case .success(.put) = try log.log.add(.conditional(Conditions(fences: [fence]), put)).result else {
                return false
            }
            return true
        }
        let terms = ClaimStep.Terms(milliseconds: 2_000)
        let first = try log.change(
            log.step("names/ann", "1", .claim(original: Array("ann".utf8), terms, metadata: [])))[0]
        expectTrue(try write(first))
        let second = try log.change(log.step("names/ann", "1", .transfer(to: [2])))[0]
        expectTrue(try !write(first))
        expectTrue(try write(second))
        log.log.seconds = 2
        expectTrue(try !write(second))
    }

    @Test("a claim and a client's transaction happen together or not at all")
    func withTransactions() throws {
        var log = try log()
        let transaction = Transaction(
            comparisons: [Comparison(KeyRange(key: [1]), .equal, .version(0))],
            success: [.put(PutOperation(key: [1], value: []))])
        #expect(try log.ask(.change([log.step("names/ann", "1")]), with: transaction) != nil)
        expectEqual(log.log.state.view.get([1])?.modified, log.claim("names/ann")?.token)
        try expectNil(log.ask(.change([log.step("names/bob", "1")]), with: transaction))
        expectNil(log.claim("names/bob"))
        #expect(throws: RegistryError.self) { try log.ask(.change([log.step("names/ann", "2")]), with: transaction) }
    }
}
