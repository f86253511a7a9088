import Coordination
import EtcdAPI
import GRPC
import MVCC
import MVCCTestKit
import Protobuf
import Replica
import TestKit
import Testing

@testable import Services
@testable import ServiceCore

@Suite struct LargeResponseTests {
    private static let all = RangeRequest(key: [1], rangeEnd: [2])

    private func encoded(_ parts: ResponseParts) -> (bytes: [UInt8], size: Int) {
        var encoder = ResponseEncoder(parts)
        while !encoder.measure() {}
        while !encoder.encode() {}
        return (encoder.bytes, encoder.size)
    }

    @Test("a response that is encoded in steps has the bytes of one that is encoded at once", arguments: 0..<12)
    func sameBytes(_ seed: UInt64) throws {
        var (requests, store) = (Requests(seed: seed, keyCount: 30), VersionedStore())
        store.keyBytesKept = seed % 2 == 0 ? 0 : 40
        let header = ResponseHeader(clusterID: 1, memberID: 2, revision: 3, raftTerm: 4)
        var compared = 0
        for _ in 0..<60 {
            guard
                case .done(let outcome) = store.apply(
                    requests.write(around: store.revision.number), leaseExists: { _ in true }),
                case .success(let written) = outcome.result
            else { continue }
            let results: [CommandResult] =
                switch written {
                case .put(let put): [.put(put)]
                case .deleteRange(let delete): [.deleteRange(delete)]
                case .transaction(let result):
                    [.transaction(result), .registry(RegistryResult(.fence(5), transaction: result))]
                case .compact: []
                }
            for result in results {
                let (bytes, size) = encoded(try #require(ResponseParts(result, header)))
                var whole: [UInt8] = []
                expectTrue(WriteResponse.encode(result, header, to: &whole))
                expectTrue(bytes == whole && bytes.count <= size)
                compared += 1
            }
        }
        #expect(compared > 10)
    }

    /// A member with 128 MiB, and 500 keys with 60 kB in all.
    private func filled() throws -> MemberInMemory {
        let member = try MemberInMemory(flags: ["--memory-limit=128MiB"])
        let puts = (0..<500).map { number in
            let key = [1, UInt8(number >> 8), UInt8(number & 255)] + [UInt8](repeating: 0, count: 97)
            return MVCC.Operation.put(PutOperation(key: key, value: [UInt8](repeating: 7, count: 20)))
        }
        try member.apply(.transaction(Transaction(success: puts)))
        return member
    }

    private func keys(of call: RecordedCall) throws -> Int {
        try RangeResponse(decoding: #require(call.responses.first)).kvs.count
    }

    @Test("a large response waits for its connection, has the keys of its moment, and lets small ones pass")
    func waitsForConnection() throws {
        let member = try filled()
        member.connection.hasRoomForResponses = false
        let list = try member.request(.kvRange, Self.all)
        member.finish(list, turns: 5)
        try member.apply(.deleteRange(DeleteRangeOperation(.prefix([1]))))
        let small = try member.request(.kvRange, Self.all)
        member.finish(small)
        expectTrue(try list.status == nil && keys(of: small) == 0)
        member.connection.hasRoomForResponses = true
        member.finish(list)
        expectTrue(
            try keys(of: list) == 500 && member.host.memory.taken.total == 0 && member.host.largeResponseCount == 0)
    }

    @Test("it waits for memory that other responses hold, however long")
    func waitsForMemory() throws {
        let member = try filled()
        let unread = Reservation(70 << 20, for: .responses, in: member.connection.account)
        let (list, leases) = (
            try member.request(.kvRange, Self.all), try member.request(.leaseLeases, LeaseLeasesRequest())
        )
        member.finish(list, turns: 5)
        try member.pass(.seconds(60))
        expectTrue(list.status == nil && leases.status == nil && member.host.responsesWaitForMemory)
        unread.bytes = 0
        member.host.measureMemory(resident: 20 << 20)
        member.finish(list)
        expectTrue(try keys(of: list) == 500 && !member.host.responsesWaitForMemory)
    }

    @Test("a cancelled call gives its place back")
    func cancelled() throws {
        let member = try filled()
        member.connection.hasRoomForResponses = false
        let calls = try (0..<3).map { _ in try member.request(.kvRange, Self.all) }
        member.finish(calls[0], turns: 5)
        for call in calls[..<2] { member.host.cancelled(call.call) }
        member.connection.hasRoomForResponses = true
        member.finish(calls[2])
        expectTrue(calls.map(\.responses.count) == [0, 0, 1] && member.host.largeResponseCount == 0)
    }

    @Test("if what a write has read cannot fit, the error says that the write was applied")
    func applied() throws {
        let member = try filled()
        try member.apply(.put(PutOperation(key: [1], value: [UInt8](repeating: 7, count: 1 << 20))))
        let reads = [RequestOp](repeating: RequestOp(request: .range(Self.all)), count: 127)
        let call = try member.request(
            .kvTxn, TxnRequest(success: reads + [RequestOp(request: .put(PutRequest(key: [9], value: [])))]))
        member.finish(call)
        let (error, written) = (try #require(call.error), try #require(member.host.node.state.view.get([9])))
        expectTrue(error.code == .resourceExhausted && error.outcome == .unknown)
        #expect(error.message.hasPrefix("holdfast: the write was applied at revision \(written.modified.number), but"))
        let read = try member.request(.kvTxn, TxnRequest(success: reads))
        member.finish(read)
        expectTrue(read.error?.code == .resourceExhausted && read.error?.outcome == .notApplied)
    }
}
