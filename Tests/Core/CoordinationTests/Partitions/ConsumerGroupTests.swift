import Bytes
import MVCC
import TestKit
import Testing

@testable import Coordination
@testable import PartitionRules

@Suite struct ConsumerGroupTests {
    private let topic: Topic

    init() throws { topic = try #require(Topic(Array("t".utf8))) }

    /// With the topic, the leases 1 to 3, and these positions. A group exists if it has a note.
    private func log(_ partitions: Int = 4, note: String? = nil, positions: [String] = []) throws -> PartitionLog {
        var log = try PartitionLog(partitions) { $0.note = Array((note ?? "").utf8) }
        if note == nil { try log.ask(.remove) }
        for lease: Int64 in 1...3 { _ = try log.log.grant(lease) }
        _ = try log.log.add(.registry(.topic(.configure(topic, TopicRetention())), nil))
        for name in positions {
            let commit = try #require(TopicCommit(topic, Array(name.utf8), offset: 0))
            _ = try log.log.add(.registry(.topic(.commit(commit)), nil))
        }
        return log
    }

    /// Returns the code of the rejection.
    private func consume(_ log: inout PartitionLog, _ lease: Int64, partitions: Int = 4, key: String = "function")
        throws -> RegistryError.Code?
    {
        var member = PartitionMember(name: Array("m\(lease)".utf8))
        (member.metadata, member.knowsRanges) = (Array("host-\(lease)".utf8), true)
        var command = try #require(PartitionCommand(PartitionLog.name, .join(member, LeaseID(lease))))
        command.consumes = ConsumerJoin(topic, partitions: partitions, key: Array(key.utf8))
        guard case .success(.rejected(let error)) = try log.log.add(.registry(.partitions(command), nil)).result else {
            return nil
        }
        return error.code
    }

    private func join(_ log: inout PartitionLog, _ lease: Int64, stating use: String) throws -> Bool {
        var member = PartitionMember(name: Array("consumer-\(lease)".utf8))
        member.metadata = Array(use.utf8)
        return (try? log.ask(.join(member, LeaseID(lease))).get()) != nil
    }

    @Test("the first consumer creates a group that admits only consumers like it", arguments: [4, 320])
    func newGroup(partitions: Int) throws {
        var log = try log(partitions)
        try expectNil(consume(&log, 1, partitions: partitions))
        try log.adjust { ($0.consumers, $0.note) = (nil, [65]) }
        let expected = ConsumerGroup(
            topic, key: Array("function".utf8), suffix: Array("-of-\(partitions)-key-function".utf8))
        expectTrue(log.group.settings.consumers == expected && log.group.routesKeys)
        try expectEqual(consume(&log, 2, partitions: partitions + 1), .exists)
        try expectEqual(consume(&log, 2, partitions: partitions, key: ""), .exists)
        expectTrue(try !join(&log, 2, stating: "Swift consumer group of topic t, by key"))
        expectTrue(try !join(&log, 2, stating: ""))
        try expectNil(consume(&log, 2, partitions: partitions))
        expectEqual(log.group.members.map(\.knowsRanges), [false, false])
    }

    @Test(
        "a group keeps the hash of its positions, also when only they are left",
        arguments: [
            ("jobs/1", "function", true), ("jobs/1-of-4-by-2", "2", true), ("jobs/1-of-4-key-2", "2", false),
            ("jobs/1", "", false), ("jobs/1-of-4", "", false),
        ])
    func positions(name: String, key: String, hasOldHash: Bool) throws {
        var log = try log(positions: [name])
        try expectEqual(consume(&log, 1, key: "3"), .exists)
        try expectNil(consume(&log, 1, key: key))
        let expected = ConsumerGroup(
            topic, key: Array(key.utf8), suffix: Array(name.utf8.dropFirst(6)), hasOldHash: hasOldHash)
        expectTrue(log.group.settings.consumers == expected && log.group.routesKeys == !key.isEmpty)
        for byte: UInt8 in 0..<20 {
            var hash = StableHash()
            hash.add([byte])
            let number = hasOldHash ? hash.value : PartitionSettings.hash(of: [byte])
            expectEqual(log.group.partition(of: [byte]), Int(number % 4))
        }
    }

    @Test("consumers of both releases share an old group")
    func upgrade() throws {
        let use = "Swift consumer group of topic t, by key"
        var log = try log(note: "")
        expectTrue(try join(&log, 1, stating: use))
        expectTrue(!log.group.routesKeys)
        try expectEqual(consume(&log, 2, key: ""), .exists)
        try expectNil(consume(&log, 2))
        expectTrue(try !join(&log, 3, stating: "Swift consumer group of topic other, by key"))
        expectTrue(try join(&log, 3, stating: use))
        expectTrue(log.group.settings.consumers?.hasOldHash == true && log.group.routesKeys)
    }

    @Test("a consumer joins neither workers, nor the group of another topic, nor a consumer of its name")
    func otherUses() throws {
        var (workers, other, single) = (
            try log(note: ""), try log(note: "Swift consumer group of topic u, by key"), try log(positions: ["jobs"])
        )
        _ = try workers.join(2)
        try expectEqual([consume(&workers, 1), consume(&other, 1), consume(&single, 1)], [.exists, .exists, .exists])
    }

    @Test("a batch that overlaps a committed one is rejected with its transaction")
    func overlap() throws {
        var log = try log()
        _ = try log.log.add(.registry(.topic(.publish(topic, Array(repeating: [1], count: 9))), nil))
        for (first, end, isApplied) in [(1, 4, true), (3, 6, false), (1, 4, false), (4, 6, true), (8, 9, true)] {
            var commit = try #require(TopicCommit(topic, [7], offset: Int64(end)))
            commit.first = Int64(first)
            let before = log.log.state.view.revision
            let write = Transaction(success: [.put(PutOperation(key: [1], value: [2]))])
            _ = try log.log.add(.registry(.topic(.commit(commit)), write))
            expectEqual((log.log.state.view.revision != before), isApplied)
        }
        expectEqual(TopicConsumer([7], of: topic, in: log.log.state.view)?.offset, 9)
    }
}
