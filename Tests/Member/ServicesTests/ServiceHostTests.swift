import Coordination
import EtcdAPI
import GRPC
import MVCC
import Protobuf
import Raft
import Reactor
import Replica
import TestKit
import Testing

@testable import Services
@testable import OperatorServices
@testable import ServiceCore

/// Orders of events that tests over sockets cannot choose.
@Suite struct ServiceHostTests {
    private let member: MemberInMemory
    private let key = Array("a".utf8)

    init() throws { member = try MemberInMemory() }

    private func storedValues() throws -> [[UInt8]] {
        let read = try member.request(.kvRange, RangeRequest(key: key))
        member.settle()
        return try RangeResponse(decoding: #require(read.responses.first)).kvs.map(\.value)
    }

    @Test("a write gets its response only when it is durable")
    func durableWrite() throws {
        let put = try member.request(.kvPut, PutRequest(key: key, value: [1]))
        member.stepInputs()
        expectTrue(put.status == nil && member.host.pendingWrites == 1)
        member.settle()
        expectTrue(put.status == .ok && member.host.pendingWrites == 0)
        try expectEqual(storedValues(), [[1]])
    }

    @Test("a turn steps once for each kind of input, in a fixed order, and once for consecutive messages of a peer")
    func orderOfInput() throws {
        let own = member.host.node.sender
        let peers = [2, 2, 3].map { Sender(member: MemberID($0), incarnation: own.incarnation) }
        _ = try member.request(.kvPut, PutRequest(key: key))
        member.stepInputs()

        member.host.enqueueTick()
        member.host.enqueueTick()
        for _ in 0..<2 { _ = try member.request(.kvPut, PutRequest(key: key)) }
        member.host.enqueue(notice: .disconnected(MemberID(2)))
        for peer in peers {
            member.host.enqueue(.checkpointReport(CheckpointReport(index: .zero, hash: 0)), from: peer)
        }
        member.host.enqueue(lossOfLeader: .leaderIsSilent(MemberID(2), place: 0))
        member.finishDiskOperations()

        let steps = member.stepInputs().map { input in
            switch input {
            case .disk: "disk"
            case .leaderIsSilent: "silent"
            case .received(let messages, let sender): "\(messages.count) from \(sender.member.rawValue)"
            case .disconnected: "disconnected"
            case .requests(let requests): "\(requests.count) requests"
            default: "\(input)"
            }
        }
        expectEqual(steps, ["disk", "silent", "2 from 2", "1 from 3", "disconnected", "2 requests", "tick"])
        expectTrue(member.stepInputs().isEmpty)
    }

    @Test("the status lists the member's backup problems, and the member's backups count against the limit")
    func memberFacts() throws {
        member.connection.facts.backupProblems = ["the last backup failed"]
        let status = try member.request(.status, StatusRequest())
        let errors = try StatusResponse(decoding: #require(status.responses.first)).errors
        expectEqual(errors, ["holdfast: the last backup failed"])

        member.connection.facts.backupsBeingSent = MaintenanceService.backupsMax - 1
        let last = try member.request(.snapshot, SnapshotRequest())
        member.settle()
        expectEqual(last.status, .ok)
        member.connection.facts.backupsBeingSent = MaintenanceService.backupsMax
        let further = try member.request(.snapshot, SnapshotRequest())
        member.settle()
        expectEqual(further.status, .resourceExhausted)
    }

    @Test func `a backup is built beside the loop, from the state at its start`() throws {
        try member.apply(.put(PutOperation(key: key, value: [UInt8](repeating: 7, count: 1 << 20))))
        let call = try member.request(.snapshot, SnapshotRequest())
        member.stepInputs()
        expectTrue(
            call.responses.isEmpty && member.host.services.find(MaintenanceService.self).backupThread?.outstanding == 1)
        try member.apply(.deleteRange(DeleteRangeOperation(KeyRange(key: key))))
        let bytes = try call.responses.map { try SnapshotResponse(decoding: $0).blob.count }
        expectTrue(call.status == .ok && bytes.reduce(0, +) > 1 << 20 && bytes.last == 32)
    }

    @Test("a cancelled write is applied only if it had been proposed, and gets no response", arguments: [false, true])
    func cancelledWrite(isProposed: Bool) throws {
        let put = try member.request(.kvPut, PutRequest(key: key, value: [1]))
        if isProposed { member.stepInputs() }
        member.host.cancelled(put.call)
        member.settle()
        expectTrue(put.responses == [] && member.host.pendingWrites == 0)
        try expectEqual(storedValues(), (isProposed ? [[1]] : []))
    }

    @Test("a lease is renewed while puts are rejected because too many wait")
    func renewalUnderOverload() throws {
        _ = try member.request(.leaseGrant, LeaseGrantRequest(ttl: 60, id: 5))
        member.settle()
        let puts = try (0...MemberInMemory.requestsPendingMax).map { _ in
            try member.request(.kvPut, PutRequest(key: key))
        }
        let renewal = try member.stream(.leaseKeepAlive, [LeaseKeepAliveRequest(id: 5)])
        member.settle()
        expectEqual(puts.last?.status, .resourceExhausted)
        try expectEqual(renewal.responses.map { try LeaseKeepAliveResponse(decoding: $0).ttl }, [60])
    }

    @Test("a watcher's memory counts for its connection until the call is cancelled")
    func watcherMemory() throws {
        let watch = try member.stream(.watch, [WatchRequest(request: .create(WatchCreateRequest(key: key)))])
        _ = try member.request(.kvPut, PutRequest(key: key, value: [1]))
        member.settle()
        try expectEqual(watch.responses.map { try WatchResponse(decoding: $0).events.count }, [0, 1])
        #expect(member.connection.account.taken[.calls] > 0)
        member.host.cancelled(watch.call)
        expectEqual(member.connection.account.taken[.calls], 0)
    }

    @Test("a stream that ends while it waits for its token gets its responses and its status")
    func halfCloseBeforeToken() throws {
        _ = try member.request(.leaseGrant, LeaseGrantRequest(ttl: 60, id: 5))
        let (user, role) = (UserName("root"), RoleName("root"))
        let commands: [AuthCommand] = [
            .addUser(user, .password(hash: [1])), .addRole(role), .grantRole(role, to: user), .enable,
        ]
        for command in commands { member.host.propose(.auth(command)) }
        member.settle()

        // The login is in the log and not applied yet, as on a follower that lags.
        let node = member.host.node
        try #require(node.state.auth.isEnabled)
        let letters = [UInt8](repeating: UInt8(ascii: "a"), count: CallToken.letterCount)
        let token = AuthCommand.NewToken(digest: CallToken.digest(of: letters), lifetime: 60_000_000_000)
        member.host.propose(.auth(.authenticate(user, checkedAt: node.state.auth.revision, token)))
        member.stepInputs()

        let text = CallToken.text(letters, index: node.raft.lastIndex.position + 1)
        let call = try member.stream(.leaseKeepAlive, [LeaseKeepAliveRequest(id: 5)], token: text)
        #expect(member.host.deferred.contains(call.call))
        member.settle()
        try expectEqual(call.responses.map { try LeaseKeepAliveResponse(decoding: $0).ttl }, [60])
        expectEqual(call.status, .ok)
    }
}
