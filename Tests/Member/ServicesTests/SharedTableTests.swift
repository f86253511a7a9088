import Coordination
import EtcdAPI
import GRPC
import HoldfastAPI
import MVCC
import Replica
import TestKit
import Testing

@testable import Services
@testable import ServiceCore

@Suite("No user fills a table for the others") struct SharedTableTests {
    private let member: MemberInMemory
    private let root: [UInt8]
    private let ann: [UInt8]

    init() throws {
        member = try MemberInMemory()
        try SampleRequests.prepare(member)
        (root, ann) = (try member.logIn("root"), try member.logIn("ann"))
    }

    private func send(_ method: AnyMethod, _ json: String? = nil, as token: [UInt8], id: String? = nil) throws
        -> RecordedCall
    {
        try SampleRequests.send(method, json, to: member) {
            ($0.token, $0.requestID) = (token, id.map { Array($0.utf8) })
        }
    }

    private func entries(_ table: String) -> Int? { member.host.tables.first { $0.name == table }?.entries }

    @Test("one user gets two thirds, the next two thirds of the rest, and without users one gets all")
    func shares() {
        var share = FairShare(limit: 900)
        let taken = [UserName("a"), UserName("b"), UserName("c"), nil].map { user in
            (0..<900).count { _ in
                guard share.admits(of: user) else { return false }
                share.add(1, of: user)
                return true
            }
        }
        expectEqual(taken, [600, 200, 67, 33])
        share.add(-600, of: UserName("a"))
        expectTrue(share.admits(of: UserName("b")))
    }

    @Test("a user at its share of request IDs keeps its retries, others write, and root empties the table")
    func requestIDs() throws {
        try expectEqual(send(.roleAdd, #"{"name":"x"}"#, as: root).status, .ok)
        try expectEqual(
            send(.roleGrantPermission, #"{"name":"x","perm":{"permType":"WRITE","key":"eA=="}}"#, as: root).status, .ok)
        try expectEqual(send(.userGrantRole, #"{"user":"ann","role":"x"}"#, as: root).status, .ok)
        member.host.memory.parts = MemoryParts(limit: 1 << 19)
        let expiry = member.host.node.state.time / 1_000_000 + 30_000
        func delete(_ number: Int, as token: [UInt8]) throws -> RecordedCall {
            try send(.kvDeleteRange, #"{"key":"eA=="}"#, as: token, id: "u/\(number);expires=\(expiry)")
        }
        let refused = try #require(try (0..<200).first { try delete($0, as: ann).status == .resourceExhausted })
        expectTrue(refused > 10 && entries("request-ids") == refused)
        expectTrue(try delete(0, as: ann).status == .ok && delete(refused, as: root).status == .ok)
        try expectEqual(send(.quotasClear, #"{"table":"request-ids"}"#, as: ann).status, .permissionDenied)
        try expectEqual(send(.quotasClear, #"{"table":"request-ids","user":"ann"}"#, as: root).status, .ok)
        expectEqual(entries("request-ids"), 1)
        expectTrue(try delete(0, as: ann).error?.outcome == .unknown && delete(refused, as: ann).status == .ok)
        // Expired ones go without a further request.
        try member.run(seconds: 45)
        expectEqual(entries("request-ids"), 0)
    }

    @Test("client IDs that take too much memory give way, those of the largest user first")
    func clientIDs() throws {
        member.host.memory.parts = MemoryParts(limit: 1 << 19)
        try expectEqual(send(.operationsOpen, as: root).status, .ok)
        for _ in 0..<60 { try expectEqual(send(.operationsOpen, as: ann).status, .ok) }
        member.host.measureMemory(resident: 0)
        member.settle()
        let table = member.host.node.state.operations
        expectTrue(table.usage(of: .root).clients == 1 && (5..<40).contains(table.usage(of: UserName("ann")).clients))
    }

    @Test("root ends the calls that wait, and the tokens of a user")
    func waitingCalls() throws {
        let calls = [
            try send(.topicsSubscribe, as: root), try send(.electionCampaign, #"{"name":"dC9l","lease":2}"#, as: root),
        ]
        expectTrue(entries("subscriptions") == 1 && entries("etcd-lock-waits") == 1)
        try expectEqual(send(.quotasClear, #"{"table":"waiting-calls","user":"ann"}"#, as: root).status, .ok)
        expectEqual(calls.map(\.status), [nil, nil])
        try expectEqual(send(.quotasClear, #"{"table":"waiting-calls"}"#, as: root).status, .ok)
        expectEqual(calls.map(\.status), [.unavailable, .unavailable])
        member.settle()
        expectTrue(entries("subscriptions") == 0 && entries("etcd-lock-waits") == 0)
        try expectEqual(send(.quotasClear, #"{"table":"tokens","user":"ann"}"#, as: root).status, .ok)
        expectTrue(try send(.status, as: ann).status == .unauthenticated && entries("tokens") == 1)
        try expectEqual(send(.quotasClear, #"{"table":"keys"}"#, as: root).status, .invalidArgument)
    }

    @Test("a feed behind many others keeps its history")
    func feeds() throws {
        var (store, scan) = (VersionedStore(), FeedScan())
        for number in 0..<10 as Range<UInt8> {
            let position = FeedPosition(number == 9 ? 3 : 8, start: [], end: [])
            _ = store.apply(.put(PutOperation(key: FeedPosition.prefix + [number], value: position.encoded()))) { _ in
                true
            }
        }
        let limits = (0..<5).map { _ in
            scan.advance(on: store.view, feedsMax: 4)
            return scan.limit(for: Revision(10)).number
        }
        expectTrue(limits == [0, 0, 3, 3, 3] && scan.lag == 8)
    }
}
