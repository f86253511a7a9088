import MVCC
import TestKit
import Testing

@testable import Coordination

@Suite struct UniqueUnicodeTests {
    private let policy = NamingPolicy(steps: [.unicode, .lookalike], reserved: Array("Admin\nhelp".utf8))

    private func rejection(_ value: String, by policy: NamingPolicy) -> String? {
        do {
            _ = try policy.admitted(Array(value.utf8))
            return nil
        } catch {
            return error.reason
        }
    }

    private func log(quarantine: UInt64 = 0) throws -> ClaimLog {
        var log = ClaimLog()
        try log.define("users", UniqueNamespace(quarantineMilliseconds: quarantine, policy: policy))
        return log
    }

    private func step(_ typed: String, _ owner: String, in log: ClaimLog, _ action: ClaimStep.Action? = nil) throws
        -> ClaimStep
    {
        let forms = try policy.forms(of: Array(typed.utf8))
        var step = log.step("users/x", owner, action ?? .claim(original: Array(typed.utf8), .init(), metadata: []))
        (step.name.value, step.lookalikes) = (forms.value, forms.lookalikes)
        return step
    }

    @Test(
        "a name that cannot be claimed has a reason",
        arguments: [
            ("a\u{7}b", "has the control character U+0007"), ("a\u{2028}b", "has the control character U+2028"),
            ("a\u{2065}", "has U+2065, which Unicode 15.0.0 has not assigned"), ("a\u{FFFD}", "is not valid UTF-8"),
            ("\u{200B} ", "has only white space and invisible characters"), ("\u{FF41}DMIN", "is a reserved word"),
            ("heIp", "looks like a reserved word"), ("ADMlN", "looks like a reserved word"),
            (String(repeating: "\u{301}", count: 300), "has more than 512 bytes"),
            ("\u{430}nn", "mixes the scripts Cyrillic and Latin"),
            (String(repeating: "\u{FDFA}", count: 20), "has more than 512 bytes when it is normalized"),
            ("\tJos\u{E9}\u{A0}\n", nil),
        ])
    func rejected(value: String, reason: String?) { expectEqual(rejection(value, by: policy), reason) }

    @Test("allowed takes scripts beside characters")
    func allowed() {
        let policy = NamingPolicy(steps: .unicode, allowed: Array("Latin, greek,0-9._-".utf8))
        expectTrue(rejection("Zo\u{EB}_7x\u{301}", by: policy) == nil && rejection("\u{3B1}\u{3B2}", by: policy) == nil)
        expectEqual(rejection("\u{436}", by: policy)?.hasPrefix("has U+0436, and only"), true)
        expectEqual(rejection("a,b", by: policy)?.hasPrefix("has ',', and only"), true)
        expectNil(policy.problem)
        expectEqual(
            NamingPolicy(steps: .unicode, allowed: Array("Cyrilic".utf8)).problem?.contains("not a script"), true)
        expectEqual(NamingPolicy(allowed: Array("Latin".utf8)).problem?.contains("requires the step unicode"), true)
        #expect(NamingPolicy(steps: .lookalike).problem != nil)
    }

    @Test(
        "of two names that look alike only the first can be claimed, until it is released",
        arguments: [
            ["Jos\u{E9}", "JOSE\u{301}\u{A0}"], ["PayPaI", "paypal"], ["user10", "userlo"], ["user1o", "userl0"],
            ["\u{41D}\u{41E}\u{41C}\u{415}", "home"], ["modern", "modem"],
        ], [false, true])
    func collisions(pair: [String], isReversed: Bool) throws {
        var log = try log()
        let (first, second) = isReversed ? (pair[1], pair[0]) : (pair[0], pair[1])
        try log.change(step(first, "ann", in: log))
        try log.reopen()
        try expectEqual(log.rejections(step(second, "bob", in: log)), [1: .taken])
        try log.change(step(first, "ann", in: log, .release))
        expectEqual(log.keys, [])
        try expectEqual(log.rejections(step(second, "bob", in: log)), [:])
    }

    @Test("names that look different stay apart, until one is typed so that it looks like the other")
    func otherSpelling() throws {
        var log = try log()
        try log.change(step("mail", "ann", in: log), step("mall", "bob", in: log))
        try expectEqual(log.rejections(step("maIl", "ann", in: log)), [1: .taken])
    }

    @Test("a quarantine and a block count for names that look alike")
    func blocks() throws {
        var log = try log(quarantine: 60_000)
        try log.change(step("user1", "ann", in: log))
        try log.change(step("user1", "ann", in: log, .release), step("r00t", "", in: log, .block(milliseconds: 0)))
        try expectEqual(
            log.rejections(step("userl", "bob", in: log), step("root", "bob", in: log)),
            [
                1: .quarantined, 2: .quarantined,
            ])
        try expectEqual(log.rejections(step("userl", "ann", in: log)), [:])
        try log.change(step("r00t", "", in: log, .unblock))
        try expectEqual(log.rejections(step("root", "bob", in: log)), [:])
    }

    @Test("what an earlier spelling looked like is in quarantine")
    func earlierSpelling() throws {
        var log = try log(quarantine: 60_000)
        for spelling in ["Ian", "ian"] { try log.change(step(spelling, "ann", in: log)) }
        try expectEqual(log.rejections(step("lan", "bob", in: log)), [1: .quarantined])
    }

    @Test("the new steps wait for their feature level, and other commands do not")
    func featureLevel() throws {
        let log = try log()
        func level(_ command: UniqueCommand) -> UInt32 {
            CommandSet.current.levelNeeded(by: Command.registry(.unique(command), nil).encode()[...])
        }
        expectEqual(level(.define(UniqueDefinition([97], UniqueNamespace(policy: policy)))), 5)
        try expectEqual(level(.change([step("user1", "ann", in: log)])), 5)
        expectEqual(level(.define(UniqueDefinition([97], UniqueNamespace()))), 2)
    }
}
