import HoldfastTestKit
import Testing

extension ServedCommands {
    @Suite struct UniqueCommandTests {
        @Test func `a name belongs to its first claimant until it is released`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                let rules = ["--steps", "trim,ascii-lowercase", "--allowed", "a-z0-9"]
                #expect(await shell.run(["unique", "configure", "users"] + rules) == .init(code: 0, output: "OK\n"))
                let claim = await shell.run("unique", "claim", "users", "Ann", "account-7")
                #expect(claim.code == 0 && claim.output.hasPrefix("claim/users/ann="))
                let late = await shell.run("unique", "claim", "users", "ANN", "account-8")
                #expect(late.code == 1 && late.output.isEmpty)
                #expect(late.errors.contains("ANN belongs to another owner (since revision "))
                #expect(late.errors.hasSuffix("Nothing was changed.\n"))
                #expect(await shell.run("unique", "get", "users", "ann") == .init(code: 0, output: "account-7\n"))
                #expect(await shell.run("unique", "transfer", "users", "ann", "account-7", "account-8").code == 0)
                #expect(await shell.run("unique", "rename", "users", "ann", "bob", "account-8").code == 0)
                #expect(await shell.run("unique", "list", "users") == .init(code: 0, output: "bob, account-8\n"))
                let foreign = await shell.run("unique", "release", "users", "bob", "account-7")
                #expect(foreign.code == 1 && foreign.errors.contains("NOT_OWNER"))
                #expect(await shell.run("unique", "release", "users", "bob", "account-8").output == "bob released\n")
                let free = await shell.run("unique", "get", "users", "bob")
                #expect(free.code == 1 && free.output.isEmpty && free.errors.contains("bob has no owner"))
                let odd = await shell.run("unique", "get", "users", "b_b", "-w", "json")
                #expect(odd.output == #"{"state":"unfit"}"# + "\n" && odd.errors.contains("has '_'"))
            }
        }

        @Test func `writes that rely on a name count as long as it is the owner's`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                _ = await shell.run("unique", "configure", "n")
                let fence = String(await shell.run("unique", "claim", "n", "a", "x").output.dropLast())
                let owner = TestShell(endpoint: server.endpoint, environment: ["HOLDFAST_FENCE": fence])
                #expect(await owner.run("put", "k", "v").code == 0)
                _ = await shell.run("unique", "release", "n", "a", "x")
                #expect(await owner.run("put", "k", "late").errors.contains("STALE_TOKEN"))
            }
        }

        @Test func `a reservation ends by itself unless it is confirmed`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                _ = await shell.run("unique", "configure", "n")
                #expect(await shell.run("unique", "claim", "n", "a", "x", "--for", "1h").code == 0)
                #expect(await shell.run("unique", "claim", "n", "a", "x", "--confirm").code == 0)
                _ = await shell.run("unique", "claim", "n", "b", "x", "--for", "1ms")
                while await shell.run("unique", "claim", "n", "b", "y").code != 0 {}
                let late = await shell.run("unique", "claim", "n", "b", "x", "--confirm")
                #expect(late.code == 1 && late.errors.contains("NOT_OWNER"))
            }
        }

        @Test func `only the given parts of a policy change, and two names are never merged`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                _ = await shell.run("unique", "configure", "n", "--claims-max", "10", "--quarantine", "1h")
                _ = await shell.run("unique", "claim", "n", "a", "x")
                _ = await shell.run("unique", "claim", "n", "A", "y")
                let change = ["unique", "configure", "n", "--steps", "ascii-lowercase"]
                let rehearsal = await shell.run(change + ["--dry-run"])
                #expect(rehearsal.code == 1 && rehearsal.output.contains("conflict: "))
                let rejected = await shell.run(change)
                #expect(rejected.code == 1 && rejected.errors.contains("EXISTS"))
                _ = await shell.run("unique", "release", "n", "A", "y")
                #expect(await shell.run(change).code == 0)
                #expect(
                    await shell.run("unique", "namespaces", "n").output
                        == "claims: 1\nsteps: ascii-lowercase\nbytes-max: 512\nclaims-max: 10\nquarantine: 1h\n")
                #expect(await shell.run("unique", "namespaces").output == "n\n")
            }
        }
    }
}
