import Coordination
import EtcdAPI
import GRPC
import HoldfastAPI
import Protobuf
import Raft
import Replica
import TestKit
import Testing

@testable import Services
@testable import ServiceCore

/// A call is allowed by the state on which it acts.
@Suite struct AdmissionTests {
    private let key = Array("t/a".utf8)

    @Test(arguments: [AnyMethod.auditRead, .auditRanges, .migrationRules, .memberAdd, .memberUpdate, .leaseTimeToLive])
    func `a call without a login is rejected if authentication is enabled before it acts`(method: AnyMethod) throws {
        let member = try MemberInMemory()
        try SampleRequests.prepare(member)
        let before = member.host.node.raft.configuration
        let call = try SampleRequests.begin(method, at: member)
        try #require(call.status == nil)
        // The read of the call is confirmed after this entry, as on a follower that lags.
        let waiting = member.host.inputs.takeRequests()
        try member.apply(.auth(.enable))
        for request in waiting { member.host.inputs.append(request) }
        member.finish(call)
        expectEqual(call.error?.message, EtcdError.userEmpty.message)
        expectEqual(member.host.node.raft.configuration, before)
    }

    @Test func `a keepalive without a login renews nothing if authentication is enabled before it acts`() throws {
        let member = try MemberInMemory()
        try SampleRequests.prepare(member)
        let call = try SampleRequests.begin(.leaseKeepAlive, at: member)
        member.host.services.lease.proposeRenewals()
        let waiting = member.host.inputs.takeRequests()
        try #require(!waiting.isEmpty)
        try member.apply(.auth(.enable))
        let before = member.host.node.appliedIndex
        for request in waiting { member.host.inputs.append(request) }
        member.finish(call)
        expectTrue(call.error?.message == EtcdError.userEmpty.message && call.responses.isEmpty)
        expectEqual(member.host.node.appliedIndex, before)
    }

