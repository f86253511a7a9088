import Coordination
import Determinism
import EtcdAPI
import GRPC
import MVCC
import TestKit
import Testing

@testable import Services
@testable import ServiceCore

@Suite struct MemoryLedgerTests {
    private let ledger = MemoryLedger(limit: 256 << 20)
    private let start = Instant(nanoseconds: 1)

    private func reserve(mebibytes: Int, for use: MemoryUse = .responses) -> Reservation {
        let account = MemoryAccount(in: ledger, of: "\(mebibytes)")
        account.close = {}
        return Reservation(mebibytes << 20, for: use, in: account)
    }

    private func closed(after time: Duration) -> [String] {
        ledger.takeAccountsToClose(at: start + time).map { $0.owner() }
    }

    @Test("the parts add up to the limit", arguments: [32 << 20, 100 << 20, 241_591_910, 16 << 30, 1 << 50])
    func parts(_ limit: Int) {
        let parts = MemoryParts(limit: limit)
        let all = [parts.program, parts.store, parts.log, parts.clients]
        expectTrue(all.reduce(0, +) == limit && all.allSatisfy { $0 > 0 })
        #expect(parts.uncommittedEntries + parts.retainedEntries + parts.messagesToPeers <= parts.log)
    }

    @Test("a reservation returns by itself, and its account with it")
    func returns() {
        var reservation: Reservation? = reserve(mebibytes: 3)
        weak let account = reservation?.account
        reservation?.bytes += 5
        expectTrue(ledger.taken[.responses] == 3 << 20 + 5 && ledger.imbalance == nil)
        reservation = nil
        expectTrue(ledger.taken.total == 0 && account == nil && ledger.imbalance == nil)
    }

    @Test("uses that take all they can leave room for the next one, and never more than the room")
    func shares() {
        let held = [MemoryUse.calls, .responses, .requests].map { use in
            var pieces = [reserve(mebibytes: 0, for: use)]
            while pieces[pieces.count - 1].raise(to: 1 << 20) { pieces.append(reserve(mebibytes: 0, for: use)) }
            return pieces
        }
        expectTrue(held.map(\.count) == [122, 41, 17] && ledger.taken.total <= ledger.room)
        expectTrue(reserve(mebibytes: 0, for: .calls).raise(to: MemoryAccount.bytesAlways))
    }

    @Test("requests have the clients' own part even if responses have overdrawn the room")
    func requestsBesideOverdraft() {
        let (unread, request) = (reserve(mebibytes: 200), reserve(mebibytes: 0, for: .requests))
        expectTrue(request.raise(to: 16 << 20) && !request.raise(to: 17 << 20) && !unread.raise(to: 201 << 20))
    }

    @Test("clients borrow what the rest of the process leaves, and keep their own part")
    func borrowing() {
        ledger.measured(resident: 100 << 20, state: StateMemory())
        expectEqual(ledger.room >> 20, 104)
        ledger.measured(resident: 220 << 20, state: StateMemory())
        expectTrue(ledger.room == 16 << 20 && !ledger.isShort)
    }

    @Test("memory that clients have just freed is not taken for that of the store")
    func freed() {
        let reservation = reserve(mebibytes: 150)
        ledger.measured(resident: 180 << 20, state: StateMemory())
        let room = ledger.room
        reservation.bytes = 0
        ledger.measured(resident: 180 << 20, state: StateMemory())
        expectEqual(ledger.room, room)
        ledger.trimmed(to: 170 << 20)
        expectEqual(ledger.room >> 20, 34)
    }

    @Test("an overdraft that lasts closes the largest accounts, each once, and no more than it must")
    func overdraft() {
        let held = [70, 20, 60, 40].map { reserve(mebibytes: $0) }
        expectTrue(closed(after: .zero) == [] && closed(after: .seconds(4)) == [] && ledger.hasOverdraft)
        expectTrue(closed(after: .seconds(5)) == ["70"] && closed(after: .seconds(6)) == [])
        held[0].bytes = 0
        expectTrue(!ledger.hasOverdraft)
        withExtendedLifetime(held) {}
    }

    @Test("calls that keep all of their share are closed, and not a larger response")
    func shareOfCalls() {
        let held = [50, 40].map { reserve(mebibytes: $0, for: .calls) } + [reserve(mebibytes: 60)]
        expectTrue(ledger.growth(of: .calls) == 0 && ledger.taken.total < ledger.room)
        expectTrue(
            closed(after: .zero) == [] && closed(after: .seconds(5)) == ["50"] && closed(after: .seconds(6)) == [])
        withExtendedLifetime(held) {}
    }

    @Test("an overdraft that has ended is forgotten")
    func shortOverdraft() {
        let held = reserve(mebibytes: 190)
        for second in 0..<10 {
            held.bytes = second == 4 || second == 8 ? 0 : 190 << 20
            expectEqual(closed(after: .seconds(second)), [])
        }
    }

    @Test("a process near its limit closes accounts at once, but none within the clients' own part")
    func critical() {
        let held = [30, 10, 4].map { reserve(mebibytes: $0) }
        ledger.measured(resident: 235 << 20, state: StateMemory(), connections: 3)
        expectTrue(ledger.isCritical && closed(after: .zero) == ["30"])
        held[0].bytes = 0
        ledger.trimmed(to: 255 << 20)
        expectTrue(ledger.isCritical && closed(after: .seconds(60)) == [])
    }

    @Test("a long read gives up its view when the process is near its limit", arguments: [100, 250])
    func longRead(residentMebibytes: Int) throws {
        let member = try MemberInMemory(flags: ["--memory-limit=256MiB"])
        let puts = (0..<5_000).map { MVCC.Operation.put(PutOperation(key: Array("k\($0)".utf8), value: [])) }
        try member.apply(.transaction(Transaction(success: puts)))
        var request = RangeRequest(key: [1], rangeEnd: [0xFF])
        (request.serializable, request.sortOrder, request.limit) = (true, .descend, 1)
        let read = try member.request(.kvRange, request)
        member.host.measureMemory(resident: residentMebibytes << 20)
        member.host.everySecond()
        member.finish(read)
        expectEqual(read.status, (residentMebibytes > 230 ? .unavailable : .ok))
    }

    @Test("a large request is reserved until its call ends, and refused without room")
    func request() throws {
        let member = try MemberInMemory(flags: ["--memory-limit=256MiB"])
        let put = PutRequest(key: [1], value: [UInt8](repeating: 7, count: 100_000))
        let first = try member.request(.kvPut, put)
        #expect(member.host.memory.taken[.requests] > 100_000)
        member.settle()
        expectTrue(first.status == .ok && member.host.memory.taken.total == 0)
        let others = Reservation(150 << 20, for: .requests, in: MemoryAccount(in: member.host.memory, of: "others"))
        let (large, small) = (
            try member.request(.kvPut, put), try member.request(.kvPut, PutRequest(key: [2], value: []))
        )
        member.settle()
        expectTrue(
            large.error?.code == .resourceExhausted && large.error?.outcome == .notApplied && small.status == .ok)
        withExtendedLifetime(others) {}
    }
}
