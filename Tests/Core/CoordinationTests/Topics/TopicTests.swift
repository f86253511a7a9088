import MVCC
import TestKit
import Testing

@testable import Coordination

@Suite struct TopicTests {
    typealias Log = LeaseTests.Log

    private let orders = TopicTests.topic("orders")
    private let bills = TopicTests.topic("bills")

    private static func topic(_ name: String) -> Topic {
        guard let topic = Topic(Array(name.utf8)) else { preconditionFailure("a name of a topic") }
        return topic
    }

    private func payloads(_ topics: [Topic: TopicStart], _ log: Log) throws -> [[UInt8]] {
        var reader = try TopicReader(topics, on: log.state.view)
        var payloads: [[UInt8]] = []
        while reader.mayHaveMore {
            payloads += try reader.read(log.state.view, bytesMax: 100).map { Array($0.payload) }
        }
        return payloads
    }

    @Test("offsets are consecutive, and subscribers of several topics receive in revision order")
    func order() throws {
        var log = Log()
        try expectEqual(log.rejection(.publish(orders, [[1]]))?.code, .notFound)
        #expect(throws: RegistryError.self) { try TopicReader([orders: .oldest], on: log.state.view) }
        try expectEqual(log.ask(.configure(orders, TopicRetention())), .configured(isNew: true))
        try expectEqual(log.ask(.configure(bills, TopicRetention())), .configured(isNew: true))
        try expectEqual(log.ask(.publish(orders, [[1], [2]])), .published(first: 1))
        try expectEqual(log.ask(.publish(bills, [[3]])), .published(first: 1))
        try expectEqual(log.ask(.publish(orders, [[4]])), .published(first: 3))
        try expectEqual(log.ask(.publish(bills, [[5], [6]])), .published(first: 2))
        try expectEqual(payloads([orders: .oldest, bills: .oldest], log), [[1], [2], [3], [4], [5], [6]])
        try expectEqual(payloads([orders: .offset(2), bills: .next], log), [[2], [4]])
        try expectEqual(payloads([orders: .offset(4)], log), [])
        for offset in [-2, 5, .max] as [Int64] {
            #expect(throws: RegistryError.self) { try TopicReader([orders: .offset(offset)], on: log.state.view) }
        }
        try expectEqual(log.rejection(.publish(.audit, [[1]]))?.code, .notOwner)
    }

    @Test("later publishes delete messages past the retention time, except the newest")
    func ages() throws {
        var log = Log()
        _ = try log.ask(.configure(orders, TopicRetention(milliseconds: 10_000)))
        for number in 0..<30 as Range<UInt8> {
            log.seconds = UInt64(number)
            _ = try log.ask(.publish(orders, [[number]]))
        }
        try expectEqual(payloads([orders: .oldest], log), (15..<30).map { [$0] })
        log.seconds = 1_000
        try expectEqual(payloads([orders: .oldest], log).count, 15, "nothing goes without a publish")
        for _ in 0..<3 { _ = try log.ask(.publish(orders, [[99]])) }
        try expectEqual(payloads([orders: .oldest], log), [[99], [99], [99]])
    }

