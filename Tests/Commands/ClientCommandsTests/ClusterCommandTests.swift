import Holdfast
import HoldfastTestServer
import TestKit
import Testing
import TimeTestKit

@testable import ClientCommands
@testable import BenchCommands

extension ServedCommands {
    @Suite struct ClusterCommandTests {
        @Test func `a cluster of one member is healthy, and has no upgrade to finish`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                var members = ""
                // A new member accepts requests before the others know its name.
                try await eventually {
                    members = await shell.run("member", "list").output
                    return !members.contains("unstarted")
                }
                expectTrue(members.contains(", started, ") && members.hasSuffix(", false\n"))
                let check = await shell.run("check")
                expectTrue(check.code == 0 && check.output.hasPrefix("ok: 1 member, led by "))
                #expect(
                    await shell.run("endpoint", "health").output.hasPrefix(
                        "\(server.endpoint) is healthy: successfully committed proposal: took = "))
                await retryWithLongerTimes(from: .milliseconds(500)) { timeout in
                    let status = await shell.run(
                        "endpoint", "status", "--endpoints", "\(server.endpoint),127.0.0.1:1", "--timeout",
                        timeout.asArgument)
                    expectEqual(status.code, 1)
                    return status.output.hasPrefix("\(server.endpoint), ")
                        && status.errors.contains("127.0.0.1:1: no member can be reached")
                }
                await expectEqual(shell.run("alarm", "list"), .init(code: 0, output: ""))
                await expectEqual(shell.run("alarm", "disarm"), .init(code: 0, output: ""))

                let finished = await shell.run("upgrade", "finish")
                expectTrue(
                    finished.code == 0 && finished.output.hasPrefix("feature level 7: no upgrade is in progress\n"))
                await expectEqual(shell.run("upgrade", "status"), finished)
                #expect(await shell.run("upgrade", "status", "-w", "json").output.hasPrefix(#"{"feature_level":7,"#))
            }
        }

        @Test func `a member can be added and removed`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                let url = "http://127.0.0.1:9"
                let added = await shell.run("member", "add", "m9", "--peer-urls", url, "--learner")
                expectTrue(
                    added.code == 0
                        && added.output.contains("holdfast serve --name m9 --initial-cluster-state existing"))
                #expect(added.output.contains("m9=\(url)"))
                let id = String(added.output.split(separator: " ")[1])
                let check = await shell.run("check")
                expectTrue(check.code == 1 && check.output.contains("was added but never started"))
                #expect(
                    await shell.run("member", "remove", "nobody").errors.contains(
                        "member nobody does not exist. Members: "))
                #expect(await shell.run("member", "promote", id).errors.contains("Nothing was changed."))
                let removed = await shell.run("member", "remove", id)
                // Like etcdctl, the command pads the random ID with spaces to 16 characters.
                let padded = String(repeating: " ", count: 16 - id.count) + id
                #expect(removed.output.hasPrefix("Member \(padded) removed from cluster "), "\(removed.errors)")
                await expectEqual(shell.run("check").code, 0)
            }
        }

        @Test func `a cluster in which no member responds is critical`() async {
            let check = await TestShell(endpoint: "127.0.0.1:1").run("check", "--timeout", "1s")
            expectTrue(check.code == 2 && check.output.hasPrefix("critical: no member responds: "))
        }

        @Test func `a lease takes its keys with it`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                await expectEqual(
                    shell.run("lease", "grant", "600", "--id", "abc").output,
                    "lease 0000000000000abc granted with TTL(600s)\n")
                await expectEqual(shell.run("put", "k", "v", "--lease", "abc").code, 0)
                #expect(
                    await shell.run("lease", "timetolive", "abc", "--keys").output.hasSuffix(
                        "s), attached keys([k])\nk\n"))
                await expectEqual(
                    shell.run("lease", "keep-alive", "abc", "--once").output,
                    "lease 0000000000000abc keepalived with TTL(600)\n")
                await expectEqual(shell.run("lease", "list").output, "0000000000000abc\n")
                await expectEqual(shell.run("lease", "revoke", "abc").code, 0)
                expectTrue(await shell.run("get", "k").output.isEmpty)
                let gone = await shell.run("lease", "timetolive", "abc")
                expectTrue(gone.code == 1 && gone.errors.contains("lease abc does not exist"))
            }
        }

        @Test func `a measurement counts what it did, and leaves nothing behind`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                for workload in Workload.allCases {
                    let result = await shell.run(
                        "bench", workload.rawValue, "--total", "20", "--keys", "5", "--connections", "2")
                    expectTrue(result.code == 0 && result.output.hasPrefix("\(workload.rawValue): 20 done in "))
                }
                let compared = await shell.run(
                    "bench", "compare", "put", "--with", server.endpoint, "--total", "20", "--json")
                expectTrue(compared.code == 0 && compared.output.contains(#""ratios":{"a second":"#))
                await expectEqual(shell.run("get", "", "--prefix", "--count-only").output, "0\n")
                expectTrue(await shell.run("lease", "list").output.isEmpty)
                #expect(await !shell.run("topic", "list").output.contains("holdfast-bench"))
                expectTrue(await shell.run("unique", "list", Workload.namespace).output.isEmpty)
            }
        }
    }
}
