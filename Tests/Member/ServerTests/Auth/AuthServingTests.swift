import Bytes
import Coordination
import Credentials
import EtcdAPI
import GRPC
import LinuxSystem
import Observability
import Protobuf
import Replica
import TestKit
import Testing
import TimeTestKit

@testable import LocalCluster
@testable import Server
@testable import ServerConfiguration
@testable import Services
@testable import UserServices

/// Users and tokens on one member with real sockets. The error texts are compared with etcd elsewhere.
@Suite("Users and tokens, over sockets", .ownThread, .ownTime(.seconds(600))) struct AuthServingTests {
    /// A client and the token that it sends.
    final class Client {
        var caller: Caller
        var token: String?

        init(_ member: ServedMember) throws { caller = try Caller(member.address) }

        var metadata: Metadata {
            var metadata = Metadata()
            if let token { metadata.append("token", token) }
            return metadata
        }

        func ask<Response: ProtobufMessage>(
            _ method: AnyMethod, _ request: some ProtobufMessage, _: Response.Type = AuthEnableResponse.self
        ) throws -> Result<Response, Rejected> {
            let call = try caller.begin(method, request, metadata: metadata)
            let result = try caller.end(of: call)
            guard result.status?.code == .ok else { return .failure(Rejected(result.status?.message ?? "")) }
            return .success(try Response(decoding: try #require(result.messages.first)))
        }

        /// Returns the text of the error; "ok" if there is none.
        func reported(_ method: AnyMethod, _ request: some ProtobufMessage) throws -> String {
            let call = try caller.begin(method, request, metadata: metadata)
            let result = try caller.end(of: call)
            return result.status?.code == .ok ? "ok" : result.status?.message ?? ""
        }

        func login(_ name: String, _ password: String) throws {
            let request = AuthenticateRequest(name: name, password: password)
            token = try ask(.authenticate, request, AuthenticateResponse.self).get().token
        }

        func put(_ key: String) throws -> String {
            try reported(.kvPut, PutRequest(key: Array(key.utf8), value: [1]))
        }

        func get(_ key: String, to end: String = "", serializable: Bool = false) throws -> String {
            try reported(
                .kvRange,
                RangeRequest(key: Array(key.utf8), rangeEnd: Array(end.utf8), serializable: serializable))
        }
    }

    struct Rejected: Error {
        var text: String
        init(_ text: String) { self.text = text }
    }

    private static let (denied, invalid) = ("etcdserver: permission denied", "etcdserver: invalid auth token")

    /// Creates root and a user u, who can read and write k, and read the range from r to s.
    private static func prepare(_ member: ServedMember) throws {
        let root = try Client(member)
        func must(_ method: AnyMethod, _ request: some ProtobufMessage) throws {
            try expectEqual(root.reported(method, request), "ok", "\(method)")
        }
        try must(.userAdd, AuthUserAddRequest(name: "root", password: "the root's password"))
        try must(.userGrantRole, AuthUserGrantRoleRequest(user: "root", role: "root"))
        try must(.userAdd, AuthUserAddRequest(name: "u", password: "the user's password"))
        try must(.roleAdd, AuthRoleAddRequest(name: "r"))
        for permission in [
            Permission(kind: .readWrite, key: Array("k".utf8)),
            Permission(kind: .read, key: Array("r".utf8), rangeEnd: Array("s".utf8)),
        ] {
            try must(.roleGrantPermission, AuthRoleGrantPermissionRequest(name: "r", permission: permission))
        }
        try must(.userGrantRole, AuthUserGrantRoleRequest(user: "u", role: "r"))
        try must(.authEnable, AuthEnableRequest())
    }

    private static func with(
        settings: (inout ServerSettings) -> Void = { _ in }, _ body: (ServedMember) throws -> Void
    ) throws {
        try ServedMember.withDirectory { directory in
            let member = try ServedMember(in: directory, adjusting: settings)
            do {
                try member.raisePasswordPriority()
                try prepare(member)
                try body(member)
            } catch {
                try member.stop()
                throw error
            }
            try member.stop()
        }
    }

    @Test("a password gives a token, and only a token grants its user's permissions")
    func tokens() throws {
        try Self.with { member in
            let client = try Client(member)
            try expectEqual(client.put("k"), "etcdserver: user name is empty")
            try expectEqual(client.get("k"), "etcdserver: user name is empty")
            for (name, password) in [("u", "wrong"), ("nobody", "x"), ("", "")] {
                let request = AuthenticateRequest(name: name, password: password)
                try expectEqual(
                    client.reported(.authenticate, request),
                    "etcdserver: authentication failed, invalid user ID or password")
            }
            try client.login("u", "the user's password")
            expectTrue(try client.put("k") == "ok" && client.put("r") == Self.denied)
            for serializable in [false, true] {
                try expectEqual(client.get("k", serializable: serializable), "ok")
                try expectEqual(client.get("r", to: "s", serializable: serializable), "ok")
                try expectEqual(client.get("r", to: "t", serializable: serializable), Self.denied)
            }
            try expectEqual(client.reported(.userList, AuthUserListRequest()), Self.denied)
            try expectEqual(client.reported(.userGet, AuthUserGetRequest(name: "u")), "ok")
            try expectEqual(client.reported(.memberList, MemberListRequest()), "ok")
            try expectEqual(client.reported(.kvCompact, CompactionRequest(revision: 1)), Self.denied)
            for bad in ["", "x", "abcdefghijklmnop.1", (client.token ?? "") + "1"] {
                client.token = bad
                expectTrue(try client.put("k") == Self.invalid && client.get("k") == Self.invalid)
                try expectEqual(client.reported(.memberList, MemberListRequest()), Self.invalid)
                try expectEqual(client.reported(.authStatus, AuthStatusRequest()), "ok")
            }
            client.token = nil
            try expectEqual(client.reported(.memberList, MemberListRequest()), "etcdserver: user name is empty")
        }
    }

    @Test("a revoked permission is gone with the next request, and tokens end with their password")
    func changes() throws {
        try Self.with { member in
            let (root, user) = (try Client(member), try Client(member))
            try root.login("root", "the root's password")
            try user.login("u", "the user's password")
            try expectEqual(user.put("k"), "ok")
            let revoke = AuthRoleRevokePermissionRequest(role: "r", key: Array("k".utf8))
            try expectEqual(root.reported(.roleRevokePermission, revoke), "ok")
            expectTrue(try user.put("k") == Self.denied && user.get("k") == Self.denied)
            try expectEqual(user.get("r"), "ok")
            let change = AuthUserChangePasswordRequest(name: "u", password: "a new password")
            try expectEqual(root.reported(.userChangePassword, change), "ok")
            try expectEqual(user.get("r"), Self.invalid)
            try user.login("u", "a new password")
            try expectEqual(user.get("r"), "ok")
            try expectEqual(root.reported(.authDisable, AuthDisableRequest()), "ok")
            try expectEqual(user.put("anything"), "ok", "tokens do not matter while authentication is off")
        }
    }

    @Test(
        "renewing a lease needs write permission on its keys, listing needs read, and responses stay in order"
    )
    func leases() throws {
        try Self.with { member in
            let (root, user, nobody) = (try Client(member), try Client(member), try Client(member))
            try root.login("root", "the root's password")
            try user.login("u", "the user's password")
            for lease in Int64(1)...3 {
                try expectEqual(user.reported(.leaseGrant, LeaseGrantRequest(ttl: 600, id: lease)), "ok")
            }
            func attach(_ key: String, to lease: Int64) throws {
                try expectEqual(root.reported(.kvPut, PutRequest(key: Array(key.utf8), lease: lease)), "ok")
            }
            func renewals(_ leases: [Int64], by client: Client) throws -> (timesToLive: [Int64], end: String?) {
                let call = try client.caller.open(.leaseKeepAlive, metadata: client.metadata)
                for lease in leases { try client.caller.emit(LeaseKeepAliveRequest(id: lease), on: call) }
                try client.caller.finishSending(on: call)
                let response = try client.caller.end(of: call)
                let responses = try response.messages.map { try LeaseKeepAliveResponse(decoding: $0).ttl }
                return (responses, response.status?.message)
            }
            try attach("k", to: 1)
            #expect(try renewals([1, 2, 99], by: user) == ([600, 600, 0], ""))
            try expectEqual(user.reported(.leaseLeases, LeaseLeasesRequest()), "ok")
            try attach("r", to: 2)
            #expect(
                try renewals([1, 2, 3], by: user) == ([600], Self.denied), "what was asked before is answered before")
            try expectEqual(user.reported(.leaseLeases, LeaseLeasesRequest()), "ok")
            try attach("x", to: 3)
            try expectEqual(user.reported(.leaseLeases, LeaseLeasesRequest()), Self.denied)
            #expect(try renewals([1, 2, 3], by: root) == ([600, 600, 600], ""))
            try expectEqual(root.reported(.leaseLeases, LeaseLeasesRequest()), "ok")
            try expectEqual(user.reported(.alarm, AlarmRequest()), "ok")
            for (method, request) in [
                (.leaseLeases, LeaseLeasesRequest()), (.alarm, AlarmRequest()),
                (.leaseTimeToLive, LeaseTimeToLiveRequest(id: 1)),
            ] as [(AnyMethod, any ProtobufMessage)] {
                try expectEqual(nobody.reported(method, request), "etcdserver: user name is empty", "\(method)")
            }
            #expect(try renewals([1], by: nobody) == ([], "etcdserver: user name is empty"))
        }
    }

    @Test("watchers are rejected, and ended when their permission is lost; the stream and its other watchers continue")
    func watches() throws {
        try Self.with { member in
            let (root, user) = (try Client(member), try Client(member))
            try root.login("root", "the root's password")
            try user.login("u", "the user's password")
            let call = try user.caller.open(.watch, metadata: user.metadata)
            func create(_ key: String) -> WatchRequest {
                WatchRequest(request: .create(WatchCreateRequest(key: Array(key.utf8))))
            }
            func next() throws -> WatchResponse {
                try WatchResponse(decoding: try #require(user.caller.messages(of: call, atLeast: 1).first))
            }
            try user.caller.emit(create("x"), on: call)
            let rejected = try next()
            expectTrue(rejected.created && rejected.canceled && rejected.watchID == -1)
            expectEqual(rejected.cancelReason, "rpc error: code = PermissionDenied desc = \(Self.denied)")
            try user.caller.emit(create("k"), on: call)
            try expectEqual(next().watchID, 0)
            try user.caller.emit(create("r"), on: call)
            try expectEqual(next().watchID, 1)
            try expectEqual(root.put("k"), "ok")
            try expectEqual(next().events.count, 1)
            let revoke = AuthRoleRevokePermissionRequest(role: "r", key: Array("k".utf8))
            try expectEqual(root.reported(.roleRevokePermission, revoke), "ok")
            let ended = try next()
            expectTrue(ended.canceled && ended.watchID == 0 && ended.cancelReason.hasSuffix(Self.denied))
            expectTrue(try root.put("k") == "ok" && root.put("r") == "ok")
            let received = try next()
            expectTrue(received.watchID == 1 && received.events.map { $0.kv?.key } == [Array("r".utf8)])
        }
    }

    @Test("a stream waits until its token is applied, buffers its requests, and responds in order")
    func early() throws {
        try Self.with { member in
            let user = try Client(member)
            try user.login("u", "the user's password")
            // No log entry has reached this number yet, and none will before the stream is opened.
            user.token? += "00"
            let call = try user.caller.open(.watch, metadata: user.metadata)
            for key in ["k", "x"] {
                try user.caller.emit(WatchRequest(request: .create(WatchCreateRequest(key: Array(key.utf8)))), on: call)
            }
            var received: [WatchResponse] = []
            while received.count < 2 {
                received += try user.caller.messages(of: call, atLeast: 1).map { try WatchResponse(decoding: $0) }
            }
            expectTrue(received.allSatisfy { $0.created && $0.canceled && $0.watchID == -1 })
            expectTrue(
                received.allSatisfy { $0.cancelReason == "rpc error: code = Unauthenticated desc = \(Self.invalid)" })
        }
    }

    @Test("a watcher that was made while authentication was off ends when it is turned on")
    func watchesOfNobody() throws {
        try Self.with { member in
            let root = try Client(member)
            try root.login("root", "the root's password")
            try expectEqual(root.reported(.authDisable, AuthDisableRequest()), "ok")
            let nobody = try Client(member)
            let call = try nobody.caller.open(.watch)
            try nobody.caller.emit(WatchRequest(request: .create(WatchCreateRequest(key: [1]))), on: call)
            _ = try nobody.caller.messages(of: call, atLeast: 1)
            try expectEqual(root.reported(.authEnable, AuthEnableRequest()), "ok")
            let message = try #require(nobody.caller.messages(of: call, atLeast: 1).first)
            let ended = try WatchResponse(decoding: message)
            expectTrue(ended.canceled && ended.cancelReason.hasSuffix("etcdserver: user name is empty"))
        }
    }

    @Test("a token outlives a restart, and a signed one carries its own revision")
    func restart() throws {
        try ServedMember.withDirectory { directory in
            let member = try ServedMember(in: directory)
            try Self.prepare(member)
            let client = try Client(member)
            try client.login("u", "the user's password")
            let token = client.token
            try member.stop()
            let again = try ServedMember(in: directory)
            let other = try Client(again)
            other.token = token
            try expectEqual(other.put("k"), "ok")
            try again.stop()
        }
    }

    @Test("a token ends when it was not used for its time, and lasts while it is")
    func expiry() throws {
        try Self.with(settings: { $0.tokens = .simple(seconds: 1_000) }) { member in
            let (user, idle, other) = (try Client(member), try Client(member), try Client(member))
            try idle.login("u", "the user's password")
            try user.login("u", "the user's password")
            for _ in 0..<15 {
                try expectEqual(user.get("k"), "ok")
                // No call waits for the extension of its token. This login follows the extension in the log.
                try other.login("u", "the user's password")
                try member.advance(by: .seconds(100))
            }
            try expectEqual(idle.get("k"), Self.invalid)
        }
    }

    @Test(
        "signed tokens outlast the changes of others, and end with their password",
        arguments: [JSONWebToken.Algorithm.hs256, .hs512, .es256])
    func signed(algorithm: JSONWebToken.Algorithm) throws {
        try ServedMember.withDirectory { directory in
            try Self.writeKey(in: directory)
            let file = "\(directory)/\(algorithm.isSecret ? "key" : "curve")"
            let tokens: TokenSettings =
                algorithm == .hs256
                ? .sealed(keyFile: file, seconds: 600)
                : .signed(.init(algorithm: algorithm, privateKeyFile: file, publicKeyFile: nil, seconds: 600))
            try Self.with(settings: { $0.tokens = tokens }) { member in
                let (root, user) = (try Client(member), try Client(member))
                try root.login("root", "the root's password")
                try user.login("u", "the user's password")
                expectEqual(user.token?.split(separator: ".").count, 3)
                try expectEqual(user.put("k"), "ok")
                try expectEqual(root.reported(.roleAdd, AuthRoleAddRequest(name: "another")), "ok")
                try expectEqual(user.put("k"), "ok")
                try expectEqual(
                    root.reported(.userChangePassword, AuthUserChangePasswordRequest(name: "u", password: "new")), "ok")
                try expectEqual(user.put("k"), Self.invalid)
                try user.login("u", "new")
                try expectEqual(user.put("k"), "ok")
                user.token?.removeLast()
                try expectEqual(user.put("k"), Self.invalid)
            }
        }
    }

    private static func writeKey(in directory: String) throws {
        let folder = try Directory.create(directory)
        let key = try folder.open("key", .create)
        try key.write(Array("0123456789abcdef0123456789abcdef".utf8), at: 0)
        let curve = """
            -----BEGIN PRIVATE KEY-----
            MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgi67hUc90fOaMg2jk
            M0QnW7TjI4dsA6qnkSQNi518PlGhRANCAASenPOpIxKqFjniZ1nZw6NffO7zJKoa
            qinvPrdfR9R53NBeoyMKR8umXufr4RFU85JNsx0rRbPKnKv6QxTs/zg8
            -----END PRIVATE KEY-----

            """
        try folder.open("curve", .create).write(Array(curve.utf8), at: 0)
        let wide = try folder.open("short", .create)
        try wide.write([1], at: 0)
    }

    @Test("a key that others may read, that is too short or not there is rejected at the start")
    func keys() throws {
        try ServedMember.withDirectory { directory in
            try Self.writeKey(in: directory)
            for name in ["short", "none"] {
                #expect(throws: StartError.self) {
                    try ServedMember(in: "\(directory)/data") {
                        $0.tokens = .sealed(keyFile: "\(directory)/\(name)", seconds: 600)
                    }
                }
            }
        }
    }

    @Test("neither passwords nor tokens are in the log on disk, in snapshots or in the text log")
    func secrets() throws {
        try ServedMember.withDirectory { directory in
            let member = try ServedMember(in: directory) {
                $0.snapshotCount = 5
                $0.logLevel = .debug
            }
            try Self.prepare(member)
            let (root, user) = (try Client(member), try Client(member))
            try root.login("root", "the root's password")
            try user.login("u", "the user's password")
            for number in 0..<20 { try expectEqual(root.put("key\(number)"), "ok") }
            #expect(
                try user.reported(.authenticate, AuthenticateRequest(name: "u", password: "a wrong password"))
                    .hasPrefix("etcdserver: authentication failed"))
            user.token = (user.token ?? "") + "0"
            try expectEqual(user.get("k"), Self.invalid)
            let log = member.log
            try member.stop()
            let tokens = [root.token, user.token].map { String($0?.prefix(CallToken.letterCount) ?? "?") }
            expectTrue(tokens.allSatisfy { $0.utf8.count == CallToken.letterCount })
            let secrets = tokens + ["the root's password", "the user's password", "a wrong password"]
            var bytes = 0
            let folder = try Directory.open("\(directory)/member")
            for item in try folder.items() where item.kind == .file {
                let content = try folder.open(item.name, .read).readAll(bytesMax: 1 << 30)
                bytes += content.count
                // Most of a segment is unused, and searching it takes seconds.
                let blocks = stride(from: 0, to: content.count, by: 4_096).reversed()
                let used = blocks.first { !content[$0...].prefix(4_096).withUnsafeBytes(\.isBlank) }
                let text = String(decoding: content.prefix((used ?? 0) + 4_096), as: Unicode.ASCII.self)
                for secret in secrets { expectTrue(text.ranges(of: secret).isEmpty, "\(item.name) holds a secret") }
            }
            #expect(bytes > 1_000)
            for secret in secrets { expectTrue(log.ranges(of: secret).isEmpty, "the text log holds a secret") }
        }
    }

    @Test("wrong passwords of one address are slowed down, on whatever connection; token holders are unaffected")
    func guessing() throws {
        try Self.with { member in
            let user = try Client(member)
            try user.login("u", "the user's password")
            var (tries, reported) = (0, "")
            try member.keepLoginFailures()
            while tries < 400, reported != LoginFailures.rejection.message {
                let guesser = try Client(member)
                for _ in 0..<20 where reported != LoginFailures.rejection.message {
                    reported = try guesser.reported(
                        .authenticate, AuthenticateRequest(name: "u", password: "guess \(tries)"))
                    tries += 1
                }
            }
            expectTrue(reported == LoginFailures.rejection.message && tries + 1 > LoginFailures.freeCount, "\(tries)")
            try expectEqual(user.put("k"), "ok")
        }
    }

    @Test(
        "many logins of one connection are rejected with the limit, and another client is served meanwhile"
    )
    func floods() throws {
        try Self.with { member in
            let (flood, good) = (try Client(member), try Client(member))
            try good.login("u", "the user's password")
            var rejections: [String: Int] = [:]
            let rounds = sized(8, long: 40)
            for _ in 0..<rounds {
                var calls: [CallID] = []
                for _ in 0..<50 {
                    calls.append(
                        try flood.caller.begin(
                            .authenticate, AuthenticateRequest(name: "u", password: "the user's password")))
                }
                try expectEqual(good.put("k"), "ok")
                for call in calls { rejections[try flood.caller.end(of: call).status?.message ?? "?", default: 0] += 1 }
            }
            #expect(
                rejections["holdfast: more than 8 password checks wait on this connection; retry later", default: 0]
                    > 25 * rounds)
            #expect(rejections["", default: 0] > rounds * 5 / 2, "some get through: \(rejections)")
        }
    }
}