    @Test("a limit that becomes tighter takes effect over some publishes, and from then on few more are kept")
    func counts() throws {
        var log = Log()
        _ = try log.ask(.configure(orders, TopicRetention()))
        for _ in 0..<500 { _ = try log.ask(.publish(orders, [[1]])) }
        _ = try log.ask(.configure(orders, TopicRetention(messages: 50)))
        var counts: [Int64] = []
        for _ in 0..<600 {
            _ = try log.ask(.publish(orders, [[1]]))
            counts.append(try #require(TopicStatus(of: orders, in: log.state.view)).messages)
        }
        expectTrue(zip(counts, counts.dropFirst()).allSatisfy { $1 >= $0 - 33 })
        expectTrue(counts.suffix(100).allSatisfy { (50..<66).contains($0) })
    }

    @Test("a message that is published twice under one id appears once, with the first offset")
    func once() throws {
        var log = Log()
        _ = try log.ask(.configure(orders, TopicRetention()))
        let conditions = Conditions(operation: .named([1], expires: 1_000_000_000_000))
        let command = Command.conditional(conditions, .registry(.topic(.publish(orders, [[1]])), nil))
        let first = try log.add(command)
        _ = try log.ask(.publish(orders, [[2]]))
        let again = try log.add(command)
        #expect((again.result, again.revision) == (first.result, first.revision))
        try expectEqual(payloads([orders: .oldest], log), [[1], [2]])
    }

    @Test("a consumer's lag counts towards the nearest limit, and pages find each consumer once")
    func lags() throws {
        var log = Log()
        _ = try log.ask(.configure(orders, TopicRetention(messages: 10, bytes: 100)))
        _ = try log.ask(.configure(bills, TopicRetention(milliseconds: 10_000)))
        _ = try log.ask(.publish(orders, [[1], Array(repeating: 2, count: 60), [3]]))
        _ = try log.ask(.publish(bills, [[1]]))
        for (topic, name, offset) in [(orders, "a", 2), (orders, "b", 3), (orders, "c", 4), (bills, "d", Int64(1))] {
            _ = try log.ask(.commit(try #require(TopicCommit(topic, Array(name.utf8), offset: offset))))
        }
        func lags() -> [ConsumerLag] {
            var (all, next) = ([ConsumerLag](), Optional(Topic.all.key))
            while let key = next {
                let page = ConsumerLag.page(from: key, steps: 1, in: log.state.view, at: log.state.time + 8_000_000_000)
                (all, next) = (all + page.lags, page.next)
            }
            return all
        }
        expectEqual(
            lags().map { "\($0.consumer) \($0.messages) \($0.retentionPercent)" },
            [
                "d 1 80", "a 2 61", "b 1 10", "c 0 0",
            ])
        expectEqual(lags().map(\.isOvertaken), [false, false, false, false])
        _ = try log.ask(.publish(orders, Array(repeating: [4], count: 16)))
        expectEqual(lags().map(\.isOvertaken), [false, true, true, false])
    }

    @Test("a consumer's offset advances, rewinds on request, and cannot be set by a replaced consumer")
    func consumers() throws {
        var log = Log()
        func commit(_ offset: Int64, _ change: TopicCommit.Change = .advance, token: Int64 = 0) throws -> TopicCommand {
            .commit(try #require(TopicCommit(orders, [7], offset: offset, change, token: token)))
        }
        try expectEqual(log.rejection(commit(1))?.code, .notFound)
        _ = try log.ask(.configure(orders, TopicRetention()))
        _ = try log.ask(.publish(orders, [[1], [2], [3]]))
        try expectEqual(log.ask(commit(3)), .committed(3))
        try expectEqual(log.ask(commit(2)), .committed(3))
        try expectEqual(log.rejection(commit(5))?.current, 4)
        try expectEqual(payloads([orders: .consumer([7], otherwise: .oldest)], log), [[3]])
        try expectEqual(payloads([orders: .consumer([8], otherwise: .oldest)], log).count, 3)
        expectTrue(try payloads([orders: .consumer([8], otherwise: .next)], log).isEmpty)
        try expectEqual(log.ask(commit(2, .reset, token: 5)), .committed(2))
        try expectEqual(log.rejection(commit(4))?.code, .staleToken)
        try expectEqual(log.rejection(commit(4, token: 4))?.current, 5)
        try expectEqual(log.ask(commit(4, token: 6)), .committed(4))
        try expectEqual(log.ask(commit(0, .forget, token: 6)), .committed(4))
        expectNil(TopicConsumer([7], of: orders, in: log.state.view))
    }

    @Test("a deleted topic is gone with everything, and another one of its name gives out higher offsets")
    func deletion() throws {
        var log = Log()
        _ = try log.ask(.configure(orders, TopicRetention()))
        _ = try log.ask(.configure(bills, TopicRetention()))
        _ = try log.ask(.publish(orders, [[1], [2], [3]]))
        _ = try log.ask(.commit(#require(TopicCommit(orders, [7], offset: 2))))
        var reader = try TopicReader([orders: .offset(2)], on: log.state.view)
        try expectEqual(log.ask(.delete(orders)), .deleted)
        try expectEqual(log.rejection(.delete(orders))?.code, .notFound)
        expectEqual(Topic.all(after: [], atMost: 9, in: log.state.view), [.audit, bills])
        _ = try log.ask(.configure(orders, TopicRetention()))
        try expectEqual(log.ask(.publish(orders, [[4]])), .published(first: 4))
        expectNil(TopicConsumer([7], of: orders, in: log.state.view))
        do {
            _ = try reader.read(log.state.view, bytesMax: 1)
            Issue.record("two messages are missing")
        } catch {
            expectTrue(error.code == .offsetGone && error.current == 4)
        }
    }

    @Test("registry decisions are published atomically, with the user and the request ID")
    func audit() throws {
        var log = Log()
        let conditions = Conditions(operation: .named([0x61], expires: 5_000_000))
        _ = try log.add(.registry(.fence(FenceAdvance(resource: [0x62], token: 3)), nil))
        _ = try log.add(.conditional(conditions, .registry(.topic(.configure(bills, TopicRetention())), nil)))
        let revision = log.state.revision
        _ = try log.ask(.publish(bills, [[1]]))
        var reader = try TopicReader([.audit: .oldest], on: log.state.view)
        let messages = try reader.read(log.state.view, bytesMax: 1_000)
        let message = try #require(messages.first)
        expectTrue(messages.count == 1 && message.revision == revision)
        func field(_ number: UInt8, _ text: String) -> [UInt8] {
            [number << 3 | 2, UInt8(text.utf8.count)] + Array(text.utf8)
        }
        let key = "topic/bills\0s"
        expectEqual(Array(message.payload), field(1, key) + field(2, "u/a;expires=5") + field(3, key))
    }

    @Test("publish, commit and configure are separate permissions within the topic's key range")
    func permissions() throws {
        let commit = try #require(TopicCommit(orders, [7], offset: 1))
        let requested: [(command: TopicCommand, key: [UInt8])] = [
            (.publish(orders, [[1]]), orders.messages.key), (.commit(commit), orders.key(ofConsumer: [7])),
            (.configure(orders, TopicRetention()), orders.recordKey), (.delete(orders), orders.recordKey),
        ]
        for (command, key) in requested {
            var effects: [KeyAccess] = []
            _ = Command.registry(.topic(command), nil).allEffects { effect in
                effects.append(effect)
                return true
            }
            expectTrue(
                effects == [.writes(KeyRange(key: key))] && orders.keys.contains(key) && !bills.keys.contains(key))
        }
        expectTrue(orders.keys.contains(orders.key(of: .max)) && orders.messages.contains(orders.key(of: 1)))
    }

    @Test(
        "registry history is compacted automatically at the same entry on every member, and a part is retained",
        .enabled(if: isLongRun, "only in the long run"))
    func history() throws {
        var (log, other) = (Log(), Log())
        let key = orders.recordKey
        for log in [log, other] { expectEqual(log.state.view.changesFloor(ofKeysLike: key), .initial) }
        func both(_ command: TopicCommand) throws {
            _ = try (log.ask(command), other.ask(command))
        }
        try both(.configure(orders, TopicRetention(messages: 10)))
        for number in 0..<20 {
            try both(.publish(orders, Array(repeating: [1], count: 1_000)))
            if number % 7 == 3 {
                var (encoder, decoder) = (StateSnapshotEncoder(other.state), StateSnapshotDecoder())
                while let bytes = encoder.next(bytesMax: 100_000) { _ = decoder.add(bytes) }
                other.state = try #require(decoder.state)
            }
            while !log.state.sweep(budget: 10_000) {}
        }
        let floor = log.state.view.changesFloor(ofKeysLike: key)
        expectTrue(log.state.hash == other.state.hash && floor == other.state.view.changesFloor(ofKeysLike: key))
        expectTrue(floor > Revision(8) && log.state.revision.number - floor.number >= 8)
        #expect(log.state.view.historyBytes < 40_000 * 30)
        #expect(throws: StoreError.compacted) {
            try log.state.range(RangeQuery(KeyRange(key: key), revision: Revision(floor.number - 1)))
        }
        expectEqual(log.state.view.compacted, .nothingCompacted, "the users' keys keep theirs")
    }
}

extension LeaseTests.Log {
    mutating func ask(_ command: TopicCommand) throws -> TopicResult? {
        guard case .success(.registry(let result)) = try add(.registry(.topic(command), nil)).result,
            case .topic(let response) = result.result
        else { return nil }
        return response
    }

    mutating func rejection(_ command: TopicCommand) throws -> RegistryError? {
        guard case .success(.rejected(let rejection)) = try add(.registry(.topic(command), nil)).result else {
            return nil
        }
        return rejection
    }
}
