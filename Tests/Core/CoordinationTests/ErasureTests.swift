import Bytes
import MVCC
import TestKit
import Testing

@testable import Coordination
@testable import TopicRules

@Suite struct ErasureTests {
    private var names = ClaimLog()
    private var state: CoordinationState { names.log.state }

    init() throws { names.log = try .sweeping() }

    /// Those of the markers that a snapshot has, before or after compacted versions are freed.
    private func found(_ markers: String...) -> [String] {
        var (swept, all) = (state, [UInt8]())
        while !swept.sweep(budget: .max) {}
        for state in [state, swept] {
            var encoder = StateSnapshotEncoder(state, format: state.fastestSnapshotFormat)
            while let piece = encoder.next(bytesMax: 1 << 16) { all += piece }
        }
        return markers.filter { all.firstRange(of: $0.utf8) != nil }
    }

    /// A second member restarts before each piece, and must stay equal. Returns the number of pieces.
    @discardableResult
    private mutating func erase(audit: Bool = false) throws -> Int {
        try names.log.add(.policy(.erase(ErasureCommand(through: state.revision, erasesAudit: audit))))
        var (other, pieces) = (names.log, 0)
        while state.isErasing {
            try #require(pieces < 1_000 && state.lastErasure?.index != state.appliedIndex)
            try other.restart()
            try other.add(.registry(.deadline(.due(.erasure)), nil), budget: 1)
            try names.log.add(.registry(.deadline(.due(.erasure)), nil))
            pieces += 1
        }
        expectTrue(other.state.hash == state.hash && other.state.operations.bytes == state.operations.bytes)
        expectTrue(other.state.audit.bytes == state.audit.bytes && other.state.lastErasure == state.lastErasure)
        expectEqual(state.lastErasure?.index, state.appliedIndex)
        return pieces
    }

    private mutating func put(_ key: String, _ value: String) throws {
        try names.log.add(.put(PutOperation(key: Array(key.utf8), value: Array(value.utf8))))
    }

    private func named(_ text: String, _ command: Command) -> Command {
        .conditional(Conditions(operation: .named(Array(text.utf8), expires: nil)), command)
    }

    private func deletion(_ key: String) -> Command {
        .deleteRange(DeleteRangeOperation(KeyRange(key: Array(key.utf8)), returnsPrevious: true))
    }

    @Test("etcd's physical compaction takes no revision, keeps its errors, and an ordinary one erases nothing")
    mutating func compactions() throws {
        try put("key", "secret")
        try names.log.add(named("id", deletion("key")))
        try names.log.add(.compact(Compaction(revision: state.revision)))
        expectTrue(found("secret") == ["secret"] && state.lastErasure == nil)
        let again = try names.log.add(.compact(Compaction(revision: state.revision, physical: true)))
        expectTrue(again.result == .failure(.compacted) && state.lastErasure == nil)
        try put("other", "")
        let revision = state.revision
        try names.log.add(.compact(Compaction(revision: revision, physical: true)))
        expectTrue(
            found("secret") == [] && state.revision == revision && state.lastErasure?.index == state.appliedIndex)
    }

    @Test("below level 7 a physical compaction is an ordinary one")
    func earlierLevel() throws {
        var log = try LeaseTests.Log.sweeping(level: Feature.erasure.level - 1)
        try log.put(1)
        try log.add(.compact(Compaction(revision: log.state.revision, physical: true)))
        expectTrue(log.state.view.compacted == log.state.revision && log.state.lastErasure == nil)
    }

    @Test("many stored results lose their deleted keys in pieces, and no request runs twice")
    mutating func results() throws {
        guard case .success(.operation(.opened(let client))) = try names.log.add(.operation(.open)).result else {
            throw LeaseTests.Log.NotUnderstood()
        }
        try put("alive", "kept")
        let read = named("read", .transaction(Transaction(success: [.range(RangeQuery(.prefix(Array("a".utf8))))])))
        let first = try names.log.add(read)
        let deletions = (1...100).map { number -> Command in
            let issued = Conditions(operation: .issued(client: client, sequence: UInt64(number)))
            let command = deletion("gone-\(number)")
            return number % 2 == 0 ? .conditional(issued, command) : named("\(number)", command)
        }
        for (place, command) in deletions.enumerated() {
            try put("gone-\(place + 1)", "secret")
            try names.log.add(command)
        }
        #expect(try erase() > 2)
        expectEqual(found("gone-", "secret", "kept"), ["kept"])
        try expectEqual(names.log.add(read).result, first.result)
        for command in deletions {
            let outcome = try names.log.add(command)
            expectTrue(
                outcome.replay == .shortened && outcome.result == .success(.deleteRange(DeleteResult(deleted: 1))))
        }
    }

