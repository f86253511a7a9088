import EtcdAPI
import GRPC
import HoldfastAPI
import Protobuf
import Testing

@testable import Services

/// Each text of a token that a member returns fences a write, and the next lower number does not.
@Suite struct TokenTextTests {
    private let member: MemberInMemory

    init() throws {
        member = try MemberInMemory()
        try SampleRequests.prepare(member)
    }

    private func response<Response: ProtobufMessage>(_ method: AnyMethod, _ json: String) throws -> Response {
        try Response(decoding: try #require(SampleRequests.send(method, json, to: member).responses.first))
    }

    private func expectFences(_ text: String) throws {
        let equals = try #require(text.lastIndex(of: "="))
        let lower = try "\(text[...equals])\(#require(Int64(text[text.index(after: equals)...])) - 1)"
        let statuses = try [text, lower].map { token in
            try SampleRequests.send(.kvPut, to: member) { $0.fences = [Array(token.utf8)] }.status
        }
        #expect(statuses == [.ok, .failedPrecondition], "\(text)")
    }

    @Test(arguments: ["plain", "a b,c=ä%"])
    func `Join and Find agree on the token of a partition`(group: String) throws {
        _ = try SampleRequests.send(
            .partitionsConfigure, #"{"group":"\#(group)","settings":{"partitions":2}}"#, to: member)
        let joined: PartitionsResponse = try response(
            .partitionsJoin, #"{"group":"\#(group)","member":{"name":"w"},"lease":2}"#)
        let found: FindPartitionsResponse = try response(.partitionsFind, #"{"group":"\#(group)","partitions":[1]}"#)
        let place = try #require(found.places.first)
        #expect(place.fence == "\(joined.fencePrefix)1=\(place.epoch)")
        try expectFences(place.fence)
    }

    @Test func `the list of locks has the token of each holder`() throws {
        let listing: LockListing = try response(.inspectLocks, "{}")
        let tokens = listing.locks.flatMap(\.entries).filter(\.held).map(\.fence)
        #expect(tokens.count == 2)
        for token in tokens { try expectFences(token) }
    }

    @Test func `a transaction that takes an item returns its token`() throws {
        let item = "jobs/t1900000000000000-0000000000000001"
        var take = TxnRequest()
        let mark = Array(item.replacing("/", with: ".taken/").utf8)
        take.success = [RequestOp(request: .put(PutRequest(key: mark, value: [], lease: 2)))]
        let call = try member.request(.kvTxn, take)
        member.finish(call)
        try expectFences(try #require(call.fence))
    }
}
