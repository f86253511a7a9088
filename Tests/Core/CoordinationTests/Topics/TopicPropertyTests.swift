import Bytes
import MVCC
import MVCCTestKit
import TestKit
import Testing

@testable import Coordination

/// Compares topics with the simplest model: one list of all published messages.
@Suite struct TopicPropertyTests {
    struct Published: Equatable {
        var topic: Topic
        var offset: Int64
        var payload: [UInt8]
        var isKept = true
    }

    struct World {
        var log = LeaseTests.Log()
        var published: [Published] = []
        var retention: [Topic: TopicRetention] = [:]
    }

    struct Subscriber {
        var reader: TopicReader
        var next: [Topic: Int64]
    }

    static let topics = ["a", "b", "c"].compactMap { Topic(Array($0.utf8)) }

    /// Counts how often the tested situations occurred.
    struct Seen: Equatable {
        var (delivered, gone, restores, snapshots) = (0, 0, 0, 0)
    }

    @Test(
        "every subscriber receives one order without gaps or duplicates, through trims, snapshots and restores",
        arguments: seeds(0..<6 as Range<UInt64>))
    func random(eights: UInt64) throws {
        var seen = Seen()
        for seed in eights * 8..<eights * 8 + 8 {
            try run(seed, &seen)
        }
        expectTrue(seen.delivered > 500 && seen.gone > 10 && seen.restores > 10 && seen.snapshots > 10, "\(seen)")
    }

    private func run(_ seed: UInt64, _ seen: inout Seen) throws {
        var (random, world) = (Seeded(seed), World())
        var subscribers: [Subscriber] = []
        var (backup, highest) = (world, [Topic: Int64]())
        for _ in 0..<300 {
            let topic = random.pick(Self.topics)
            switch random.below(40) {
            case 0: try delete(topic, &world, &subscribers)
            case 1...3: try configure(topic, &world, &random)
            case 4:
                world.log.state = try reopened(world.log.state)
                seen.snapshots += 1
            case 5: backup = world
            case 6 where random.oneIn(2):
                seen.restores += 1
                world = backup
                world.log.state = try backup.log.state.restored(from: SHA256.of([1]), raisedBy: 0)
                subscribers.removeAll { $0.next.keys.contains { world.retention[$0] == nil } }
                backup = world
            case 7...9: try subscribe(&subscribers, world, &random)
            case 10...20 where !subscribers.isEmpty:
                let index = random.below(subscribers.count)
                if let count = try read(&subscribers[index], world, bytesMax: 1 + random.below(300)) {
                    seen.delivered += count
                } else {
                    subscribers.remove(at: index)
                    seen.gone += 1
                }
            default: try publish(topic, &world, &highest, &random)
            }
            world.log.seconds += UInt64(random.below(3))
        }
    }

    private func reopened(_ state: CoordinationState) throws -> CoordinationState {
        var (encoder, decoder) = (StateSnapshotEncoder(state), StateSnapshotDecoder())
        while let bytes = encoder.next(bytesMax: 1_000) { _ = decoder.add(bytes) }
        return try #require(decoder.state)
    }

    private func publish(
        _ topic: Topic, _ world: inout World, _ highest: inout [Topic: Int64], _ random: inout Seeded
    ) throws {
        let payloads = (0..<(1 + random.below(4))).map { _ in
            [UInt8](repeating: UInt8(random.below(256)), count: random.below(20))
        }
        guard world.retention[topic] != nil else {
            try expectEqual(world.log.rejection(.publish(topic, payloads))?.code, .notFound)
            return
        }
        guard case .published(let first) = try world.log.ask(.publish(topic, payloads)) else {
            Issue.record("not published")
            return
        }
        #expect(first > highest[topic] ?? 0, "an offset is given out once, whatever was restored or deleted")
        for (index, payload) in payloads.enumerated() {
            world.published.append(Published(topic: topic, offset: first + Int64(index), payload: payload))
        }
        highest[topic] = first + Int64(payloads.count) - 1
        try followTrim(of: topic, &world)
    }

