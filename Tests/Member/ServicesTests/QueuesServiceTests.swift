import Coordination
import EtcdAPI
import GRPC
import HoldfastAPI
import MVCC
import Protobuf
import Replica
import TestKit
import Testing

@testable import LockServices
@testable import Services

@Suite struct QueuesServiceTests {
    private let member: MemberInMemory
    private let queue = Array("q".utf8)

    init() throws {
        member = try MemberInMemory()
        try member.apply(.grantLease(LeaseID(1), TimeToLive(seconds: 9_000)))
    }

    private func put(_ number: UInt64) throws {
        let key = queue + "/".utf8 + QueueLayout.id(at: number, 0)
        try member.apply(.put(PutOperation(key: key, value: Array("\(number)".utf8))))
        member.settle()
    }

    private func begin(_ method: AnyMethod, _ request: some ProtobufMessage, id: String? = nil) throws -> RecordedCall {
        let call = try member.connection.begin(method)
        call.requestID = id.map { Array("u/\($0);expires=600000".utf8) }
        request.encoded().withUnsafeBytes { member.host.request(call.method, $0, call.call) }
        return call
    }

    private func response<Response: ProtobufMessage>(to call: RecordedCall) throws -> Response {
        member.finish(call)
        return try Response(decoding: try #require(call.responses.first, "\(call.error as Any)"))
    }

    private func mark(_ number: Int) -> [UInt8] { Array("the mark of attempt \(number)".utf8) }

    private func take(_ number: Int, id: String? = nil) throws -> RecordedCall {
        var request = TakeItemRequest()
        (request.queue, request.lease, request.mark) = (queue, 1, mark(number))
        return try begin(.queuesTake, request, id: id)
    }

    private func finish(_ action: FinishItemRequest.Action, _ item: TakeItemResponse, _ number: Int) throws -> Bool {
        var request = FinishItemRequest()
        (request.queue, request.action, request.mark) = (queue, action, mark(number))
        (request.id, request.token, request.attempt) = (item.id, item.token, item.attempt)
        return (try response(to: begin(.queuesFinish, request)) as ChangeItemResponse).succeeded
    }

    @Test func `an item costs two entries`() throws {
        try put(1)
        let before = member.host.node.state.appliedIndex
        let item: TakeItemResponse = try response(to: take(1))
        expectTrue(item.value == Array("1".utf8) && item.attempt == 1 && !item.more)
        expectTrue(try finish(.complete, item, 1))
        expectTrue(member.host.node.state.appliedIndex == before + 2 && member.host.node.state.view.keyCount == 0)
        expectTrue(try !finish(.complete, item, 1))
    }

    @Test func `a repeated take gets its first item`() throws {
        for number: UInt64 in 1...2 { try put(number) }
        let first: TakeItemResponse = try response(to: take(1, id: "take"))
        expectTrue(try response(to: take(1, id: "take")) == first && first.more)
        expectEqual((try response(to: take(2)) as TakeItemResponse).value, Array("2".utf8))
    }

    @Test func `a repeated take whose item was overwritten and compacted leaves the new item to the next take`() throws
    {
        try put(1)
        let first: TakeItemResponse = try response(to: take(1, id: "take"))
        try member.apply(.put(PutOperation(key: queue + "/".utf8 + first.id, value: Array("new".utf8))))
        try member.apply(.compact(Compaction(revision: member.host.node.state.revision)))
        expectEqual((try response(to: take(1, id: "take")) as TakeItemResponse).token, 0)

        let next: TakeItemResponse = try response(to: take(2))
        expectTrue(next.value == Array("new".utf8) && next.attempt == 1)
        expectTrue(try finish(.complete, next, 2))
        expectEqual(member.host.node.state.view.keyCount, 0)
    }

    @Test func `takes that come together each get an item`() throws {
        for number: UInt64 in 1...40 { try put(number) }
        let items: [TakeItemResponse] = try (1...40).map { try take($0) }.map { try response(to: $0) }
        expectEqual(items.map(\.value), (1...40).map { Array("\($0)".utf8) })
    }

    private func put(_ keys: [String]) throws {
        for first in stride(from: 0, to: keys.count, by: 100) {
            let puts = keys[first...].prefix(100).map { PutOperation(key: Array($0.utf8), value: []) }
            try member.apply(.transaction(Transaction(success: puts.map { .put($0) })))
        }
        member.settle()
    }

    private func id(_ number: UInt64) -> String { String(decoding: QueueLayout.id(at: number, 0), as: UTF8.self) }

    @Test func `a search continues past more keys than one call reads`() throws {
        try put((0..<StoredQueue.keysMax + 100).map { "q/t0-\($0)" })
        var request = WaitForItemRequest()
        request.queue = queue
        let wait = try begin(.queuesWait, request)
        let none: TakeItemResponse = try response(to: take(1))
        expectTrue(none.token == 0 && !none.more && wait.status == nil)

        try put(1)
        member.finish(wait)
        expectEqual(wait.status, .ok)
        expectEqual((try response(to: take(2)) as TakeItemResponse).value, Array("1".utf8))
    }

    @Test func `a take deletes the counts of items before it that were deleted by hand`() throws {
        let failed = (UInt64(1)...100).flatMap { ["q.failed/\(id($0))", "q.attempts/\(id($0))"] }
        try put(failed + ["q.attempts/\(id(101))", "q/\(id(102))", "q.attempts/\(id(102))"])
        let item: TakeItemResponse = try response(to: take(1))
        expectEqual(item.attempt, 2)
        expectTrue(try finish(.complete, item, 1))
        expectEqual(member.host.node.state.view.keyCount, failed.count)
    }

    @Test(arguments: [true, false])
    func `leftovers are deleted on request, and marks only with a retry`(discards: Bool) throws {
        let counts = (UInt64(1)...100).map { "q.attempts/\(id($0))" }
        try put(counts + ["q/\(id(101))", "q.taken/\(id(101))", "q.attempts/failed/\(id(102))"])
        var request = CleanQueueRequest()
        request.queue = queue
        request.marks = !discards
        expectTrue((try response(to: begin(.queuesClean, request)) as ChangeItemResponse).succeeded)
        expectEqual(member.host.node.state.view.keyCount, discards ? 2 : 1)
    }

    @Test func `an item ends one wait, and more while it stays free`() throws {
        var request = WaitForItemRequest()
        request.queue = queue
        let waits = try (0..<20).map { _ in try begin(.queuesWait, request) }
        func ended() -> Int { waits.count { $0.status == .ok } }
        member.settle()
        expectEqual(ended(), 0)
        try put(1)
        expectEqual(ended(), 1)
        for count in [3, 7] {
            try member.pass(.milliseconds(510))
            expectEqual(ended(), count)
        }
        let item: TakeItemResponse = try response(to: take(1))
        try member.pass(.seconds(2))
        expectEqual(ended(), 7)
        expectTrue(try finish(.giveBack, item, 1))
        expectEqual(ended(), 8)
    }
}
