import Determinism
import HoldfastTestServer
import TestKit
import Testing
import TimeTestKit

@testable import Holdfast

/// Many workers, many taken items, and large items.
@Suite(.serialized, .ownThread, .ownTime(.seconds(600))) struct QueueSizeTests {
    private struct Broken: Error {}

    @Test(arguments: [UInt64(1), 2])
    func `the oldest free item is found among many taken ones`(seed: UInt64) async throws {
        try await withCalls { client, calls in
            var (random, time) = (SplitMix64(seed: seed), 0x1000_0000_0000_0000)
            let ids = (0..<sized(1_000, long: 3_000)).map { _ in
                time += 1 + random.draw(below: seed == 1 ? 1 << 20 : 3)
                return "t\(String(time, radix: 16))" + (seed == 1 ? "0123456789abcdef" : "")
            }
            let free = Set((0..<6).map { _ in ids[random.draw(below: ids.count)] } + ids.suffix(5))
            for first in stride(from: 0, to: ids.count, by: 50) {
                _ = try await client.transaction {
                    $0.then {
                        for id in ids[first..<first + 50] {
                            $0.put("q/\(id)", "")
                            if !free.contains(id) { $0.put("q.taken/\(id)", "") }
                        }
                    }
                }
            }
            let queue = seed == 1 ? client.queue("q") : client.queue("q").withOwnIDs()
            let back = try #require(ids.first { !free.contains($0) && $0 > ids[ids.count / 2] })
            let seen = Record<String>()
            try await client.withSession(timeToLive: .seconds(3_600)) { session in
                for _ in free { try await queue.workOnce(in: session) { seen.add($0.id) } }
                try await client.delete("q.taken/\(back)")
                try await queue.workOnce(in: session) { seen.add($0.id) }
            }
            expectEqual(seen.all, free.sorted() + [back])
            expectEqual(calls.all.count { $0.hasSuffix("/Take") }, seen.all.count)
        }
    }

    @Test func `the largest item can fail, be retried and be discarded`() async throws {
        try await withTestServer { client in
            let queue = client.queue("q")
            var size = 1_572_864
            while try await failure(of: { try await queue.put(Value([UInt8](repeating: 120, count: size))) }) != nil {
                size -= 32
            }
            try await queue.put("small")
            try await client.withSession(timeToLive: .seconds(3_600)) { session in
                for retrying in [true, false] {
                    for _ in 0..<2 { try await queue.workOnce(in: session, .init(attempts: 1)) { _ in throw Broken() } }
                    let (status, failed) = (try await queue.status(), try await queue.failedItems())
                    expectEqual([status.waiting, status.taken, status.failed], [0, 0, 2])
                    expectTrue(
                        failed.map(\.value.bytes.count) == [size, 5] && failed.allSatisfy { $0.reason == "Broken()" })
                    try await queue.removeFailed(retrying: retrying)
                }
            }
            try await expectEqual(client.count(.all).content, 0)
        }
    }

    @Test func `a queue is counted, and its failed items are listed, over several pages`() async throws {
        try await withTestServer { client in
            let keys = (0..<6_200).map { Key("q\($0 < 1_100 ? ".failed" : "")/\(10_000 + $0)") }
            for first in stride(from: 0, to: keys.count, by: 100) {
                _ = try await client.transaction {
                    $0.then { for key in keys[first..<first + 100] { $0.put(key, "") } }
                }
            }
            let queue = client.queue("q").withOwnIDs()
            let status = try await queue.status()
            expectEqual([status.waiting, status.taken, status.failed], [5_100, 0, 1_100])
            try await expectEqual(queue.failedItems(limit: 1_050).map(\.id), (10_000..<11_050).map { "\($0)" })
        }
    }

    @Test func `each failed item is retried once beside a worker that fails it again`() async throws {
        try await withTestServer { client in
            let (queue, seen) = (client.queue("q"), Record<Value>())
            for number in 0..<120 { try await queue.put("\(number)") }
            try await during({
                try await queue.work(.init(attempts: 1), timeToLive: .seconds(3_600)) { item in
                    seen.add(item.value)
                    throw Broken()
                }
            }) {
                try await eventually { try await queue.status().failed == 120 }
                try await queue.removeFailed(retrying: true)
                try await eventually { try await queue.status().failed == 120 }
            }
            expectEqual(Dictionary(grouping: seen.all) { $0 }.values.map(\.count), Array(repeating: 2, count: 120))
        }
    }

    @Test func `a retry frees an item that was copied without the lease of its mark`() async throws {
        try await withTestServer { client in
            for key: Key in ["q/t1", "q.taken/t1"] { try await client.put(key, "x") }
            try await client.queue("q").withOwnIDs().removeFailed(retrying: true)
            try await expectEqual(client.queue("q").withOwnIDs().status().waiting, 1)
        }
    }

    @Test func `the token of an item is valid only during its attempt`() async throws {
        try await withTestServer { client in
            let queue = client.withPrefix("app/").queue("a b")
            try await queue.put("job")
            func write(_ token: FencingToken) async throws -> HoldfastError.Code? {
                try await Task.detachedOnOwnThread {
                    try await failure {
                        _ = try await withFencingTokens([token]) { try await client.put("result", "") }
                    }?.code
                }.value
            }
            var tokens: [FencingToken] = []
            try await client.withSession(timeToLive: .seconds(3_600)) { session in
                for _ in 0..<2 {
                    try await queue.workOnce(in: session, .init(delay: .zero)) { item in
                        try await expectNil(write(item.token))
                        for old in tokens {
                            expectTrue(try await write(old) == .staleToken && old.number < item.token.number)
                        }
                        tokens.append(item.token)
                        throw Broken()
                    }
                }
            }
            expectEqual(tokens.count, 2)
        }
    }

    @Test func `a group commits a message once, whatever its number of partitions`() async throws {
        try await withCalls { client, calls in
            let (topic, seen) = (client.topic("events"), Record<Int64>())
            try await topic.createIfMissing()
            try await during({
                try await topic.consume(inGroup: "group", partitions: 256, timeToLive: .seconds(3_600)) {
                    seen.add($0.offset)
                }
            }) {
                // Each partition stores its position once, when it is new.
                try await eventually { try await topic.status().consumers.count == 256 }
                for number: Int64 in 1...10 {
                    try await topic.publish("message")
                    try await eventually { try await topic.status().consumers["group/\(number)-of-256"] == number + 1 }
                }
                expectTrue(calls.all.count { $0.hasSuffix("/Commit") } <= 256 + 10 && seen.all == Array(1...10))
            }
        }
    }

    /// `body` also gets the methods of all calls that have ended.
    private func withCalls(_ body: (HoldfastClient, Record<String>) async throws -> Void) async throws {
        try await TestServer.run { server in
            let calls = Record<String>()
            var configuration = try HoldfastClient.Configuration.forTests(server.endpoint)
            configuration.hooks.measure = { calls.add($0.method) }
            try await HoldfastClient.connected(with: configuration) { try await body($0, calls) }
        }
    }
}