    /// Messages outside of the retention may still exist. Those within it must exist, and so must the newest one.
    private func followTrim(of topic: Topic, _ world: inout World) throws {
        let retention = try #require(world.retention[topic])
        let status = try #require(TopicStatus(of: topic, in: world.log.state.view))
        var kept = world.published.indices.filter { world.published[$0].topic == topic && world.published[$0].isKept }
        guard !kept.isEmpty else { return }
        while world.published[kept[0]].offset < status.first {
            expectTrue(
                retention.messages > 0 && kept.count > retention.messages
                    || retention.bytes > 0 && bytes(kept, world) > retention.bytes)
            world.published[kept.removeFirst()].isKept = false
        }
        expectTrue(status.messages == Int64(kept.count) && status.first == world.published[kept[0]].offset)
        expectEqual(status.bytes, bytes(kept, world))
    }

    private func bytes(_ places: [Int], _ world: World) -> UInt64 {
        places.reduce(0) { $0 + UInt64(world.published[$1].payload.count) }
    }

    private func configure(_ topic: Topic, _ world: inout World, _ random: inout Seeded) throws {
        let retention = TopicRetention(messages: UInt64(random.below(30)), bytes: UInt64(random.below(400)))
        let isNew = world.retention.updateValue(retention, forKey: topic) == nil
        try expectEqual(world.log.ask(.configure(topic, retention)), .configured(isNew: isNew))
        try followTrim(of: topic, &world)
    }

    private func delete(_ topic: Topic, _ world: inout World, _ subscribers: inout [Subscriber]) throws {
        guard world.retention.removeValue(forKey: topic) != nil else { return }
        try expectEqual(world.log.ask(.delete(topic)), .deleted)
        for index in world.published.indices where world.published[index].topic == topic {
            world.published[index].isKept = false
        }
        for subscriber in subscribers where subscriber.next[topic] != nil {
            var reader = subscriber.reader
            for topic in reader.topics { reader.stir(topic) }
            #expect(throws: RegistryError.self) { try reader.read(world.log.state.view, bytesMax: 1) }
        }
        subscribers.removeAll { $0.next[topic] != nil }
    }

    private func subscribe(_ subscribers: inout [Subscriber], _ world: World, _ random: inout Seeded) throws {
        let chosen = world.retention.keys.sorted { $0.name[0] < $1.name[0] }.filter { _ in !random.oneIn(3) }
        guard !chosen.isEmpty else { return }
        var next: [Topic: Int64] = [:]
        for topic in chosen {
            let status = try #require(TopicStatus(of: topic, in: world.log.state.view))
            next[topic] = random.oneIn(2) ? status.first : status.next
        }
        let reader = try TopicReader(next.mapValues { .offset($0) }, on: world.log.state.view)
        subscribers.append(Subscriber(reader: reader, next: next))
    }

    /// Returns the number of messages that the subscriber received; nil if it cannot continue.
    private func read(_ subscriber: inout Subscriber, _ world: World, bytesMax: Int) throws -> Int? {
        for topic in subscriber.next.keys { subscriber.reader.stir(topic) }
        let expected = world.published.filter { $0.offset >= subscriber.next[$0.topic] ?? .max }
        let missed = subscriber.next.keys.contains { topic in expected.first { $0.topic == topic }?.isKept == false }
        do throws(RegistryError) {
            let messages = try subscriber.reader.read(world.log.state.view, bytesMax: bytesMax)
            expectTrue(!missed, "what was deleted is not passed over in silence")
            let got = messages.map { Published(topic: $0.topic, offset: $0.offset, payload: Array($0.payload)) }
            expectTrue(got == Array(expected.prefix(got.count)) && got.isEmpty == expected.isEmpty)
            for message in got { subscriber.next[message.topic] = message.offset + 1 }
            return got.count
        } catch {
            expectTrue(missed && error.code == .offsetGone)
            return nil
        }
    }
}
