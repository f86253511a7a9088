import Coordination
import EtcdAPI
import GRPC
import MVCC
import Replica
import TestKit
import Testing

@testable import Services
@testable import ServiceCore

@Suite struct StoreRoomTests {
    private static let noSpace = RequestError(EtcdError.noSpace)

    /// A member whose store has about 256 KiB, by one of its limits.
    private func member(_ kind: StoreRoom.Kind, _ flags: [String] = []) throws -> MemberInMemory {
        let member = try MemberInMemory(
            flags: flags + [
                "--auto-compaction-retention=0", "--quota-backend-bytes=\(kind == .quota ? 256 << 10 : -1)",
            ])
        if kind == .memory {
            member.host.memory.parts = MemoryParts(limit: 2 << 20)
            member.host.memory.parts.clients = 8 << 20
        }
        if kind == .disk { member.host.enqueue(notice: .diskMeasured(bytes: 5 << 18)) }
        member.settle()
        member.host.measureRoom()
        try #require(member.host.room[kind].limit <= 256 << 10)
        return member
    }

    /// Begins a put that takes this part of the room.
    private func begin(_ key: Int, _ percent: Int, of kind: StoreRoom.Kind, on member: MemberInMemory) throws
        -> RecordedCall
    {
        let value = [UInt8](repeating: 7, count: member.host.room[kind].limit / 100 * percent)
        return try member.request(.kvPut, PutRequest(key: [UInt8(key)], value: value))
    }

    private func put(_ key: Int, _ percent: Int, of kind: StoreRoom.Kind, on member: MemberInMemory) throws
        -> RequestError?
    {
        let call = try begin(key, percent, of: kind, on: member)
        member.finish(call)
        try #require(call.status != nil)
        return call.error
    }

    private func hasAlarm(_ member: MemberInMemory) -> Bool { member.host.node.state.alarms.isRaised(.noSpace) }

    @Test(arguments: [StoreRoom.Kind.quota, .memory, .disk])
    func `a burst of overwrites waits for compactions, in its order`(kind: StoreRoom.Kind) throws {
        let member = try member(kind)
        let calls = try (1...12).map { _ in try begin(1, 15, of: kind, on: member) }
        expectTrue(!member.host.roomWork.waiting.isEmpty)
        let last = try member.request(.kvPut, PutRequest(key: [1], value: [1]))
        for _ in 0..<2_000 where last.status == nil {
            member.finishDiskOperations()
            member.stepInputs()
            member.host.endTurn()
            #expect(member.host.room[kind].used <= member.host.room[kind].limit)
        }
        expectTrue(calls.allSatisfy { $0.status == .ok } && last.status == .ok && !hasAlarm(member))
        expectEqual(member.host.node.state.view.get([1])?.value, [1])
        expectTrue(member.host.room.inFlight == 0 && member.host.roomWork.waiting.isEmpty)
    }

    @Test(arguments: [StoreRoom.Kind.quota, .memory, .disk])
    func `the older half of the history goes before a write has to wait`(kind: StoreRoom.Kind) throws {
        let member = try member(kind)
        for _ in 0..<9 { try expectNil(put(1, 10, of: kind, on: member)) }
        let view = member.host.node.state.view
        expectTrue(view.compacted > .initial && view.compacted.number <= view.revision.number - 3)
    }

    @Test(arguments: [StoreRoom.Kind.quota, .memory], [true, false])
    func `live data raises the alarm, which ends after a deletion`(kind: StoreRoom.Kind, compacts: Bool) throws {
        let member = try member(kind, ["--quota-compaction=\(compacts)"])
        let error = try (1...20).lazy.compactMap { try put(compacts ? $0 : 1, 7, of: kind, on: member) }.first
        expectEqual(error, Self.noSpace)
        try member.pass(.seconds(1))
        expectTrue(hasAlarm(member))
        let deletion = try member.request(.kvDeleteRange, DeleteRangeRequest(key: [1], rangeEnd: [0]))
        member.settle()
        expectEqual(deletion.status, .ok)
        if !compacts { try member.apply(.compact(Compaction(revision: member.host.node.state.revision))) }
        for isPeerFull in [true, false] {
            member.host.isPeerOutOfMemory = isPeerFull
            try member.pass(.seconds(1))
            expectEqual(hasAlarm(member), isPeerFull)
        }
        try expectNil(put(1, 7, of: kind, on: member))
    }

