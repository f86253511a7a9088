import MVCC
import Testing

@testable import Coordination

@Suite("An entry keeps little of what it reads") struct DeferredReadTests {
    typealias Log = LeaseTests.Log

    private static let all = KeyRange.prefix([1])

    private func filled(keys: Int, keyBytesKept: Int = FoundKeys.keyBytesKept) throws -> Log {
        var log = Log()
        log.state.keyBytesKept = keyBytesKept
        let puts = (0..<keys).map { Operation.put(PutOperation(key: [1, UInt8($0 >> 8), UInt8($0 & 255)], value: [7])) }
        _ = try log.add(.transaction(Transaction(success: puts)))
        return log
    }

    @Test("127 ranges and a deletion with previous values keep no key, and see the state at their place")
    func manyRanges() throws {
        var log = try filled(keys: 3_000)
        let reads = [Operation](repeating: .range(RangeQuery(Self.all)), count: 126)
        let delete = Operation.deleteRange(DeleteRangeOperation(Self.all, returnsPrevious: true))
        let result = try log.add(.transaction(Transaction(success: reads + [delete, reads[0]]))).result.get()
        #expect(result.readSize.hasDeferred && result.readSize.keys == 0)
        guard case .transaction(let steps) = result, case .range(let before, _) = steps.results[125],
            case .deleteRange(let deleted, _) = steps.results[126], case .range(let after, _) = steps.results[127]
        else { throw Log.NotUnderstood() }
        #expect(before.count == 3_000 && before.keyValues.count == 3_000 && deleted.previous == before.keyValues)
        #expect(after == RangeResult())
    }

    @Test("stored results, and so the hash, do not depend on what is deferred", arguments: [1, 407, 408, 409, 410, 3_000])
    func sameHash(_ keys: Int) throws {
        let outcomes = try [0, 4_096, FoundKeys.keyBytesKept, 1 << 30].map { kept in
            var log = try filled(keys: keys, keyBytesKept: kept)
            let read = Transaction(success: [.range(RangeQuery(Self.all)), .put(PutOperation(key: [2], value: []))])
            let conditions = Conditions(operation: .named([1], expires: log.state.time + 60_000_000_000))
            _ = try log.add(.conditional(conditions, .transaction(read)))
            return (again: try log.add(.conditional(conditions, .transaction(read))), hash: log.state.hash)
        }
        #expect(outcomes.allSatisfy { $0 == outcomes[3] })
        if keys == 1 { #expect(outcomes[0].again.replay == .whole) }
        if keys == 3_000 { #expect(outcomes[0].again.replay == .shortened) }
    }
}
