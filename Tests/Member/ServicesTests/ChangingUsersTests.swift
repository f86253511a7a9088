import Coordination
import Credentials
import EtcdAPI
import Foundation
import GRPC
import HoldfastAPI
import LinuxSystem
import MVCC
import Protobuf
import Raft
import Replica
import TestKit
import Testing

@testable import Services
@testable import ServiceCore

/// Calls that meet a change of users or roles.
@Suite struct ChangingUsersTests {
    private let ann = UserName("ann")
    private let key = Array("a".utf8)

    /// Creates root, and a second user with its role.
    private func prepare(_ member: MemberInMemory) throws {
        let (root, rootRole) = (UserName("root"), RoleName("root"))
        let commands: [AuthCommand] = [
            .addUser(root, .password(hash: [1])), .addRole(rootRole), .grantRole(rootRole, to: root),
            .addUser(ann, .password(hash: [1])), .grantRole(rootRole, to: ann),
        ]
        for command in commands { try member.apply(.auth(command)) }
    }

    private func asRoot(_ command: AuthCommand, _ member: MemberInMemory) throws -> Command {
        .authorised(Principal(UserName("root"), at: member.host.node.state.auth.revision), .auth(command))
    }

    /// Proposes a login, and returns its token. The login is in the log and not applied yet, as on a follower that lags.
    private func beginLogin(_ member: MemberInMemory) throws -> [UInt8] {
        let letters = [UInt8](repeating: UInt8(ascii: "a"), count: CallToken.letterCount)
        let token = AuthCommand.NewToken(digest: CallToken.digest(of: letters), lifetime: 60_000_000_000)
        let revision = member.host.node.state.auth.revision
        member.host.propose(.auth(.authenticate(ann, checkedAt: revision, token)))
        member.stepInputs()
        return CallToken.text(letters, index: member.host.node.raft.lastIndex.position)
    }

    @Test func `calls that wait for a lock end with their permission, and one whose key stays says unknown`() throws {
        let member = try MemberInMemory()
        try prepare(member)
        try member.apply(.auth(.enable))
        let token = try beginLogin(member)
        func call(_ method: AnyMethod, _ request: some ProtobufMessage) throws -> RecordedCall {
            let call = try member.request(method, request, token: token)
            member.finish(call, turns: 10)
            return call
        }
        var (waits, place) = ([RecordedCall](), PlaceRequest())
        for lease: Int64 in [1, 2] {
            _ = try call(.leaseGrant, LeaseGrantRequest(ttl: 60, id: lease))
            var request = AcquireRequest()
            (request.name, request.lease, place.name) = ("a", lease, "a")
            place.token = try AcquireResponse(decoding: #require(call(.locksAcquire, request).responses.first)).token
            waits = [try call(.locksWait, place), try call(.lock, LockRequest(name: key, lease: lease))]
        }
        waits.append(try call(.electionObserve, LeaderRequest(name: key)))
        try member.apply(asRoot(.changePassword(UserName("root"), hash: [2]), member))
        expectTrue(waits.allSatisfy { $0.status == nil })
        try member.apply(asRoot(.revokeRole(RoleName("root"), from: ann), member))
        expectTrue(waits.allSatisfy { $0.status == .permissionDenied })
        expectEqual(waits[1].error?.outcome, .unknown)
    }

    private func watch(_ member: MemberInMemory, token: [UInt8]?) throws -> RecordedCall {
        try member.stream(.watch, [WatchRequest(request: .create(WatchCreateRequest(key: key)))], token: token)
    }

    /// Whether a watcher was created, and has got nothing else.
    private func isWatching(_ call: RecordedCall) throws -> Bool {
        try call.responses.map { try WatchResponse(decoding: $0) }.map { $0.created && !$0.canceled } == [true]
    }

    @Test func `a watch keeps its user at a member that has not applied the start of authentication`() throws {
        let member = try MemberInMemory()
        try prepare(member)
        member.host.propose(.auth(.enable))
        let token = try beginLogin(member)
        try #require(!member.host.isAuthEnabled)
        let call = try watch(member, token: token)
        member.settle()
        expectTrue(try member.host.isAuthEnabled && isWatching(call))
    }

    @Test(arguments: [false, true])
    func `a signed token waits for the users that it was issued for`(isEnabledBefore: Bool) throws {
        let secret = [UInt8](repeating: 7, count: 32)
        let path = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
        try #require(
            FileManager.default.createFile(atPath: path, contents: Data(secret), attributes: [.posixPermissions: 0o600])
        )
        defer { try? FileManager.default.removeItem(atPath: path) }
        let member = try MemberInMemory(flags: ["--auth-token=jwt,sign-method=HS256,priv-key=\(path)"])
        try prepare(member)
        var (user, revision) = ("ann", member.host.node.state.auth.revision.number)
        if isEnabledBefore {
            try member.apply(.auth(.enable))
            try member.apply(asRoot(.addUser(UserName("bob"), .password(hash: [1])), member))
            member.host.propose(try asRoot(.grantRole(RoleName("root"), to: UserName("bob")), member))
            (user, revision) = ("bob", revision + 2)
        } else {
            member.host.propose(.auth(.enable))
        }
        member.stepInputs()
        let token = JSONWebToken(username: user, revision: revision, expiry: 1 << 40).text(sealedWith: secret)
        let call = try watch(member, token: token)
        member.settle()
        expectTrue(try isWatching(call))
    }

    @Test(arguments: [false, true])
    func `a member that starts serves no keys until it has applied the restrictions in its log`(revokes: Bool) throws {
        let earlier = try MemberInMemory()
        try prepare(earlier)
        try earlier.apply(.auth(.enable))
        if revokes { try earlier.apply(asRoot(.revokeRole(RoleName("root"), from: ann), earlier)) }
        let member = try MemberInMemory(after: earlier, settles: false)
        expectEqual(member.host.condition.awaitedRestriction?.index, earlier.host.node.raft.lastIndex)
        let read = RangeRequest(key: key, serializable: true)
        try expectEqual(member.request(.kvRange, read).status, .unavailable)
        try expectEqual(watch(member, token: nil).status, .unavailable)
        try expectEqual(member.request(.status, StatusRequest()).status, .ok)
        for _ in 0..<100 { try member.pass(.milliseconds(100)) }
        try expectEqual(member.request(.kvRange, read).error?.message, "etcdserver: user name is empty")
    }

    @Test func `a log without restrictions is served without a leader`() throws {
        let earlier = try MemberInMemory()
        try prepare(earlier)
        let member = try MemberInMemory(after: earlier, settles: false)
        let read = try member.request(.kvRange, RangeRequest(key: key, serializable: true))
        member.host.enqueue(notice: .stepDown(for: .seconds(3_600)))
        member.settle()
        expectTrue(read.status == .ok && member.host.node.raft.leader == nil)
    }
}
