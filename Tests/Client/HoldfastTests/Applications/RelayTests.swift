import Holdfast
import HoldfastTestServer
import TestKit
import Testing
import TimeTestKit

@Suite(.ownThread) struct RelayTests {
    private struct Refusal: Error {}

    private func withClusters(_ body: (HoldfastClient, HoldfastClient) async throws -> Void) async throws {
        try await withTestServer { source in try await withTestServer { try await body(source, $0) } }
    }

    @Test func `a transaction publishes only if it commits, and knows the offsets`() async throws {
        try await withTestServer { client in
            for name in ["t", "other"] { try await client.topic(name).configure() }
            var attempts = 0
            let sent = try await client.withPrefix("p/").transaction { scope in
                attempts += 1
                _ = try await scope.get("k")
                if attempts == 1 { try await client.put("p/k", "changed") }
                scope.put("k", "v")
                return [scope.publish("a", to: "t"), scope.publish("b", to: "t")]
            }
            expectTrue(attempts == 2 && sent.map(\.offset) == [1, 2])
            let error = try await failure {
                try await client.transaction { scope in for name in ["t", "other"] { scope.publish("c", to: name) } }
            }
            expectEqual(error?.code, .invalidArgument)
            try await expectEqual(client.topic("t").status().messages, 2)
            try await expectEqual(client.pairs(.prefix("p/")), ["p/k=v"])
        }
    }

    @Test func `a relay ends exactly at the message that fails, also if its messages are too much for one transaction`()
        async throws
    {
        try await withClusters { source, destination in
            try await source.topic("t").configure()
            try await source.topic("t").publish((1...12).map { Value("\($0)") })
            let relay = source.topic("t").relay(to: destination)
            await #expect(throws: Refusal.self) {
                try await relay.run { message, scope in
                    guard message.offset != 10 else { throw Refusal() }
                    for part in 0..<50 { scope.put("k/\(message.offset)/\(part)", "") }
                }
            }
            try await expectEqual(relay.position(), 10)
            try await expectEqual(destination.count(.prefix("k/")).content, 9 * 50)
            try await relay.wait(for: 9)
        }
    }

    @Test func `a relay without a position needs an explicit start for a target with messages`() async throws {
        try await withClusters { source, destination in
            for client in [source, destination] {
                try await client.topic("t").configure()
                try await client.topic("t").publish("a", "b")
            }
            let relay = source.topic("t").relay(to: destination)
            try await expectEqual(failure { try await relay.copy() }?.code, .exists)
            try await expectEqual(failure { try await relay.reset() }?.code, .exists)
            try await expectNil(relay.position())
            try await relay.reset(to: .offset(2))
            try await during({ try await relay.copy() }) { try await relay.wait(for: 2) }
            try await expectEqual(destination.topic("t").status().messages, 3)
            try await destination.topic("t").delete()
            try await expectEqual(failure { try await relay.copy() }?.code, .notFound)
        }
    }

    @Test func `a relay in a program under a lock of its source copies`() async throws {
        try await withTestServer { parent in
            try await parent.topic("t").configure()
            try await parent.topic("t").publish("a", "b")
            try await TestServer.run { second in
                try await parent.withLock("job", timeToLive: .seconds(600)) { lock in
                    var configuration = try HoldfastClient.Configuration.forTests(second.endpoint)
                    configuration.fencingTokens = [lock.token]
                    try await HoldfastClient.connected(with: configuration) { destination in
                        let relay = parent.topic("t").relay(to: destination)
                        try await relay.reset(to: .oldest)
                        try await during({ try await relay.copy() }) { try await relay.wait(for: 2) }
                    }
                }
            }
        }
    }

    @Test func `a relay does not continue with the same offsets of another cluster`() async throws {
        try await withClusters { source, destination in
            try await withTestServer { other in
                for client in [source, other] {
                    try await client.topic("t").configure()
                    try await client.topic("t").publish("a", "b")
                }
                try await source.topic("t").relay(to: destination).reset(to: .offset(2))
                let relay = other.topic("t").relay(to: destination)
                try await expectEqual(failure { try await relay.copy() }?.code, .failedPrecondition)
                try await expectEqual(failure { try await relay.wait(for: 1) }?.code, .failedPrecondition)
                try await expectEqual(relay.reset(to: .oldest), 1)
                try await during({ try await relay.copy() }) { try await relay.wait(for: 2) }
                try await expectEqual(destination.topic("t").status().messages, 2)
            }
        }
    }
}