    @Test func `a write that is too large for the rest fails alone`() throws {
        let member = try member(.quota)
        try expectNil(put(1, 60, of: .quota, on: member))
        expectTrue(try put(2, 60, of: .quota, on: member) == Self.noSpace && !hasAlarm(member))
    }

    @Test func `live data beyond the share of the disk raises no alarm`() throws {
        let member = try member(.disk)
        for key in 1...3 { try expectNil(put(key, 45, of: .disk, on: member)) }
        expectTrue(!hasAlarm(member))
    }

    @Test func `a disk that others fill deletes no history that is small beside the live data`() throws {
        let member = try member(.disk)
        for (key, percent) in [(1, 45), (2, 45), (3, 45), (4, 5), (4, 5)] {
            try expectNil(put(key, percent, of: .disk, on: member))
        }
        member.host.enqueue(notice: .diskMeasured(bytes: 1_000))
        try member.run(seconds: 2)
        expectTrue(member.host.room.disk.limit < 100_000 && member.host.node.state.view.compacted <= .initial)
    }

    @Test func `a write without permission deletes no history`() throws {
        let member = try member(.quota)
        for _ in 1...2 { try expectNil(put(1, 30, of: .quota, on: member)) }
        let (user, role) = (UserName("root"), RoleName("root"))
        for command in [AuthCommand.addUser(user, .password(hash: [1])), .grantRole(role, to: user), .enable] {
            try member.apply(.auth(command))
        }
        try expectEqual(put(2, 50, of: .quota, on: member), RequestError(EtcdError.userEmpty))
        #expect(member.host.node.state.view.compacted <= .initial)
    }

    @Test func `the tombstones of the last revision give way too`() throws {
        let member = try member(.quota)
        for key in 1...40 as ClosedRange<UInt8> {
            _ = try member.request(.kvPut, PutRequest(key: [UInt8](repeating: key, count: 2_500), value: []))
        }
        _ = try member.request(.kvDeleteRange, DeleteRangeRequest(key: [1], rangeEnd: [0]))
        member.settle()
        try expectNil(put(1, 70, of: .quota, on: member))
    }

    @Test func `a member whose memory others have filled raises the alarm without a client`() throws {
        let member = try member(.memory)
        let value = [UInt8](repeating: 7, count: member.host.room.memory.limit / 2)
        for key in 1...3 as ClosedRange<UInt8> { try member.apply(.put(PutOperation(key: [key], value: value))) }
        expectTrue(hasAlarm(member) && member.host.isOutOfMemory)
    }

    @Test func `a waiting write is not applied after its cancellation or its deadline`() throws {
        let member = try member(.quota)
        let calls = try (1...3).map { try begin($0, 60, of: .quota, on: member) }
        member.host.cancelled(calls[1].call)
        try member.advanceClock(by: member.host.requestTimeout)
        member.host.endTurn()
        expectEqual(calls[2].error, RequestError(EtcdError.tooManyRequests))
        member.settle()
        expectEqual(member.host.node.state.view.count(KeyRange(key: [2], end: [4])), 0)
        expectTrue(member.host.room.inFlight == 0 && member.host.roomWork.waiting.isEmpty)
    }

    @Test(
        arguments: [
            ([], true), (["--auto-compaction-retention=0"], false), (["--quota-compaction=false"], false),
        ] as [([String], Bool)])
    func `without a retention, history takes a quarter of the quota`(flags: [String], compacts: Bool) throws {
        let member = try MemberInMemory(flags: flags + ["--quota-backend-bytes=100000"])
        for _ in 0..<6 { try expectNil(put(1, 10, of: .quota, on: member)) }
        for _ in 0..<3 { try member.pass(.seconds(1)) }
        let history = member.host.node.state.view.historyBytes
        #expect(compacts ? (10_000...25_000).contains(history) : history >= 50_000)
    }

    @Test func `a transaction needs its larger branch, with what is nested in it and the values that it keeps`() {
        func size(_ command: Command) -> Int { WriteSize.bytes(of: command, encoded: 0) { _ in 1_000 } }
        var put = PutOperation(key: [1, 2], value: [3, 4, 5])
        expectEqual(size(.put(put)), 261)
        let nested = Transaction(success: [.put(put), .put(put)], failure: [.put(put)])
        let transaction = Transaction(success: [.put(put)], failure: [.transaction(nested), .range(RangeQuery(.all))])
        expectEqual(size(.transaction(transaction)), 522)
        put.ignoresValue = true
        expectEqual(size(.put(put)), 1_258)
    }
}
