import EtcdAPI
import HoldfastTestServer
import TestKit
import Testing
import TimeTestKit

@testable import ClientCommands
@testable import KeyCommands

/// Transaction scripts.
@Suite(.ownThread) struct ScriptTests {
    @Test func `a script has three parts`() throws {
        let text = """
            # who changed it last?
            mod("a b") > "41"
            value('k') != "it is \\"so\\""
            lease("k") = 0

            put k 'new value' --lease ab
            get "a b" --prefix

            del k

            """
        let script = try TransactionScript(text, ClientOptions()).request
        let (ab, k) = (Array("a b".utf8), Array("k".utf8))
        expectEqual(
            script.compares,
            [
                Compare(result: .greater, target: .mod, key: ab, operand: .modRevision(41)),
                Compare(result: .notEqual, target: .value, key: k, operand: .value(Array(#"it is "so""#.utf8))),
                Compare(result: .equal, target: .lease, key: k, operand: .lease(0)),
            ])
        let put = PutRequest(key: k, value: Array("new value".utf8), lease: 0xAB)
        let range = RangeRequest(key: ab, rangeEnd: Array("a c".utf8))
        expectEqual(script.success, [.init(request: .put(put)), .init(request: .range(range))])
        expectEqual(script.failure, [.init(request: .deleteRange(DeleteRangeRequest(key: k)))])
        // As saved on Windows.
        let windows = "\u{FEFF}" + text.replacing("\n", with: "\r\n")
        try expectEqual(TransactionScript(windows, ClientOptions()).request, script)
        try expectEqual(TransactionScript(text.replacing("\n", with: "\r"), ClientOptions()).request, script)
    }

    @Test(arguments: [#"{"a":"b"}"#, "mode='fast'", #"C:\new"#, "-", "it's", "\u{301}e", "a\u{FEFF}b", "`a`"])
    func `a word that begins with no quote is stored as it is`(_ value: String) throws {
        let script = try TransactionScript("\nput k \(value)\n", ClientOptions())
        let put = PutRequest(key: Array("k".utf8), value: Array(value.utf8))
        expectEqual(script.request.success, [.init(request: .put(put))])
    }

    @Test func `a comparison reads its key and value in each kind of quotes`() throws {
        let key = Array("a) b".utf8)
        for line in [#"value("a) b") = "\"""#, #"value('a) b') = '"'"#, #"value(`a) b`) = `"`"#] {
            let compares = try TransactionScript(line, ClientOptions()).request.compares
            expectEqual(compares, [Compare(result: .equal, target: .value, key: key, operand: .value([0x22]))])
        }
    }

    @Test(arguments: [Dialect.holdfast, .etcdctl])
    func `input that would be changed or left unread is rejected`(_ dialect: Dialect) async {
        for (input, problem) in [
            (Array("\nput k ".utf8) + [0xE9] + "\n\n\n".utf8, "line 2: the text is not UTF-8"),
            (Array("\nput a 1\n\n\n\nput b 2\n\n\n".utf8), "line 6: the third empty line"),
        ] {
            let result = await TestShell(endpoint: "127.0.0.1:1", input: input, dialect: dialect).run("txn")
            expectTrue(result.code == 2 && result.errors.contains(problem))
        }
    }

    @Test func `escapes are those of Go, as in etcdctl`() throws {
        try expectEqual(
            ScriptWords.split(ArraySlice(#"  "\x23\043\u00e4\xc3\xa4" '\x23' "a\tb\"" "\\""#.utf8)),
            [
                "##ää", "\\x23", "a\tb\"", "\\",
            ])
        for (text, problem) in [
            (#""\xff""#, "not valid UTF-8"), (#""\x2""#, "2 hexadecimal digits"),
            (#""\ud800""#, "4 hexadecimal digits"),
            (#""a\"#, "missing closing quote"), (#""C:\data""#, "unknown escape"), (#""\400""#, "unknown escape"),
            (#""a"b"#, "text follows a closing quote"), ("'it''s'", "text follows a closing quote"),
        ] {
            let mistake = #expect(throws: ScriptWords.Failure.self) { try ScriptWords.split(ArraySlice(text.utf8)) }
            expectEqual(mistake?.problem.contains(problem), true)
        }
    }

    @Test(arguments: [
        ("size(\"k\") = 1", 1, "invalid comparison"), ("mod(\"k\") ~ 1", 1, "invalid comparison"),
        ("mod(\"k\") = x", 1, "x is not a number"), ("\nwatch k", 2, "use get, put or del"),
        ("\n\nput 'k v", 3, "missing closing quote"), ("\nput k", 2, "put: missing VALUE"),
        ("\nget k --timeout 3s", 2, "get: --timeout is not supported in transactions"),
        ("\nput k 1\n\n\nput k 2", 5, "has ended the transaction"), ("\nput k {\"a\": 1}", 2, "unexpected argument"),
        ("\nput k v --request-id r", 2, "--request-id is not supported"), ("mod(\"k\") = 1 2", 1, "invalid comparison"),
        ("\ndel k --prefx", 2, "del: unknown flag --prefx: did you mean --prefix?"),
    ])
    func `a mistake is reported with its line`(_ text: String, _ line: Int, _ problem: String) {
        let mistake = #expect(throws: TransactionScript.Failure.self) { try TransactionScript(text, ClientOptions()) }
        expectTrue(mistake?.line == line && mistake?.problem.contains(problem) == true)
    }

    @Test func `a script is executed in one step, one way or the other`() async throws {
        try await TestServer.run { server in
            let script = "version(\"k\") = 0\n\nput k 1\nget k\n\nget k\ndel k\n"
            let shell = TestShell(endpoint: server.endpoint, input: Array(script.utf8))
            await expectEqual(shell.run("txn"), .init(code: 0, output: "SUCCESS\n\nOK\n\nk\n1\n"))
            await expectEqual(shell.run("txn"), .init(code: 0, output: "FAILURE\n\nk\n1\n\n1\n"))
            expectTrue(await shell.run("get", "k").output.isEmpty)
        }
    }
}
