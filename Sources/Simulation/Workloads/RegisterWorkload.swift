internal import EtcdAPI
package import Holdfast

/// Writes, reads, watches and compacts a few keys. Each value is written by one request, so the key's versions show every effect.
package final class RegisterWorkload: Workload {
    private struct State {
        var lastValue = 0
        /// The highest revision in any response so far.
        var floor = Revision(0)
        /// For each key, the highest revision that is known to have changed it.
        var changed: [Key: Revision] = [:]
        /// Values may be long, so they are kept by their numbers and their hashes.
        var notApplied: Set<String> = []
        var revisions: [String: Revision] = [:]
        var hashes: [Revision: Int] = [:]
        /// For each watch, up to which revision it has all events.
        var watched: [Int: (range: KeyRange, revision: Revision)] = [:]
    }

    private static let keys: [Key] = ["r/a", "r/b", "r/c"]
    private let host: WorkloadHost
    private let state = Guarded(State())

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        let period = host.period(usually: .milliseconds(200))
        try await together([
            { try await worker.takeTurns(every: period) { try await self.step(worker) } },
            { try await worker.keep("a watch") { while true { try await self.watch(worker) } } },
        ])
    }

    private func step(_ worker: Worker) async throws {
        let (client, key) = (worker.client, Self.keys[worker.draw(below: Self.keys.count)])
        let before = state.change { (floor: $0.floor, changed: $0.changed[key] ?? Revision(0)) }
        func check(_ found: Holdfast.KeyValue?, at revision: Revision) {
            if revision < before.floor {
                host.violate(
                    .linearizable, "a read of \(key) has revision \(revision), after a response with \(before.floor)")
            } else if found?.modified ?? Revision(0) < before.changed {
                host.violate(
                    .noLostWrite,
                    "a read of \(key) at revision \(revision) lacks the write of revision \(before.changed)")
            }
            state.change { $0.floor = max($0.floor, revision) }
            if let found { note(key, found.value, at: found.modified) }
            host.log("read \(key) at revision \(revision)")
        }
        switch worker.draw(below: 40) {
        case 0..<10:
            let read = try await client.get(key)
            check(read.content, at: read.revision)
        case 10..<18:
            guard
                case .succeeded(let revision, let responses) = try await client.transaction({
                    $0.then { $0.get(.key(key)) }
                }),
                case .get(let found)? = responses.first
            else { return host.violate(.linearizable, "a transaction that reads \(key) has no result") }
            check(found.first, at: revision)
        case 18..<20: try await compareAll(worker.client)
        case 20..<30: try await write(key, after: before.floor, worker) { try await client.put(key, $0) }
        case 30..<39:
            let expected = try await client.get(key, .local).content?.modified
            try await write(key, after: before.floor, worker) { value in
                let outcome = try await client.compareAndSet(
                    key, expected: expected.map { .revision($0) } ?? .missing, to: value)
                guard case .set(let revision) = outcome else { return nil }
                if expected ?? Revision(0) < before.changed {
                    self.host.violate(
                        .linearizable, "a compare-and-set of \(key) passed over the write of revision \(before.changed)"
                    )
                }
                return revision
            }
        default:
            guard before.floor.number > 16, host.allowsCompaction else { return }
            do throws(HoldfastError) {
                try await worker.root.compact(to: Revision(before.floor.number - 16))
            } catch {
                guard error.code == .compacted else { throw error }
            }
        }
    }

    /// Writes if none of the keys has changed since a revision at which one is known to have changed.
    private func compareAll(_ client: HoldfastClient) async throws {
        guard let last = state.change({ $0.changed.values.max() }) else { return }
        var (request, compare) = (TxnRequest(), Compare())
        (compare.key, compare.rangeEnd) = KeyRange.prefix("r/").bounds
        (compare.result, compare.target, compare.operand) = (.less, .mod, .modRevision(last.number))
        request.compares = [compare]
        request.success = [RequestOp(request: .put(PutRequest(key: Array("unchanged".utf8))))]
        let response: TxnResponse = try await client.change(.kvTxn, request)
        if response.succeeded {
            host.violate(.linearizable, "a comparison of all keys missed the write of revision \(last)")
        }
    }

    /// - Parameter request: returns nil if a comparison failed.
    private func write(
        _ key: Key, after floor: Revision, _ worker: Worker, _ request: (Value) async throws -> Revision?
    ) async throws {
        let number = state.change { state in
            state.lastValue += 1
            return state.lastValue
        }
        // Some values need several frames, and a long entry in the log.
        let value =
            host.stress.map { Value($0.pad("\(number)")) }
            ?? Value("\(number)" + String(repeating: ".", count: worker.draw(below: 50) == 0 ? 20_000 : 0))
        do {
            guard let revision = try await request(value) else { return noteNotApplied(value) }
            if revision <= floor {
                host.violate(
                    .linearizable, "a write of \(key) has revision \(revision), after a response with \(floor)")
            }
            note(key, value, at: revision)
            host.log("wrote \(key) = \(number) at revision \(revision)")
        } catch let error as HoldfastError {
            if try await worker.isNotApplied(after: error) { noteNotApplied(value) }
            throw error
        }
    }

    private func note(_ key: Key, _ value: Value, at revision: Revision) {
        let (name, hash) = (Self.name(of: value), value.hashValue)
        let (isNotApplied, earlier, otherHash) = state.change { state in
            state.floor = max(state.floor, revision)
            state.changed[key] = max(state.changed[key] ?? revision, revision)
            return (
                state.notApplied.contains(name), state.revisions.updateValue(revision, forKey: name),
                state.hashes.updateValue(hash, forKey: revision)
            )
        }
        if isNotApplied { host.violate(.notApplied, "\(name) was called not applied, and is in revision \(revision)") }
        if let earlier, earlier != revision {
            host.violate(.once, "\(name) was written in revisions \(earlier) and \(revision)")
        }
        if let otherHash, otherHash != hash {
            host.violate(.noLostWrite, "revision \(revision) has \(name), and had another value before")
        }
    }

    private func noteNotApplied(_ value: Value) {
        let name = Self.name(of: value)
        let revision = state.change { state in
            state.notApplied.insert(name)
            return state.revisions[name]
        }
        if let revision { host.violate(.notApplied, "\(name) is in revision \(revision), and was called not applied") }
    }

    private static func name(of value: Value) -> String {
        "value \(Value(Array(value.bytes.prefix { $0 != UInt8(ascii: ".") })))"
    }

    /// Watches one key or all, until the history is compacted.
    private func watch(_ worker: Worker) async throws {
        let (range, number) = (
            worker.draw(below: 2) == 0 ? KeyRange.prefix("r/") : .key(Self.keys[worker.draw(below: 3)]),
            worker.draw(below: 1 << 60)
        )
        defer { state.change { $0.watched[number] = nil } }
        do {
            try await worker.client.withListAndWatch(of: range) { snapshot, changes in
                var versions = Dictionary(uniqueKeysWithValues: snapshot.content.map { ($0.key, $0.version) })
                var (last, rested) = (snapshot.revision, host.now)
                state.change { $0.watched[number] = (range, last) }
                for try await batch in changes {
                    for event in batch.events {
                        guard case .put(let put, _) = event, range.contains(put.key) else {
                            return host.violate(.watchContents, "a watch of \(range.form) got an event of \(event.key)")
                        }
                        if put.modified <= last {
                            host.violate(.watchOrder, "a watch got revision \(put.modified) after \(last)")
                        } else if put.version != (versions[put.key] ?? 0) + 1 {
                            host.violate(
                                .watchGap,
                                "a watch got version \(put.version) of \(put.key) after \(versions[put.key] ?? 0)")
                        }
                        (versions[put.key], last) = (put.version, put.modified)
                        note(put.key, put.value, at: put.modified)
                    }
                    state.change { $0.watched[number] = (range, last) }
                    // Long values fill the stream of a watcher that stops reading.
                    guard host.stress != nil, !host.isStopping, host.now - rested > .seconds(8) else { continue }
                    try await worker.client.clock.sleep(for: .seconds(3))
                    rested = host.now
                }
            }
        } catch let error as HoldfastError where error.code == .compacted {
            host.log("a watch begins again: \(error)")
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let changed = state.value.changed
        let stored = try await client.list(.prefix("r/")).content
        for key in Self.keys
        where stored.first(where: { $0.key == key })?.modified ?? Revision(0) < changed[key] ?? Revision(0) {
            host.violate(.noLostWrite, "after the faults \(key) lacks an acknowledged write")
        }
        for found in stored {
            note(found.key, found.value, at: found.modified)
            if state.value.watched.values.contains(where: {
                $0.range.contains(found.key) && $0.revision < found.modified
            }) {
                return (.watchProgress, "a watch has not got revision \(found.modified) of \(found.key)")
            }
        }
        return nil
    }
}
