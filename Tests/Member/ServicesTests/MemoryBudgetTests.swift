import Coordination
import EtcdAPI
import GRPC
import MVCC
import Replica
import Testing

@testable import ServerConfiguration
@testable import Services

@Suite struct MemoryBudgetTests {
    private static let value = [UInt8](repeating: 7, count: 1 << 20)

    /// The store's share is 10 MiB, which is 5 MiB of data.
    private func member(_ flags: [String] = []) throws -> MemberInMemory {
        let member = try MemberInMemory(flags: flags)
        member.host.memory = MemoryBudget(limit: 40 << 20)
        return member
    }

    /// Puts a value, and measures as a member does.
    private func put(_ key: UInt8, on member: MemberInMemory, bytes: Int = 100_000) throws -> RequestError? {
        let call = try member.request(.kvPut, PutRequest(key: [key], value: Array(Self.value[..<bytes])))
        member.settle()
        member.host.measureMemory(resident: 1 << 20)
        member.settle()
        return call.error
    }

    @Test("keys that are rewritten never fill the memory: their history is compacted")
    func rewriting() throws {
        let member = try member()
        for _ in 0..<70 {
            #expect(try put(1, on: member) == nil)
            #expect(member.host.memory.storeBytes <= member.host.memory.storeBytesMax)
        }
        let view = member.host.node.state.view
        #expect(view.compacted > .initial && view.compacted < view.revision, "only the older part goes")
    }

    @Test("a full store rejects writes with NOSPACE, takes deletions, and recovers", arguments: [true, false])
    func full(_ compacts: Bool) throws {
        let member = try member(["--quota-compaction=\(compacts)"])
        let refusal = try (1...70).lazy.compactMap { try put(compacts ? $0 : 1, on: member) }.first
        #expect(refusal == RequestError(EtcdError.noSpace) && member.host.node.state.alarms.isRaised(.noSpace) == true)
        try member.pass(.seconds(1))
        #expect(member.host.node.state.alarms.isRaised(.noSpace) == true)
        let deletion = try member.request(.kvDeleteRange, DeleteRangeRequest(key: [1], rangeEnd: [0]))
        member.settle()
        #expect(deletion.status == .ok)
        if !compacts {
            try member.apply(.compact(Compaction(revision: member.host.node.state.revision)))
        }
        for _ in 0..<4 {
            member.host.measureMemory(resident: 1 << 20)
            try member.pass(.seconds(1))
        }
        #expect(try put(1, on: member) == nil)
    }

    @Test(
        "a write is not put off for ever for a history that no compaction removes", arguments: [1_000, 40_000, 900_000])
    func progress(_ bytes: Int) throws {
        let member = try member()
        for key in 100..<147 as Range<UInt8> { try #require(try put(key, on: member) == nil) }
        var putOff = 0
        for key in 0..<400 where putOff < 10 {
            let request = PutRequest(key: [1, UInt8(key / 200), UInt8(key % 200)], value: Array(Self.value[..<bytes]))
            let call = try member.request(.kvPut, request)
            member.settle()
            member.host.measureMemory(resident: 1 << 20)
            member.settle()
            if call.error == RequestError(EtcdError.noSpace) { return }
            putOff = call.error == nil ? 0 : putOff + 1
        }
        #expect(putOff < 10)
    }

    @Test("writes that wait for the log count before they are applied")
    func inFlight() throws {
        let member = try member()
        let calls = try (1...8).map { try member.request(.kvPut, PutRequest(key: [$0], value: Self.value)) }
        #expect(calls.map(\.error?.message).last == EtcdError.tooManyRequests.message && calls[0].status == nil)
        for call in calls { member.host.cancelled(call.call) }
        #expect(member.host.memory.writesInFlight == 0)
    }

    @Test("a member whose process is full raises the alarm without a client, and it stays while a peer is full")
    func resident() throws {
        let member = try member()
        member.host.measureMemory(resident: 39 << 20)
        member.settle()
        #expect(member.host.node.state.alarms.isRaised(.noSpace) == true && member.host.isOutOfMemory)
        member.host.measureMemory(resident: 1 << 20)
        for isPeerFull in [true, false] {
            member.host.isPeerOutOfMemory = isPeerFull
            try member.pass(.seconds(1))
            #expect(member.host.node.state.alarms.isRaised(.noSpace) == isPeerFull)
        }
    }

    @Test(
        "a full process raises NOSPACE only if it stays full without its history, or is near the limit",
        arguments: [(39, true, false), (39, false, true), (40, true, true)])
    func fullOfHistory(mebibytes: Int, compacts: Bool, raisesAlarm: Bool) throws {
        let member = try member(["--quota-compaction=\(compacts)"])
        for _ in 0..<30 { try #require(try put(1, on: member) == nil) }
        member.host.measureMemory(resident: mebibytes << 20)
        let call = try member.request(.kvPut, PutRequest(key: [2], value: [1]))
        member.settle()
        #expect(call.error == RequestError(raisesAlarm ? EtcdError.noSpace : EtcdError.tooManyRequests))
        #expect(member.host.node.state.alarms.isRaised(.noSpace) == raisesAlarm)
        // The compaction has freed nothing.
        try member.pass(.seconds(1))
        member.host.measureMemory(resident: mebibytes << 20)
        member.settle()
        #expect(member.host.node.state.alarms.isRaised(.noSpace) == true)
    }

    @Test("the history is compacted before the process is full")
    func historyInCriticalProcess() throws {
        let member = try member()
        for _ in 0..<30 { try #require(try put(1, on: member) == nil) }
        #expect(member.host.node.state.view.compacted <= .initial)
        member.host.measureMemory(resident: 35 << 20)
        member.settle()
        #expect(member.host.node.state.view.compacted > .initial)
    }

    @Test("the alarm waits for a snapshot to end, except near the limit")
    func snapshot() {
        var memory = MemoryBudget(limit: 100 << 20)
        for (mebibytes, isWriting, expected) in [(96, true, false), (96, false, true), (99, true, true)] {
            memory.measured(resident: mebibytes << 20, state: StateMemory())
            memory.keepsOldState = isWriting
            #expect(memory.admission(ofGrowth: 1, compacts: true) == (expected ? .noSpace : .later))
        }
    }

    @Test("memory that is only estimated puts writes off, and raises no alarm")
    func estimated() throws {
        let member = try member()
        member.host.memory.add(40 << 20)
        #expect(try put(1, on: member) == RequestError(EtcdError.tooManyRequests))
        #expect(try put(1, on: member) == nil)
    }

    @Test(
        "sizes are read as people and Kubernetes write them",
        arguments: [
            ("2GiB", MemoryLimit?.some(.bytes(2 << 30))), ("512Mi", .bytes(512 << 20)),
            (" 1.5 gb", .bytes(1_500_000_000)),
            ("268435456", .bytes(256 << 20)), ("auto", .automatic), ("0", .automatic), ("-1", .unlimited), ("512", nil),
            ("2 GiBs", nil), ("1e30", nil), ("-2GiB", nil), ("1.2.3G", nil), ("GiB", nil),
        ])
    func sizes(_ text: String, _ limit: MemoryLimit?) { #expect(MemoryLimit(text) == limit) }
}