    @Test func `a keepalive that arrives before its permission at a member that lags is served`() throws {
        let member = try MemberInMemory()
        try SampleRequests.prepare(member)
        try member.apply(.auth(.enable))
        let token = try member.logIn("ann")
        let root = try member.logIn("root")
        // The lease also holds the lock `held`.
        let lock = #"{"name":"app","perm":{"permType":"WRITE","key":"AGhvbGRmYXN0L2xvY2svaGVsZAA="}}"#
        try #require(SampleRequests.send(.roleGrantPermission, lock, to: member) { $0.token = root }.status == .ok)
        let call = try SampleRequests.begin(.leaseKeepAlive, at: member) { $0.token = token }
        member.host.services.lease.proposeRenewals()
        let waiting = member.host.inputs.takeRequests()
        let permission = #"{"name":"app","perm":{"permType":"READWRITE","key":"AA==","range_end":"AA=="}}"#
        try #require(
            SampleRequests.send(.roleGrantPermission, permission, to: member) { $0.token = root }.status == .ok)
        for request in waiting { member.host.inputs.append(request) }
        member.settle()
        expectTrue(call.error == nil && call.responses.count == 1)
    }

    @Test(arguments: [false, true])
    func `a keepalive is checked again before it is retried with a new leader`(leads: Bool) throws {
        let member = try MemberInMemory()
        try SampleRequests.prepare(member)
        let call = try SampleRequests.begin(.leaseKeepAlive, at: member)
        member.host.services.lease.proposeRenewals()
        for reply in leads ? [] : [Reply.rejected(.noLeader), .readable] {
            let request = try #require(member.host.inputs.takeRequests().last)
            member.host.complete(RequestResult(id: request.id, result: reply))
        }
        let renewal = try #require(member.host.inputs.takeRequests().last)
        expectEqual((renewal.checkedAt > 0), leads)
        try member.apply(.auth(.enable))
        member.host.complete(RequestResult(id: renewal.id, result: .rejected(.leaderLost)))
        member.finish(call)
        expectTrue(call.error?.message == EtcdError.userEmpty.message && call.responses.isEmpty)
    }

    @Test func `an added member that restarts has joined only if its log has an entry of its own`() throws {
        // It has not applied its log yet, which has the record of its directory.
        let earlier = try MemberInMemory()
        try earlier.apply(.stamp)
        let node = try MemberInMemory(after: earlier, settles: false).host.node
        try #require(node.raft.commitIndex > .zero && node.state.members[node.id.rawValue] == nil)
        for origin in [node.id, MemberID(2)] {
            let payload = ProposalHeader(origin: origin, incarnationID: 1, sequence: 1).payload(
                with: Command.stamp.encode())
            let entry = Entry(index: LogIndex(1), term: Term(1), stamp: .zero, kind: .command, payload: payload)
            var condition = MemberCondition(node, entries: [entry], isInitialMember: false)
            condition.followStart(node)
            expectEqual(condition.isJoining, (origin != node.id))
        }
    }

    @Test func `a member that has joined proposes an entry, with which its commit index is stored`() throws {
        let member = try MemberInMemory(joins: true)
        member.host.condition.confirm()
        member.host.readFlags()
        member.host.endTurn()
        let commands = member.host.inputs.takeRequests().compactMap { request -> [UInt8]? in
            if case .write(let command) = request.operation { Array(command) } else { nil }
        }
        expectEqual(commands, [Command.stamp.encode()])
    }

    @Test func `a learner gives a backup, as in etcd`() throws {
        let member = try MemberInMemory()
        member.host.condition.isLearner = true
        member.host.readFlags()
        let call = try SampleRequests.send(.snapshot, to: member)
        expectTrue(call.error == nil && member.host.condition.unmet == .voter)
    }

    @Test func `a login at a joining member fails soon, and says why`() throws {
        let member = try MemberInMemory(joins: true)
        let call = try SampleRequests.send(.authenticate, to: member)
        // Less than half of the timeout of a request.
        for _ in 0..<30 where call.status == nil { try member.pass(.milliseconds(100)) }
        expectEqual(call.error, .memberIsJoining)
    }

    @Test func `a joining member serves only its status and probes`() throws {
        let member = try MemberInMemory(joins: true)
        let calls = try AnyMethod.all.map { try SampleRequests.send($0, to: member) }
        for _ in 0..<5 { try member.pass(.seconds(2)) }
        let served = zip(AnyMethod.all, calls).filter { $1.error != .memberIsJoining }.map(\.0)
        // Each call of a batch has its own error.
        expectEqual(Set(served), [.status, .healthCheck, .healthWatch, .reflection, .reflectionAlpha, .batchesSend])
        let status = try StatusResponse(
            decoding: try #require(SampleRequests.send(.status, to: member).responses.first))
        #expect(status.errors.contains("holdfast: \(MemberCondition.joiningText)"))
        expectEqual(member.host.deferred.share.total, 0)
    }

    @Test func `an initial member that the others have not recognised lists the members, but no keys`() throws {
        let member = try MemberInMemory(voters: 3)
        try expectEqual(member.request(.memberList, MemberListRequest()).status, .ok)
        let reads = [
            try member.request(.kvRange, RangeRequest(key: key, serializable: true)),
            try member.request(.snapshot, SnapshotRequest()),
        ]
        for _ in 0..<5 { try member.pass(.seconds(2)) }
        expectTrue(reads.allSatisfy { $0.status == .unavailable && $0.responses.isEmpty })
    }

    @Test func `a member that starts responds only after it has replayed its log`() throws {
        let earlier = try MemberInMemory()
        _ = try SampleRequests.send(.kvPut, #"{"key":"dC9h"}"#, to: earlier)
        // The commit index is stored with the next entry.
        try earlier.apply(.stamp)
        let member = try MemberInMemory(after: earlier, settles: false)
        let read = try member.request(.kvRange, RangeRequest(key: key, serializable: true))
        for _ in 0..<100 where read.status == nil { try member.pass(.milliseconds(100)) }
        try expectEqual(read.responses.map { try RangeResponse(decoding: $0).count }, [1])
    }

    @Test func `deferred calls are bounded, and a cancelled one gives its room back`() throws {
        let member = try MemberInMemory(joins: true)
        let put = PutRequest(key: key, value: [UInt8](repeating: 0, count: 1 << 20))
        let calls = try (0..<40).map { _ in try member.request(.kvPut, put) }
        expectEqual(calls.count { $0.status == nil }, 34)
        expectEqual(calls.last?.error, RequestError(EtcdError.tooManyRequests))
        for call in calls { member.host.cancelled(call.call) }
        member.settle()
        expectTrue(member.host.deferred.share.total == 0 && member.host.node.requestsPending == 0)
    }

    @Test(arguments: [(UInt64(1), StatusCode?.some(.unavailable)), (Alarm.everyone, nil)])
    func `watches leave a corrupt member, but continue while an operator stops the writes`(
        alarmed: UInt64, status: StatusCode?
    ) throws {
        let member = try MemberInMemory()
        let earlier = try SampleRequests.send(.watch, to: member)
        try member.apply(.alarm(AlarmChange(Alarm(member: alarmed, kind: .corrupt), isRaised: true)))
        try expectEqual([earlier.status, SampleRequests.send(.watch, to: member).status], [status, status])
    }
}
