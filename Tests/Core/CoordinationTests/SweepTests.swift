import Bytes
import MVCC
import TestKit
import Testing

@testable import Coordination
@testable import TopicRules
@testable import Registries

extension LeaseTests.Log {
    /// A log in which a client's command deletes 2 keys, a sweep 3, and every group is large.
    static func sweeping(level: UInt32 = Feature.sweeps.level) throws -> Self {
        var log = Self()
        try log.add(.raiseFeatureLevel(level))
        log.state.registryBounds.keysAtOnce = 2
        log.state.registryBounds.keysPerSweep = 3
        log.state.registryBounds.membersAtOnce = 0
        return log
    }

    /// Applies what the leader would propose until no sweep is left. Returns the changes of each entry.
    @discardableResult
    mutating func finishSweeps() throws -> [[Change]] {
        var pieces: [[Change]] = []
        while case let next = state.nextSweeps(), !next.isEmpty {
            try #require(pieces.count < 1_000, "a sweep does not end")
            for sweep in next { pieces.append(try add(.registry(.deadline(.due(sweep)), nil)).changes) }
        }
        return pieces
    }

    /// Goes on from a snapshot.
    mutating func restart() throws {
        var (encoder, decoder) = (StateSnapshotEncoder(state), StateSnapshotDecoder())
        while let bytes = encoder.next(bytesMax: 1 << 16) { _ = decoder.add(bytes) }
        let bounds = state.registryBounds
        state = try #require(decoder.state)
        state.registryBounds = bounds
    }
}

@Suite struct SweepTests {
    typealias Log = LeaseTests.Log

    private let topic: Topic

