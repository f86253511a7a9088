import Holdfast
import HoldfastTestServer
import Testing
import TimeTestKit

@Suite(.ownThread, .ownTime(.seconds(600))) struct ConsumerTests {
    private struct Rejected: Error {}

    @Test func `no commit passes a batch whose own commit has failed`() async throws {
        try await withTestServer { client in
            let topic = client.topic("orders")
            try await topic.configure()
            try await topic.publish(["a", "b"] as [Value])
            try await topic.withConsumer("counter", timeToLive: .seconds(600)) { consumer in
                _ = try await consumer.next(atMost: 1)
                await #expect(throws: Rejected.self) { try await consumer.commit { _ in throw Rejected() } }
                #expect(try await failure { _ = try await consumer.next() }?.code == .failedPrecondition)
                try await consumer.commit { $0.put("done", "a") }
                #expect(try await consumer.next()?.map(\.value) == ["b"])
            }
        }
    }

    @Test func `a new consumer keeps its first batch if the commit of its position is cancelled`() async throws {
        try await TestServer.run { server in
            let commits = Record<String>()
            var configuration = try HoldfastClient.Configuration.forTests(server.endpoint)
            configuration.hooks.trace = { method in
                guard method.hasSuffix("/Commit") else { return nil }
                if commits.all.isEmpty { withUnsafeCurrentTask { $0?.cancel() } }
                commits.add(method)
                return nil
            }
            try await HoldfastClient.connected(with: configuration) { client in
                let topic = client.topic("orders")
                try await topic.configure()
                try await topic.publish(["a", "b"] as [Value])
                try await topic.withConsumer("counter", timeToLive: .seconds(600)) { consumer in
                    let cancelled = Task { try await consumer.next(atMost: 1) }
                    await #expect(throws: (any Error).self) { try await cancelled.value }
                    let batch = try await consumer.next(atMost: 1)
                    #expect(batch?.map(\.value) == ["a"])
                }
            }
        }
    }

    @Test func `a transaction for messages that are committed already fails`() async throws {
        try await withTestServer { client in
            let topic = client.topic("orders")
            try await topic.configure()
            try await topic.publish(["a", "b"] as [Value])
            try await topic.withConsumer("counter", timeToLive: .seconds(600)) { consumer in
                let write = { try await failure { try await consumer.commit { $0.put("done", "again") } }?.code }
                #expect(try await write() == .failedPrecondition)
                _ = try await consumer.next(atMost: 1)
                try await consumer.commit { $0.put("done", "a") }
                #expect(try await write() == .failedPrecondition)
                _ = try await consumer.next(atMost: 1)
                try await consumer.commit()
                #expect(try await write() == .failedPrecondition)
                try await consumer.commit()
            }
            #expect(try await client.pairs(.key("done")) == ["done=a"])
        }
    }
}
