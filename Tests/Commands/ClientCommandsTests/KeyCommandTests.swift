import HoldfastTestServer
import Testing

extension ServedCommands {
    @Suite struct KeyCommandTests {
        @Test func `what is put is read back, in every form`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                #expect(await shell.run("put", "b", "2") == .init(code: 0, output: "OK\n"))
                #expect(await shell.run("put", "b", "two", "--prev-kv") == .init(code: 0, output: "OK\nb\n2\n"))
                #expect(await shell.run("put", "a", "one").code == 0)
                #expect(await shell.run("get", "b") == .init(code: 0, output: "b\ntwo\n"))
                #expect(await shell.run("get", "", "--prefix") == .init(code: 0, output: "a\none\nb\ntwo\n"))
                #expect(await shell.run("get", "a", "b").output == "a\none\n")
                #expect(await shell.run("get", "b", "--print-value-only").output == "two\n")
                #expect(await shell.run("get", "", "--prefix", "--keys-only").output == "a\nb\n")
                #expect(await shell.run("get", "a", "--from-key", "--count-only").output == "2\n")
                #expect(await shell.run("get", "", "--prefix", "--limit=1").output == "a\none\n")
                #expect(await shell.run("get", "b", "--rev", "2").output == "b\n2\n")
                let json = await shell.run("get", "b", "-w", "json").output
                #expect(json.hasPrefix(#"{"header":{"cluster_id":"#) && json.contains(#","revision":4,"raft_term":"#))
                #expect(
                    json.hasSuffix(
                        #""kvs":[{"key":"Yg==","create_revision":2,"mod_revision":3,"version":2,"value":"dHdv"}],"count":1}"#
                            + "\n"))
                #expect(await shell.run("get", "nothing") == .init(code: 0, output: ""))
                #expect(await shell.run("del", "a", "--prev-kv") == .init(code: 0, output: "1\na\none\n"))
                #expect(await shell.run("del", "a") == .init(code: 0, output: "0\n"))

                let rejected = await shell.run("put", "e")
                #expect(rejected.code == 2 && rejected.errors.contains("standard input is empty. Nothing was changed."))
                #expect(await shell.run("put", "e", "").code == 0)
                #expect(await shell.run("get", "e").output == "e\n\n")
            }
        }

        @Test func `any bytes survive, from standard input and in digits`() async throws {
            try await TestServer.run { server in
                let bytes: [UInt8] = [0, 0xFF, 0x0A, 0x80]
                let shell = TestShell(endpoint: server.endpoint, input: bytes)
                #expect(await shell.run("put", "--hex", "00ff").code == 0)
                #expect(await shell.run("get", "--hex", "00FF").output == "00ff\n00ff0a80\n")
                #expect(await shell.run("get", "--base64", "AP8=").output == "AP8=\nAP8KgA==\n")
                #expect(await shell.run("put", "--hex", "01", "0").code == 2)
            }
        }

        @Test func `a key is changed only if it is as expected`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                #expect(await shell.run("cas", "k", "--missing", "1").output == "OK\n")
                let second = await shell.run("cas", "k", "--missing", "2")
                #expect(second.code == 1 && second.output.isEmpty)
                #expect(
                    second.errors.contains("k is not as expected: it has been 1 since revision 2\nNothing was changed.")
                )
                #expect(await shell.run("cas", "k", "--expect", "1", "2").code == 0)
                #expect(await shell.run("cas", "k", "--rev", "2", "3").code == 1)
                #expect(await shell.run("cas", "k", "--rev", "3", "3").code == 0)
                #expect(await shell.run("get", "k", "--print-value-only").output == "3\n")
            }
        }
    }
}