    @Test("released and expired names leave all tables, and their quarantines and blocks still hold")
    mutating func releasedNames() throws {
        try names.define("mail", UniqueNamespace(quarantineMilliseconds: 100_000, indexesOwners: true))
        try names.define("plain")
        for number in 0..<40 {
            let claim = Command.registry(.unique(.change([names.step("mail/ann-\(number)", "owner-a")])), nil)
            try names.log.add(named("claim-\(number)", claim))
            try names.log.add(
                named("taken-\(number)", .registry(.unique(.change([names.step("mail/ann-\(number)", "b")])), nil)))
            try names.change(names.step("mail/ann-\(number)", "owner-a", .release))
        }
        let brief = ClaimStep.Action.claim(original: Array("brief".utf8), .init(milliseconds: 1_000), metadata: [])
        try names.change(
            names.step("mail/alive", "c"), names.step("plain/banned", "d"), names.step("plain/brief", "e", brief))
        try names.change(names.step("plain/banned", "d", .release))
        for name in ["plain/banned", "plain/word"] { try names.change(names.step(name, "", .block(milliseconds: 0))) }
        names.log.seconds = 2
        let journal = TopicStatus(of: .audit, in: state.view)

        #expect(try erase() > 4)
        expectEqual(found("ann-", "owner-a", "banned", "brief", "alive", "word"), ["alive", "word"])
        expectEqual(TopicStatus(of: .audit, in: state.view), journal)
        for name in ["mail/ann-7", "plain/banned"] {
            try expectEqual(names.rejections(names.step(name, "b")), [1: .quarantined])
        }
        try names.change(names.step("plain/banned", "", .unblock))
        try names.change(names.step("plain/banned", "b"), names.step("mail/ann-7", "owner-a"))
        // The receiver of a name gets its quarantine too.
        try names.change(names.step("mail/ann-7", "owner-a", .transfer(to: Array("b".utf8))))
        try names.change(names.step("mail/ann-7", "b", .release))
        try names.change(names.step("mail/ann-7", "b"))
        names.log.seconds = 200
        try names.change(names.step("mail/ann-8", "b"))
        try erase()
        expectEqual(state.view.count(.prefix(ClaimName.blocks(in: Array("mail".utf8)))), 0)
    }

    @Test("audit records keep deleted data unless the erasure names them")
    mutating func audit() throws {
        var settings = AuditSettings(prefix: Array("a/".utf8), milliseconds: 60_000, bytes: 1 << 20)
        settings.keepsValues = true
        try names.log.add(.policy(.audit(settings)))
        for number in 0..<50 { try put("a/gone-\(number)", "secret") }
        for value in ["replaced", "current"] { try put("a/alive", value) }
        try names.log.add(.deleteRange(DeleteRangeOperation(.prefix(Array("a/gone".utf8)))))
        try erase()
        expectTrue(state.lastErasure?.auditRecordsLeft == 102 && found("gone-", "secret").count == 2)
        #expect(try erase(audit: true) > 2)
        expectTrue(state.lastErasure?.auditRecordsLeft == 0 && found("gone-", "secret", "replaced") == [])
        let records = state.audit.records(of: settings.prefix, isExact: false, atMost: 200).records
        expectTrue(records.count == 103 && records.compactMap(\.value) == [Array("current".utf8)])
    }

    @Test("an erased message keeps its offset, its revision and its size", arguments: [1, 3] as [Int64])
    mutating func message(_ offset: Int64) throws {
        let topic = try #require(Topic(Array("orders".utf8)))
        _ = try names.log.ask(.configure(topic, TopicRetention()))
        _ = try names.log.ask(.publish(topic, (1...3).map { Array("message-\($0)".utf8) }))
        let (status, revision) = (TopicStatus(of: topic, in: state.view), state.revision)
        for _ in 0..<2 { try expectEqual(names.log.ask(.erase(topic, offset: offset)), .erased) }
        expectTrue(
            found("message-\(offset)", "message-2") == ["message-2"] && state.lastErasure?.index == state.appliedIndex)
        expectEqual(TopicStatus(of: topic, in: state.view), status)
        var reader = try TopicReader([topic: .oldest], on: state.view)
        let messages = try reader.read(state.view, bytesMax: .max)
        expectEqual(messages.map(\.revision), [revision, revision, revision])
        expectEqual(messages.filter(\.isErased).map(\.offset), [offset])
        let unassigned = try names.log.add(.registry(.topic(.erase(topic, offset: 4)), nil))
        expectEqual(unassigned.result, .success(.rejected(topic.future(4, next: 4))))
        try expectEqual(names.log.ask(.publish(topic, [[1]])), .published(first: 4))

        _ = try names.log.ask(.delete(topic))
        try erase()
        expectEqual(found("message-"), [])
    }
}
