import MVCC
import TestKit
import Testing

@testable import Coordination
@testable import Registries

@Suite("Tables make room") struct ReclaimTests {
    typealias Log = LeaseTests.Log

    private func log(level: UInt32 = 5) throws -> Log {
        var log = Log()
        log.seconds = 1
        try log.add(.raiseFeatureLevel(level))
        return log
    }

    private func bytes(_ state: CoordinationState) -> [UInt8] {
        var (encoder, bytes) = (StateSnapshotEncoder(state), [UInt8]())
        while let piece = encoder.next(bytesMax: 1 << 20) { bytes += piece }
        return bytes
    }

    private func reopened(_ state: CoordinationState) throws -> CoordinationState {
        var decoder = StateSnapshotDecoder()
        _ = decoder.add(bytes(state))
        return try #require(decoder.state)
    }

    private func put(_ id: ClientRequestID) -> Command {
        .conditional(Conditions(operation: id), .put(PutOperation(key: [9], value: [])))
    }

    private func code(_ outcome: Outcome) -> RegistryError.Code? {
        if case .success(.rejected(let rejection)) = outcome.result { rejection.code } else { nil }
    }

    @Test("a full table loses the longest idle ID of the user who has most")
    func eviction() throws {
        var table = ClientRequestTable()
        table.clientsMax = 5
        let (ann, bob, second) = (UserName("ann"), UserName("bob"), UInt64(1_000_000_000))
        for (time, user) in zip(UInt64(1)..., [bob, ann, ann, ann, ann]) {
            _ = try table.open(for: user, at: time * second, evicts: true).get()
        }
        _ = table.touch(2, of: ann, with: 1, acknowledged: 0, at: 9 * second, isExact: true)
        #expect(throws: RegistryError.self) { try table.open(for: bob, at: 10 * second, evicts: false).get() }
        _ = try table.open(for: bob, at: 10 * second, evicts: true).get()
        expectEqual((1...6).filter { table.clients[$0] == nil }, [3])
        guard case .rejected(let error) = table.recall(.issued(client: 3, sequence: 1), of: ann, at: 0) else {
            throw Log.NotUnderstood()
        }
        expectEqual(error.code, .operationForgotten)
    }

    @Test("below the feature level a full table rejects, as released members do", arguments: [4, 5] as [UInt32])
    func level(_ level: UInt32) throws {
        var log = try log(level: level)
        log.state.operations.clientsMax = 2
        let codes = try (0..<3).map { _ in code(try log.add(.operation(.open))) }
        expectEqual(codes, [nil, nil, level == 4 ? .limit : nil])
    }

    @Test("a member that began with a snapshot removes the same records", arguments: 1...4 as ClosedRange<UInt64>)
    func sameAfterSnapshot(_ seed: UInt64) throws {
        var (random, logs) = (seed, [try log(), try log()])
        for step in 0..<400 as Range<UInt64> {
            random = random &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            let (kind, client) = (
                random >> 33, logs[0].state.operations.issued - min(random >> 60, logs[0].state.operations.issued)
            )
            let seconds = logs[0].seconds + (kind % 97 == 0 ? 30_000 : kind % 3)
            let name = ClientRequestID.named([UInt8(random >> 58)], expires: (seconds / 100 + 2) * 100_000_000_000)
            let command: Command =
                switch kind % 20 {
                case 0..<7: .operation(.open)
                case 7..<12: put(.issued(client: max(client, 1), sequence: step + 1))
                case 12..<15: put(name)
                case 15..<17: .operation(.close(client: client))
                case 17: .policy(.reclaim(.clientIDs(bytesKept: 2_000)))
                case 18: .policy(.reclaim(.expiredRequestIDs))
                default: .policy(.reclaim(.clear(kind % 7 == 0 ? .clientIDs : .requestIDs, of: nil)))
                }
            if step % 9 == 0 { logs[1].state = try reopened(logs[1].state) }
            for place in logs.indices { (logs[place].seconds, logs[place].state.operations.clientsMax) = (seconds, 12) }
            try #require(try logs[0].add(command) == logs[1].add(command), "step \(step)")
            try #require(logs[0].state.operations.total == logs[1].state.operations.total, "step \(step)")
        }
        expectEqual(bytes(logs[0].state), bytes(logs[1].state))
    }

