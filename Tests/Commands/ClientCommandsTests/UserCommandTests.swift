import HoldfastTestServer
import Testing

extension ServedCommands {
    @Suite struct UserCommandTests {
        @Test func `roles define which keys users may read and write`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                #expect(await shell.run("user", "add", "ann:secret").output == "User ann created\n")
                #expect(await shell.run("role", "add", "reader").output == "Role reader created\n")
                let permit = ["role", "grant-permission", "reader"]
                #expect(await shell.run(permit + ["read", "config/", "--prefix"]).output == "Role reader updated\n")
                #expect(await shell.run(permit + ["readwrite", "k"]).code == 0)
                #expect(await shell.run(permit + ["write", "x", "--from-key"]).code == 0)
                #expect(
                    await shell.run("role", "get", "reader").output == """
                        Role reader
                        KV Read:
                        \t[config/, config0) (prefix config/)
                        \tk
                        KV Write:
                        \tk
                        \t[x, <open ended>

                        """)
                #expect(await shell.run("user", "grant-role", "ann", "reader").code == 0)
                #expect(await shell.run("user", "get", "ann").output == "User: ann\nRoles: reader\n")
                #expect(
                    await shell.run("role", "revoke-permission", "reader", "k").output
                        == "Permission of key k is revoked from role reader\n")
                #expect(
                    await shell.run("role", "get", "reader", "-w", "json").output.hasSuffix(
                        #""perm":[{"key":"Y29uZmlnLw==","range_end":"Y29uZmlnMA=="},{"permType":1,"key":"eA==","range_end":"AA=="}],"role":"reader"}"#
                            + "\n"))
                #expect(
                    await shell.run("role", "revoke-permission", "reader", "x", "--from-key").output
                        == "Permission of range [x, <open ended> is revoked from role reader\n")
                #expect(await shell.run("user", "get", "ann", "--detail").output.contains("\tk\n") == false)
                #expect(await shell.run("user", "revoke-role", "ann", "reader").code == 0)
                #expect(await shell.run("user", "get", "ann").output == "User: ann\nRoles:\n")
                #expect(await shell.run("role", "delete", "reader").output == "Role reader deleted\n")
                #expect(await shell.run("role", "list").output.contains("reader") == false)
                #expect(await shell.run("user", "delete", "ann").output == "User ann deleted\n")
                #expect(await shell.run("user", "list") == .init(code: 0, output: ""))
            }
        }

        @Test func `once authentication is enabled, clients must log in`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                let early = await shell.run("auth", "enable")
                #expect(early.code == 1 && early.errors.contains("holdfast user add root"))
                let typist = TestShell(endpoint: server.endpoint, secrets: ["one", "other", "secret", "secret"])
                #expect(await typist.run("user", "add", "root").errors.contains("the two passwords differ"))
                #expect(await typist.run("user", "add", "root").code == 0)
                #expect(await shell.run("auth", "enable").output == "Authentication Enabled\n")
                #expect(
                    await shell.run("auth", "status").output.hasPrefix("Authentication Status: true\nAuthRevision: "))
                #expect(await shell.run("put", "k", "v").code == 1)
                let root = TestShell(
                    endpoint: server.endpoint, input: Array("new\n".utf8), environment: ["HOLDFAST_USER": "root:secret"]
                )
                #expect(await root.run("put", "k", "v").code == 0)
                let requested = TestShell(endpoint: server.endpoint, secrets: ["secret", "wrong"])
                #expect(await requested.run("get", "k", "--user", "root").output == "k\nv\n")
                #expect(await requested.run("get", "k", "--user", "root").code == 1)
                #expect(
                    await requested.run("get", "k", "--user", "root").errors.contains("missing password of root"))
                #expect(await root.run("user", "passwd", "root").output == "Password updated\n")
                #expect(await root.run("put", "k", "v").code == 1)
                #expect(await shell.run("auth", "disable", "--user", "root:new").output == "Authentication Disabled\n")
                #expect(await shell.run("put", "k", "v").code == 0)
            }
        }
    }
}
