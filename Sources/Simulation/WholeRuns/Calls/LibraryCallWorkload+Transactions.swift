internal import EtcdAPI
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Closure transactions that read, put and delete at random.
extension LibraryCallWorkload {
    /// What one run of the closure has seen and done. Keys are absolute, and a nil value is a deletion.
    private struct Attempt {
        typealias Writes = [[UInt8]: [UInt8]?]

        var reads: [(range: Holdfast.KeyRange, after: Writes, found: [[[UInt8]]])] = []
        var writes = Writes()

        var marks: String { writes.values.compactMap { $0?.string }.sorted().joined() }

        /// Whether the attempt's reads and writes are the same as if it had run alone, just after this revision.
        func isSerial(at revision: Int64, _ keys: KeyVersions) -> Bool {
            let effects = writes.filter { $0.value != nil || keys[$0.key, at: revision] != nil }
            let changes = keys.changes(at: revision + 1).map {
                ($0.current.key, $0.kind == .put ? $0.current.value : nil)
            }
            guard effects.isEmpty || effects == Writes(changes, uniquingKeysWith: { $1 }) else { return false }
            return reads.allSatisfy { range, own, found in
                var expected = Writes(
                    uniqueKeysWithValues: keys.messages(in: range, at: revision).map { ($0.key, $0.value) })
                expected.merge(own.filter { range.contains(Key($0.key)) }) { $1 }
                return expected.sorted { Key($0.key) < Key($1.key) }.compactMap { key, value in value.map { [key, $0] }
                } == found
            }
        }
    }

    func transact(_ worker: Worker) async throws {
        let (scope, limit, window) = (
            ClientScope(worker, mayUse: draw.prefix), worker.pick([1, 2, 9]), worker.beginWindow()
        )
        var (attempt, count) = (Attempt(), 0)
        let result: Int
        do {
            result = try await worker.runCancellable { cancelSoon in
                try await scope.client.transaction(attempts: limit) { transaction in
                    draw.forbid(attempt.marks)
                    (attempt, count) = (Attempt(), count + 1)
                    for _ in 0..<worker.pick([1, 3, 4, 6]) { try await step(&attempt, transaction, scope, worker) }
                    if worker.happens(oneIn: 3) { try await worker.pause(upTo: .milliseconds(400)) }
                    if worker.happens(oneIn: 10) { throw PlannedFailure() }
                    if worker.happens(oneIn: 8) { cancelSoon() }
                    return count
                }
            }
        } catch is PlannedFailure {
            return draw.forbid(attempt.marks)
        } catch let error as HoldfastError where error.code == .conflict {
            draw.forbid(attempt.marks)
            return worker.expect(in: window, "a transaction gives up after \(count) of \(limit) attempts") { history in
                let (first, last) = (window.revisions.lowerBound, window.revisions.upperBound)
                let changes = history.keys.events(in: .prefix(Key(draw.prefix)), after: first, through: last)
                return count == limit && (!changes.isEmpty || history.moments[history.now].compacted.users > first)
            }
        } catch let error as HoldfastError {
            if error.outcome == .notApplied { draw.forbid(attempt.marks) }
            throw error
        }
        let reads = attempt.reads.map {
            "\($0.range) after \($0.after.count) writes: \($0.found.map { $0.map(\.text) })"
        }
        worker.expect(.linearizable, in: window, "a transaction writes \(attempt.marks) and reads \(reads)") {
            history in
            result == count && count <= limit && window.revisions.contains { attempt.isSerial(at: $0, history.keys) }
        }
    }

    /// One random read or write, often of a key that the attempt has already written.
    private func step(_ attempt: inout Attempt, _ transaction: TransactionScope, _ scope: ClientScope, _ worker: Worker)
        async throws
    {
        let key = worker.pick(attempt.writes.keys.map { Key($0) }.sorted() + [Key(draw.key(worker))]).bytes
        switch worker.draw(below: 8) {
        case 0, 1:
            let value = Array(draw.mark().utf8)
            transaction.put(scope.relative(key), Value(value))
            attempt.writes.updateValue(value, forKey: key)
        case 2:
            transaction.delete(scope.relative(key))
            attempt.writes.updateValue(nil, forKey: key)
        case 3, 4:
            let value = try await transaction.get(scope.relative(key))
            attempt.reads.append((.key(Key(key)), attempt.writes, value.map { [[key, $0.bytes]] } ?? []))
        case 5:
            // Two concurrent reads, each of which may be the attempt's first.
            let keys = [key, Array(draw.key(worker).utf8)]
            async let first = transaction.get(scope.relative(keys[0]))
            let second = try await transaction.get(scope.relative(keys[1]))
            for (key, value) in zip(keys, [try await first, second]) {
                attempt.reads.append((.key(Key(key)), attempt.writes, value.map { [[key, $0.bytes]] } ?? []))
            }
        default:
            let range = draw.range(worker)
            let found = try await transaction.range(scope.relative(range))
            attempt.reads.append((range, attempt.writes, found.map { [scope.prefix + $0.key.bytes, $0.value.bytes] }))
        }
    }
}
