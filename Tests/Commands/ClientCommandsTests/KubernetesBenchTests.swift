import HoldfastTestServer
import LinuxSystem
import TestKit
import Testing

@testable import ClientCommands
@testable import BenchCommands

@Suite struct KubernetesScheduleTests {
    @Test func `in five minutes each node renews its lease 30 times, reports once and has one pod`() {
        let steps = Array(KubernetesSchedule(KubernetesMix(nodes: 50), until: .seconds(300)))
        let counts = KubernetesMix.Activity.allCases.map { activity in steps.count { $0.activity == activity } }
        expectEqual(counts, [1_500, 50, 50, 30])
        expectTrue(zip(steps, steps.dropFirst()).allSatisfy { $0.due <= $1.due })
    }

    @Test func `a cluster keeps up only with quick calls and events, and if nothing fails or is left out`() {
        var good = KubernetesCounts()
        good.activities[.pod, default: BenchCounts()].latencies.record(.milliseconds(90))
        var bad = Array(repeating: good, count: 4)
        bad[0].activities[.leaseRenewal, default: BenchCounts()].latencies.record(.milliseconds(110))
        bad[1].events.latencies.record(.milliseconds(110))
        bad[2].events.fail(CancellationError())
        bad[3].missed = 1
        expectTrue(good.keepsUp && !bad.contains { $0.keepsUp })
    }
}

extension ServedCommands {
    @Suite struct KubernetesBenchTests {
        @Test func `the calls of Kubernetes succeed, and leave nothing behind`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                let result = await shell.run(
                    "bench", "kubernetes", "--nodes", "60", "--api-servers", "1", "--time", "100ms", "-w", "json")
                // `.ci/package` looks for these words too.
                expectEqual(result.errors.hasPrefix("This build is not optimised"), BuildKind.current == .debug)
                // On a busy machine it may not keep up, and leave out what is late.
                let isComplete = result.output.contains(#""missed":0,"#)
                expectTrue(!isComplete || result.output.contains(#""pods_and_events":{"operations":16,"failed":0,"#))
                #expect(result.output.contains(#""lease_renewals":{"operations":"#))
                await expectEqual(shell.run("get", "", "--prefix", "--count-only").output, "0\n")
                expectTrue(await shell.run("lease", "list").output.isEmpty)
            }
        }
    }
}