    @Test("a request whose ID an operator removed is not executed again, also after a snapshot")
    func removedNames() throws {
        var log = try log()
        let id = ClientRequestID.named([1], expires: 60_000_000_000)
        let first = try log.add(put(id))
        try log.add(.policy(.reclaim(.clear(.requestIDs, of: nil))))
        log.state = try reopened(log.state)
        expectTrue(try code(log.add(put(id))) == .operationForgotten && log.state.revision == first.revision)
        try expectNil(code(log.add(put(.named([2], expires: 60_000_000_000)))))
        log.seconds = 61
        try log.add(.policy(.reclaim(.expiredRequestIDs)))
        expectEqual(log.state.memory.requestIDs, 0)
    }

    @Test("a removed ID is rejected with any expiry until its own, and only for its user")
    func removedNamesOfAnyExpiry() {
        let hour: UInt64 = 3_600_000_000_000
        var removed = RemovedNames()
        removed.add([([1], UserName("ann"), 12 * hour), ([2], UserName(""), 18 * hour)], ofAnyExpiry: true)
        func rejected(_ name: UInt8, at time: UInt64) -> [String] {
            ["ann", "bob", ""].filter { removed.contains([name], of: UserName($0), expires: 24 * hour, at: time) }
        }
        expectTrue(rejected(1, at: 0) == ["ann", ""] && rejected(1, at: 12 * hour - 1) == ["ann", ""])
        expectTrue(rejected(1, at: 12 * hour).isEmpty && rejected(3, at: 0).isEmpty)
        expectTrue(rejected(2, at: 12 * hour) == ["ann", "bob", ""] && rejected(2, at: 18 * hour).isEmpty)
    }

    private func audited(level: UInt32) throws -> Log {
        var (log, settings) = (try log(level: level), AuditSettings(prefix: [], milliseconds: 100_000, bytes: 5_000))
        settings.keepsValues = true
        try log.add(.policy(.audit(settings)))
        try log.put(1)
        for _ in 0..<7 { try log.add(.put(PutOperation(key: [2], value: [UInt8](repeating: 7, count: 1_400)))) }
        return log
    }

    @Test(
        "audit records lose their values before one is deleted, and a deletion is known until the record would have expired"
    )
    func audit() throws {
        var log = try audited(level: 5)
        let records = log.state.audit.records(of: [], isExact: false, atMost: 99).records
        expectTrue(
            records.count == 9 && records[0].value != nil && records[6].value == nil && records[6].valueBytes == 1_400)
        expectEqual(log.state.audit.droppedCount, 0)
        for _ in 0..<80 { try log.put(3) }
        expectTrue(log.state.audit.droppedCount > 0 && log.state.audit.bytes <= 5_000)
        let range = try reopened(log.state).audit.ranges[0]
        expectTrue(range.lacksRecords(at: 100_000_000_000) && !range.lacksRecords(at: 102_000_000_000))
        try log.add(.policy(.reclaim(.clear(.audit, of: nil))))
        expectEqual(log.state.audit.records(of: [], isExact: false, atMost: 99).records.map(\.action), [.configure])
    }

    @Test(
        "below the feature level records go with their values, and snapshots have nothing that a released member cannot read"
    )
    func auditOfOlderLevel() throws {
        let log = try audited(level: 4)
        expectTrue(log.state.audit.ranges[0].count == 1 && log.state.audit.ranges[0].lacksRecords(at: 1))
        expectNil(log.state.audit.encodeLosses())
    }

    @Test("leases that are granted for years and revoked leave nothing behind")
    func revokedLeases() throws {
        var leases = LeaseTable()
        _ = leases.grant(LeaseID(1), TimeToLive(seconds: 5), at: 0)
        for _ in 0..<17_000 {
            _ = leases.grant(LeaseID(2), TimeToLive(seconds: 100_000_000), at: 0)
            leases.remove(LeaseID(2))
        }
        expectTrue(
            leases.scheduledCount < 1_000 && leases.due(by: 6_000_000_000, atMost: 9).map(\.grant.lease) == [LeaseID(1)]
        )
    }
}
