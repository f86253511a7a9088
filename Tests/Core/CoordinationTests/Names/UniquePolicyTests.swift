import MVCC
import TestKit
import Testing

@testable import Coordination

@Suite struct UniquePolicyTests {
    private func text(_ policy: NamingPolicy, _ value: String) -> String {
        do throws(NamingPolicy.Failure) {
            return String(decoding: try policy.admitted(Array(value.utf8)), as: UTF8.self)
        } catch {
            return "! " + error.reason
        }
    }

    @Test("values are normalized by the policy, and invalid ones are rejected with the reason")
    func normalising() {
        let exact = NamingPolicy()
        expectEqual(text(exact, " Ann "), " Ann ")
        expectEqual(text(exact, ""), "! has fewer than 1 bytes")
        let names = NamingPolicy(
            steps: [.trim, .lowercase], allowed: Array("a-z0-9_.-".utf8), bytesMin: 2, bytesMax: 8,
            reserved: Array("root\nadmin".utf8))
        expectEqual(text(names, "\t Ann_B.1-\n"), "ann_b.1-")
        expectEqual(text(names, "Ann B"), "! has byte 32, and only a-z0-9_.- is allowed")
        expectEqual(text(names, "Ann/B"), "! has '/', and only a-z0-9_.- is allowed")
        #expect(text(names, "Änn").hasPrefix("! has byte 195"))
        expectEqual(text(names, "a"), "! has fewer than 2 bytes")
        expectEqual(text(names, "annabella"), "! has more than 8 bytes")
        expectEqual(text(names, " ROOT"), "! is a reserved word")
        expectEqual(text(names, "roots"), "roots")
    }

    @Test("addresses of mail are compared by their rules")
    func mail() {
        let plain = NamingPolicy(steps: .email)
        expectEqual(text(plain, "Ann.B+x@Example.ORG"), "Ann.B+x@example.org")
        for bad in ["ann", "@x", "ann@", "a..b@x", ".a@x", "a.@x", "a@-x", "a@x..y", "a b@x", "a@b@c", "\"a b\"@x"] {
            expectEqual(text(plain, bad), "! is not a valid email address", "\(bad)")
        }
        expectEqual(text(plain, "änn@x.org"), "! is an email address with characters other than ASCII")
        let strict = NamingPolicy(steps: [.trim, .lowercase, .email, .withoutTag, .withoutDots])
        expectEqual(text(strict, " Ann.B+news@Example.ORG"), "annb@example.org")
        expectEqual(text(strict, "+ann@x.org"), "+ann@x.org")
    }

    @Test(
        "a claim that another version of the policy normalised is rejected, and the rejection is not kept under its id")
    func versions() throws {
        var log = ClaimLog()
        try log.define("names")
        let old = log.step("names/ann", "1")
        try log.define("names", UniqueNamespace(claimsPerOwnerMax: 5))
        let conditions = Conditions(operation: .named([1], expires: 60_000_000_000), digest: 5)
        func claim(_ step: ClaimStep) throws -> Outcome {
            try log.log.add(.conditional(conditions, .registry(.unique(.change([step])), nil)))
        }
        guard case .success(.rejected(let rejection)) = try claim(old).result else {
            throw LeaseTests.Log.NotUnderstood()
        }
        #expect((rejection.code, rejection.current) == (.stalePolicy, 2))
        let done = try claim(log.step("names/ann", "1"))
        guard case .success(.registry) = done.result else { throw LeaseTests.Log.NotUnderstood() }
        try expectEqual(claim(old).result, done.result)
    }

