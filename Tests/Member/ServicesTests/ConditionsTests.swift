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

/// Every method keeps a fencing token, a request ID and a minimum revision, or rejects the call.
@Suite struct ConditionsTests {
    private let base: MemberInMemory
    private let valid = [Array("held/held=4".utf8)]
    private let stale = [Array("held/held=3".utf8)]

    init() throws {
        base = try MemberInMemory()
        try SampleRequests.prepare(base)
    }

    /// The error of the call, or of the first call in its batch.
    private func error(of call: RecordedCall, _ method: AnyMethod) throws -> String? {
        guard method == .batchesSend, let response = call.responses.first else { return call.error?.message }
        return try BatchResponse(decoding: response).results.first.flatMap { $0.code == 0 ? nil : $0.error }
    }

    private func error(_ method: AnyMethod, _ setUp: (RecordedCall) -> Void) throws -> String? {
        let member = try MemberInMemory(copying: base)
        let token = method == .authenticate ? try member.logIn("root") : nil
        let json = token == nil ? nil : #"{"name":"root","password":"secret"}"#
        return try error(of: SampleRequests.send(method, json, to: member, setUp), method)
    }

    @Test func `a stale token rejects every method, and a valid one changes no result`() throws {
        for method in AnyMethod.all {
            try expectEqual(error(method) { $0.fences = stale }?.contains("STALE_TOKEN"), true, "\(method)")
            try expectEqual(error(method) { $0.fences = valid }, error(method) { _ in }, "\(method)")
        }
    }

    @Test func `a malformed condition rejects every method`() throws {
        for method in AnyMethod.all {
            try expectEqual(error(method) { $0.fences = [[120]] }?.contains("holdfast-fence"), true, "\(method)")
            try expectEqual(error(method) { $0.requestID = [120] }?.contains("holdfast-request-id"), true, "\(method)")
            try expectEqual(error(method) { $0.minRevision = nil }?.contains("min-revision"), true, "\(method)")
        }
    }

    @Test func `a write that cannot be executed once rejects a request ID`() throws {
        let id = Array("u/order;expires=600000".utf8)
        for method in AnyMethod.all where [.plainWrite, .batch].contains(method.effect) {
            try expectEqual(error(method) { $0.requestID = id }?.contains("does not support"), true, "\(method)")
        }
    }

    @Test func `every method waits for its minimum revision`() throws {
        let member = try MemberInMemory(copying: base)
        let next = UInt64(member.host.node.state.revision.number) + 1
        let calls = try AnyMethod.all.map { try SampleRequests.begin($0, at: member) { $0.minRevision = next } }
        member.settle()
        expectTrue(calls.allSatisfy { $0.status == nil && $0.responses.isEmpty })
        let (range, others) = (try #require(calls.first), calls.dropFirst())
        for call in others { member.host.cancelled(call.call) }
        _ = try SampleRequests.send(.kvPut, to: member)
        member.finish(range)
        try expectEqual(range.responses.map { try RangeResponse(decoding: $0).header?.revision }, [Int64(next)])
        expectTrue(member.host.deferred.share.total == 0 && member.host.revisionWaits.isEmpty)
    }

    @Test func `a transaction that only reads checks its token`() throws {
        let read = #"{"success":[{"request_range":{"key":"eA==","serializable":true}}]}"#
        try expectEqual(SampleRequests.send(.kvTxn, read, to: base) { $0.fences = stale }.status, .failedPrecondition)
        try expectEqual(SampleRequests.send(.kvTxn, read, to: base) { $0.fences = valid }.status, .ok)
    }

    @Test func `a lock that is lost while a password is hashed stops the new user`() throws {
        let call = try SampleRequests.begin(.userAdd, at: base) { $0.fences = valid }
        base.settle()
        let release = try SampleRequests.send(.locksRelease, to: base)
        try #require(release.status == .ok && call.status == nil)
        try base.finishPassword(of: call)
        expectEqual(call.error?.message.contains("STALE_TOKEN"), true)
        expectNil(base.host.node.state.auth[UserName("bob")])
    }

    @Test func `a lock that is lost during a change of a policy leaves the namespace unlocked`() throws {
        let change = #"{"namespace":{"name":"users","version":1,"steps":["trim"]}}"#
        let call = try SampleRequests.begin(.uniqueDefine, change, at: base) { $0.fences = valid }
        let before = base.host.node.state.revision
        for _ in 0..<100 where base.host.node.state.revision == before {
            base.host.endTurn()
            base.finishDiskOperations()
            base.stepInputs()
        }
        _ = try SampleRequests.begin(.locksRelease, at: base)
        base.finish(call)
        expectEqual(call.error?.message.contains("STALE_TOKEN"), true)
        try expectEqual(SampleRequests.send(.uniqueChange, to: base).status, .ok)
    }

    @Test func `a keepalive stream ends when its lock is lost`() throws {
        let call = try SampleRequests.send(.leaseKeepAlive, to: base) { $0.fences = valid }
        let release = try SampleRequests.send(.locksRelease, to: base)
        try #require(call.responses.count == 1 && release.status == .ok)
        LeaseKeepAliveRequest(id: 1).encoded().withUnsafeBytes { base.host.message(call.method, $0, call.call) }
        try base.pass(.seconds(1))
        expectTrue(call.responses.count == 1 && call.status == .failedPrecondition)
    }

    @Test func `a token tells nothing about a lock that the user may not read`() throws {
        let token = try base.logIn("ann")
        let call = try SampleRequests.send(.leaseTimeToLive, to: base) { ($0.token, $0.fences) = (token, stale) }
        expectEqual(call.status, .permissionDenied)
    }
}