    init() throws { topic = try #require(Topic(Array("orders".utf8))) }

    private func log(messages: Int, level: UInt32 = Feature.sweeps.level) throws -> Log {
        var log = try Log.sweeping(level: level)
        _ = try log.ask(.configure(topic, TopicRetention()))
        _ = try log.ask(.publish(topic, (0..<messages).map { [UInt8(truncatingIfNeeded: $0), 0] }))
        return log
    }

    private func offsets(from start: TopicStart, _ log: Log) throws(RegistryError) -> [Int64] {
        var reader = try TopicReader([topic: start], on: log.state.view)
        return try reader.read(log.state.view, bytesMax: .max).map(\.offset)
    }

    @Test("a deleted topic is gone at once, its name is free, and a restart does not stop the sweep")
    func deletedTopic() throws {
        var log = try log(messages: 20)
        var deleted = try log.add(.registry(.topic(.delete(topic)), nil)).changes
        expectEqual(log.state.view.count(topic.messages), 18)
        expectNil(TopicStatus(of: topic, in: log.state.view))
        expectEqual(Topic.all(after: [], atMost: 9, in: log.state.view), [.audit])

        try expectEqual(log.ask(.configure(topic, TopicRetention(bytes: 10))), .configured(isNew: true))
        try expectEqual(offsets(from: .oldest, log), [])
        try expectEqual(log.ask(.publish(topic, [[1]])), .published(first: 21))
        let status = try #require(TopicStatus(of: topic, in: log.state.view))
        expectEqual([status.first, status.messages, Int64(status.bytes)], [21, 1, 1])
        #expect(throws: topic.gone(10, first: 21)) { try offsets(from: .offset(10), log) }

        try log.restart()
        let pieces = try log.finishSweeps()
        expectEqual(pieces.count, 6)
        deleted += pieces.joined()
        expectEqual(deleted.map(\.current.key).filter(topic.messages.contains), (1...20).map(topic.key))
        expectEqual(log.state.view.count(topic.messages), 1)
        expectEqual(TopicStatus(of: topic, in: log.state.view), status)
    }

    @Test("below level 7 the entry that deletes a topic deletes all its messages")
    func earlierLevel() throws {
        var log = try log(messages: 20, level: Feature.sweeps.level - 1)
        _ = try log.ask(.delete(topic))
        expectEqual(log.state.view.count(topic.keys), 0)
        expectTrue(try log.finishSweeps().isEmpty)
    }

    @Test(
        "a smaller retention hides all that exceeds it, and a larger one brings nothing back",
        arguments: [
            (TopicRetention(messages: 7), 34), (TopicRetention(bytes: 9), 37), (TopicRetention(milliseconds: 1), 40),
        ])
    func retention(_ retention: TopicRetention, _ first: Int) throws {
        var log = try log(messages: 40)
        log.seconds = 5
        _ = try log.ask(.configure(topic, retention))
        _ = try log.ask(.configure(topic, TopicRetention()))
        try expectEqual(offsets(from: .oldest, log), Array(Int64(first)...40))
        expectEqual(log.state.view.count(topic.messages), 38)
        try log.finishSweeps()
        expectEqual(log.state.view.count(topic.messages), 41 - first)
    }

    @Test("a sweep goes on in a restored cluster")
    func restore() throws {
        var log = try log(messages: 20)
        _ = try log.ask(.delete(topic))
        log.state = try log.state.restored(from: SHA256.of([1] as [UInt8]), raisedBy: 0)
        try log.finishSweeps()
        expectEqual(log.state.view.count(topic.keys), 0)
    }

    @Test("a long sweep gives others their turns")
    func turns() throws {
        var log = try log(messages: 40)
        let other = try #require(Topic(Array("short".utf8)))
        _ = try (log.ask(.configure(other, TopicRetention())), log.ask(.publish(other, [[1], [2], [3]])))
        _ = try (log.ask(.delete(topic)), log.ask(.delete(other)))
        try expectEqual(log.finishSweeps().firstIndex { $0.contains { other.keys.contains($0.current.key) } }, 1)
    }

    @Test("the deletions of a sweep count for the registries' history when it ends, so that watchers get them all")
    func history() throws {
        var log = try log(messages: 20)
        _ = try log.ask(.delete(topic))
        let before = log.state.registryHistory.changes
        for sweep in log.state.nextSweeps() { try log.add(.registry(.deadline(.due(sweep)), nil)) }
        expectEqual(log.state.registryHistory.changes, before + 1, "only its record")
        let pieces = try log.finishSweeps()
        expectEqual(log.state.registryHistory.changes, before + 1 + UInt64(pieces.count) + 20)
    }

    @Test("a piece ends early if its messages are large")
    func largeMessages() throws {
        var log = try log(messages: 1)
        log.state.registryBounds = RegistryBounds()
        let payload = [UInt8](repeating: 0, count: RegistryBounds.bytesAtOnce)
        let puts = [2, 3].map { offset -> MVCC.Operation in
            .put(PutOperation(key: topic.key(of: Int64(offset)), value: payload))
        }
        var store = VersionedStore(log.state.view)
        _ = store.apply(.transaction(Transaction(success: puts)), by: .registry, leaseExists: { _ in false })
        let changes = HiddenKeys(below: topic.messagesKey, adding: store.view).deleting(atMost: 9, in: store.view)
        expectEqual(
            changes.first, .deleteRange(DeleteRangeOperation(KeyRange(key: topic.messagesKey, end: topic.key(of: 3)))))
    }

    // MARK: Names

    private func names(_ count: Int, _ action: ClaimStep.Action? = nil) throws -> ClaimLog {
        var log = ClaimLog(log: try Log.sweeping())
        try log.define("names", UniqueNamespace(indexesOwners: true))
        try log.ask(.change((0..<count).map { log.step("names/\($0)", action == nil ? "ann" : "", action) }))
        return log
    }

    @Test("the tokens of a removed namespace are stale at once, and a new one has none of its claims")
    func removedNamespace() throws {
        var log = try names(9)
        let (name, token) = (ClaimName(Array("names".utf8), Array("8".utf8)), log.log.state.revision.number)
        try log.ask(.remove(namespace: name.namespace, isForced: true))
        expectEqual(log.keys.count { $0.hasPrefix("c/") }, 7)
        let put = Command.put(PutOperation(key: [1], value: []))
        let outcome = try log.log.add(.conditional(Conditions(fences: [Fence(.claim(name), token: token)]), put))
        guard case .success(.rejected(let rejection)) = outcome.result else { throw Log.NotUnderstood() }
        expectEqual(rejection.code, .staleToken)

        log.versions = [:]
        expectEqual(#expect(throws: RegistryError.self) { try log.define("names") }?.code, .busy)
        try log.log.finishSweeps()
        try log.define("names")
        expectEqual(log.keys, ["v"])
    }

    @Test("many blocks that have ended are swept without a later claim, and the namespace can then be removed")
    func endedNames() throws {
        var log = try names(9, .block(milliseconds: 1_000))
        log.log.seconds = 2
        let removal = UniqueCommand.remove(namespace: Array("names".utf8), isForced: false)
        expectEqual(#expect(throws: RegistryError.self) { try log.ask(removal) }?.code, .busy)
        for deadline in log.log.state.deadlinesDue(by: log.log.state.time) {
            try log.log.add(.registry(.deadline(.due(deadline)), nil))
        }
        try expectEqual(log.log.finishSweeps().count, 9)
        expectTrue(log.keys.isEmpty)
        try log.ask(removal)
    }
}
