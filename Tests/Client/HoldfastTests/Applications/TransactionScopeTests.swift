import HoldfastFoundation
import HoldfastTestServer
import TestKit
import Testing
import TimeTestKit

@Suite(.serialized, .ownThread, .ownTime(.seconds(600))) struct TransactionScopeTests {
    /// What another client does between the reads of the first attempt and its commit.
    enum Interference: CaseIterable {
        case adds, changes, deletes, deletesAndAdds, createsMissingKey, writesElsewhere, compacts

        func apply(_ client: HoldfastClient) async throws {
            switch self {
            case .adds: try await client.put("range/new", "")
            case .changes: try await client.put("range/7", "other")
            case .deletes: try await client.delete("range/7")
            case .deletesAndAdds:
                try await client.delete("range/7")
                try await client.put("range/7", "")
            case .createsMissingKey: try await client.put("missing", "")
            case .writesElsewhere: try await client.put("elsewhere", "")
            case .compacts: try await client.compact(to: try await client.put("elsewhere", ""))
            }
        }
    }

    /// With 300 keys the comparisons exceed `--max-txn-ops`.
    static func checkConflicts(_ root: HoldfastClient, keys: Int) async throws {
        for interference in Interference.allCases {
            let client = root.withPrefix("\(interference)/")
            for first in stride(from: 0, to: keys, by: 100) {
                _ = try await client.transaction {
                    $0.then { for number in first..<first + 100 { $0.put("range/\(number)", "") } }
                }
            }
            var attempts = 0
            try await client.transaction { t in
                attempts += 1
                let count = try await t.range(.prefix("range/")).count
                if attempts == 1 { try await interference.apply(client) }
                let missing = try await t.get("missing")
                if attempts == 1 { expectNil(missing, "all reads are at one revision") }
                t.put("count", "\(count)")
            }
            expectEqual(attempts, (interference == .writesElsewhere ? 1 : 2), "\(interference)")
            let count = try await client.count(.prefix("range/")).content
            try await expectEqual(client.get("count").content?.value, "\(count)")
        }
    }

    @Test func `a second read of a key needs no request, so a compaction does not end the attempt`() async throws {
        try await withTestServer { client in
            try await client.put("key", "old")
            let values = try await client.transaction(attempts: 1) { scope in
                let first = try await scope.get("key")
                try await client.compact(to: try await client.put("key", "new"))
                return [first, try await scope.get("key")]
            }
            expectEqual(values, ["old", "old"])
        }
    }

    @Test func `every change of what was read is a conflict, and nothing else is`() async throws {
        try await withTestServer { try await Self.checkConflicts($0, keys: 300) }
    }

    @Test func `a transaction sees its own writes, writes nothing if it throws, and gives up after its attempts`()
        async throws
    {
        struct Stop: Error {}
        try await withTestServer { client in
            for key in ["a", "c"] { try await client.put(key, "old") }
            await #expect(throws: Stop.self) {
                try await client.transaction { t in
                    t.put("b", "new")
                    t.delete("c")
                    t.put("z", "outside")
                    let seen = try await t.range(.range("a"..<"d")).map { "\($0.key)=\($0.value)" }
                    expectEqual(seen, ["a=old", "b=new"])
                    throw Stop()
                }
            }
            var attempts = 0
            let error = try await failure {
                try await client.transaction(attempts: 3) { t in
                    attempts += 1
                    _ = try await t.get("a")
                    try await client.put("a", "old")
                    t.put("b", "new")
                }
            }
            expectTrue(error?.code == .conflict && error?.outcome == .notApplied && attempts == 3)
            try await expectEqual(client.pairs(.all), ["a=old", "c=old"])
        }
    }

    @Test func `of many overlapping bookings one is accepted`() async throws {
        try await withTestServer { client in
            let accepted = try await withThrowingTaskGroup(of: Bool.self) { group in
                for number in 0..<sized(30, long: 200) {
                    group.addTask {
                        try await book(Booking(guest: "\(number)", nights: number..<1_000), room: "7", client)
                    }
                }
                return try await group.reduce(0) { $0 + ($1 ? 1 : 0) }
            }
            expectEqual(accepted, 1)
            try await expectEqual(client.count(.prefix("bookings/")).content, 1)
            expectTrue(try await book(Booking(guest: "later", nights: 1_000..<1_002), room: "7", client))
        }
    }

    @Test func `a counter stays within its limits`() async throws {
        try await withTestServer { client in
            let stock = client.counter("stock")
            try await stock.add(10)
            let sold = try await withThrowingTaskGroup(of: Int?.self) { group in
                for _ in 0..<25 { group.addTask { try await stock.add(-1, within: 0...5) } }
                return try await group.reduce(into: [Int]()) { if let left = $1 { $0.append(left) } }
            }
            expectEqual(sold.sorted(), Array(0..<10))
            try await expectNil(stock.add(6, within: 0...5))
            try await stock.add(.max)
            try await expectEqual(failure { try await stock.add(1) }?.code, .limit)

            try await client.put("name", "ann")
            try await expectEqual(failure { try await client.counter("name").add() }?.code, .failedPrecondition)
        }
    }
}
