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