    @Test("changing the normalization needs paused claims, and renames them at one revision")
    func changing() throws {
        var log = ClaimLog()
        try log.define("names")
        try log.change(log.step("names/Ann", "1"), log.step("names/bob", "2"))
        try log.change(log.step("names/ROOT", "", .block(milliseconds: 0)))
        let token = try #require(log.claim("names/Ann")).token
        let name = Array("names".utf8)
        var folding = UniqueNamespace(version: 1, policy: NamingPolicy(steps: .lowercase))
        func code(_ command: UniqueCommand) -> RegistryError.Code? {
            do { try log.ask(command) } catch { return (error as? RegistryError)?.code }
            return nil
        }
        expectEqual(code(.define(UniqueDefinition(name, folding))), .stalePlan)
        expectNil(code(.standStill(namespace: name, version: 1)))
        let still = log.log.state.revision
        expectEqual(code(.standStill(namespace: name, version: 1)), .busy)
        try expectEqual(log.rejections(log.step("names/new", "3")), [1: .busy])
        try log.change(log.step("names/bob", "2", .release))
        let claims = [
            UniqueDefinition.Move(from: Array("Ann".utf8), to: Array("ann".utf8)),
            .init(from: Array("bob".utf8), to: Array("Bob".utf8)),
        ]
        let blocks = [UniqueDefinition.Move(from: Array("ROOT".utf8), to: Array("root".utf8))]
        let definition = UniqueDefinition(name, folding, standstill: still, claims: claims, blocks: blocks)
        log.log.seconds = 30
        expectEqual(code(.define(definition)), .stalePlan, "it stood still for too long")
        log.log.seconds = 29
        // Cluster time never goes back, so a new pause is needed.
        expectNil(code(.standStill(namespace: name, version: 1)))
        var again = definition
        again.standstill = log.log.state.revision
        expectNil(code(.define(again)))
        log.versions["names"] = 2
        #expect((log.claim("names/ann")?.token, log.owner("names/ann")) == (token, "1"))
        expectTrue(log.claim("names/ann")?.original == Array("Ann".utf8) && log.claim("names/Ann") == nil)
        expectTrue(log.owner("names/bob") == nil && log.owner("names/Bob") == nil)
        let rejections = try log.rejections(log.step("names/root", "1"), log.step("names/ann", "2"))
        expectEqual(rejections, [1: .quarantined, 2: .taken])
        folding.version = 1
        expectEqual(code(.define(UniqueDefinition(name, folding))), .stalePolicy)
    }

    @Test("a change of the policy loses no block, neither one that comes meanwhile nor the longer of two that meet")
    func blocksThatMove() throws {
        var log = ClaimLog()
        try log.define("names", UniqueNamespace(quarantineMilliseconds: 5_000))
        let name = Array("names".utf8)
        try log.change(log.step("names/Ann", "1"))
        try log.change(
            log.step("names/BOB", "", .block(milliseconds: 0)), log.step("names/bob", "", .block(milliseconds: 1_000)))
        try log.ask(.standStill(namespace: name, version: 1))
        let still = log.log.state.revision
        try log.change(log.step("names/Ann", "1", .release))
        func move(_ value: String) -> UniqueDefinition.Move {
            .init(from: Array(value.utf8), to: Array(value.lowercased().utf8))
        }
        let next = UniqueNamespace(version: 1, quarantineMilliseconds: 5_000, policy: NamingPolicy(steps: .lowercase))
        try log.ask(
            .define(UniqueDefinition(name, next, standstill: still, claims: [move("Ann")], blocks: [move("BOB")])))
        log.versions["names"] = 2
        log.log.seconds = 4
        try expectEqual(
            log.rejections(log.step("names/ann", "2"), log.step("names/bob", "2")), [1: .quarantined, 2: .quarantined])
        try log.change(log.step("names/ann", "1"))
        log.log.seconds = 1_000
        try expectEqual(log.rejections(log.step("names/bob", "2")), [1: .quarantined])
    }

    @Test("no change of a policy merges two claims")
    func collisions() throws {
        var log = ClaimLog()
        try log.define("names")
        try log.change(log.step("names/Ann", "1"), log.step("names/ann", "2"))
        let name = Array("names".utf8)
        try log.ask(.standStill(namespace: name, version: 1))
        let definition = UniqueDefinition(
            name, UniqueNamespace(version: 1, policy: NamingPolicy(steps: .lowercase)),
            standstill: log.log.state.revision, claims: [.init(from: Array("Ann".utf8), to: Array("ann".utf8))])
        #expect(throws: RegistryError.self) { try log.ask(.define(definition)) }
        #expect((log.owner("names/Ann"), log.owner("names/ann")) == ("1", "2"))
    }
}
