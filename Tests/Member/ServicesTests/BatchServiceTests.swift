import Bytes
import Coordination
import EtcdAPI
import GRPC
import HoldfastAPI
import MVCC
import Protobuf
import Replica
import TestKit
import Testing

@testable import Services
@testable import ServiceCore

@Suite struct BatchServiceTests {
    private let member: MemberInMemory

    init() throws { member = try MemberInMemory() }

    private func call(_ method: AnyMethod, _ request: some ProtobufMessage) throws -> BatchCall {
        var call = BatchCall()
        (call.method, call.message) = (try #require(BatchCall.Method(method)), request.encoded())
        return call
    }

    private func put(_ key: String, id: String = "", fences: [String] = []) throws -> BatchCall {
        var call = try call(.kvPut, PutRequest(key: Array(key.utf8), value: [1]))
        (call.requestID, call.fences) = (id, fences)
        return call
    }

    private func begin(_ calls: [BatchCall], token: [UInt8]? = nil) throws -> RecordedCall {
        var request = BatchRequest()
        request.calls = calls
        return try member.request(.batchesSend, request, token: token)
    }

    /// The results in the order of the calls.
    private func send(_ calls: [BatchCall], token: [UInt8]? = nil) throws -> [BatchResult] {
        let batch = try begin(calls, token: token)
        member.finish(batch)
        let results = try batch.responses.flatMap { try BatchResponse(decoding: $0).results }.sorted {
            $0.call < $1.call
        }
        try #require(batch.status == .ok && results.map { Int($0.call) } == Array(calls.indices))
        return results
    }

    private func codes(_ results: [BatchResult]) -> [StatusCode?] { results.map { StatusCode(rawValue: Int($0.code)) } }

    private var state: CoordinationState { get throws { member.host.node.state } }

    @Test func `each call has its own result, and the writes share an entry`() throws {
        let before = try state.appliedIndex
        var malformed = try put("c")
        malformed.message = [0xFF]
        let results = try send([put("a"), put(""), malformed, put("b"), call(.kvRange, RangeRequest(key: [9]))])
        expectEqual(codes(results), [.ok, .invalidArgument, .internal, .ok, .ok])
        expectTrue(results[1].outcome == "not-applied" && results[1].error == EtcdError.emptyKey.message)
        try expectEqual([0, 3].map { try PutResponse(decoding: results[$0].message).header?.revision }, [2, 3])
        try expectEqual(state.appliedIndex, before + 1)
        expectTrue(member.connection.parts.begun == 5 && member.connection.parts.ended.count == 5)
    }

    @Test func `each call has its own request ID and fencing tokens`() throws {
        let id = "u/1;expires=\(try state.time / 1_000_000 + 30_000)"
        let results = try send([put("a", id: id), put("b", fences: ["lock/a=7"]), put("a", id: id), put("c")])
        expectEqual(codes(results), [.ok, .failedPrecondition, .ok, .ok])
        expectEqual(results.map(\.replay), ["", "", "whole", ""])
        try expectEqual(state.revision, Revision(3))
    }

    @Test func `the permissions of the token are checked for each call, and a change counts at once`() throws {
        try SampleRequests.prepare(member)
        let (role, ann) = (RoleName("x"), UserName("ann"))
        let permission = KeyPermission(.write, KeyRange(key: Array("x".utf8)))
        for command in [AuthCommand.addRole(role), .grantPermission(permission, to: role), .grantRole(role, to: ann)] {
            try member.apply(.auth(command))
        }
        let (token, calls) = (try member.logIn("ann"), [try put("x"), try put("y")])
        func change(_ command: AuthCommand) throws {
            try member.apply(.authorised(Principal(.root, at: state.auth.revision), .auth(command)))
        }
        try expectEqual(codes(send(calls, token: token)), [.ok, .permissionDenied])
        #expect(try begin(calls).status != .ok)
        try change(.revokeRole(role, from: ann))
        try expectEqual(codes(send(calls, token: token)), [.permissionDenied, .permissionDenied])
        try change(.changePassword(ann, hash: [2]))
        try expectEqual(member.request(.kvPut, PutRequest(key: [1], value: []), token: token).status, .unauthenticated)
    }

    @Test func `a token that was checked still expires`() throws {
        try SampleRequests.prepare(member)
        let token = try member.logIn("root")
        try expectEqual(codes(send([put("x"), put("y")], token: token)), [.ok, .ok])
        try member.run(seconds: 130)
        try expectEqual(member.request(.kvPut, PutRequest(key: [1], value: []), token: token).status, .unauthenticated)
    }

    @Test func `no call of a batch with too many calls or an unknown method is made`() throws {
        var unknown = try put("b")
        unknown.method = BatchCall.Method(rawValue: 99)
        let batches = try [
            begin(Array(repeating: put("a"), count: BatchRequest.callsMax + 1)), begin([put("a"), unknown]),
        ]
        member.settle()
        expectEqual(batches.map(\.status), [.invalidArgument, .unimplemented])
        expectTrue(try batches.allSatisfy { $0.error?.outcome == .notApplied } && state.revision == .initial)
    }

    @Test func `batches count with their conditions, and cancelled ones end over several turns`() throws {
        var waiting = try call(.kvRange, RangeRequest(key: [9], serializable: true))
        (waiting.minRevision, waiting.fences) = (1 << 40, [String(repeating: "x", count: 1_000)])
        let batches = try (0..<4).map { _ in try begin(Array(repeating: waiting, count: BatchRequest.callsMax)) }
        member.settle()
        expectTrue(member.host.revisionWaits.count == 1_024 && member.connection.account.taken[.calls] > 1_024_000)
        for batch in batches { member.host.cancelled(batch.call) }
        for left in [768, 512, 256, 0] {
            member.host.endTurn()
            expectEqual(member.host.revisionWaits.count, left)
        }
        expectEqual(member.connection.account.taken[.calls], 0)
    }

    @Test func `a cancelled batch ends its calls`() throws {
        let batch = try begin([put("a"), call(.kvRange, RangeRequest(key: [9]))])
        member.host.cancelled(batch.call)
        member.settle()
        expectTrue(batch.responses.isEmpty && member.connection.parts.ended == [.cancelled, .cancelled])
    }
}
