package import Holdfast

/// Writes numbered records of three keys each, and records the time of each write. These times show what a backup or a
/// mirror must contain.
///
/// Each client also has a cache of the records, which must end up equal to those of the last history.
package final class JournalWorkload: Workload {
    private struct Record {
        var sentAt: Duration
        var acknowledged: (at: Duration, revision: Revision)?
        /// Whether the call has not returned. Its task may be paused, and send the write to a restored cluster later.
        var isOpen = true
    }

    private struct History {
        /// The keys with which this history began.
        var inherited: Set<Key> = []
        var records: [(number: Int, record: Record)] = []
    }

    package static let survivesRecovery = true
    private let host: WorkloadHost
    private let lastRecord = Guarded(0)
    private let caches = Guarded<[String: KeyCache]>([:])
    private let histories = Guarded([History()])

    package init(_ host: WorkloadHost) { self.host = host }

    private static func keys(of number: Int) -> [Key] { ["a", "b", "c"].map { Key("journal/\($0)/\(number)") } }

    package func work(_ worker: Worker) async throws {
        try await together([{ try await self.write(worker) }, { try await self.keepCache(worker) }])
    }

    private func keepCache(_ worker: Worker) async throws {
        try await worker.keep("a cache") {
            try await worker.client.withCache(of: .prefix("journal/a/")) { [self] cache in
                caches.change { $0[worker.name] = cache }
                while true { try await worker.client.clock.sleep(for: .seconds(3_600)) }
            }
        }
    }

    private func write(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .milliseconds(500)) {
            guard !host.isRecovering else { return }
            let number = lastRecord.next()
            let (history, place) = histories.change { histories in
                histories[histories.count - 1].records.append((number, Record(sentAt: host.now)))
                return (histories.count - 1, histories[histories.count - 1].records.count - 1)
            }
            defer { histories.change { $0[history].records[place].record.isOpen = false } }
            let outcome = try await worker.client.transaction {
                $0.then { for key in Self.keys(of: number) { $0.put(key, "") } }
            }
            guard case .succeeded(let revision, _) = outcome, history == histories.value.count - 1 else { return }
            histories.change { $0[history].records[place].record.acknowledged = (host.now, revision) }
            host.log("wrote record \(number) at revision \(revision)")
        }
    }

    package func check(_ copy: RecoveredCopy) {
        let candidates = copy.history.map { [histories.value[$0]] } ?? histories.value
        let findings = candidates.compactMap { difference(of: copy, from: $0) }
        guard findings.count == candidates.count, let (promise, _) = findings.first else { return }
        host.violate(promise, "the copy at revision \(copy.revision) " + findings.map(\.1).joined(separator: "; or "))
    }

    private func difference(of copy: RecoveredCopy, from history: History) -> (Promise, String)? {
        var others = Set(copy.keys.keys.filter { $0.bytes.starts(with: "journal/".utf8) })
        guard history.inherited.isSubset(of: others) else { return (.oneState, "lacks keys of the copy before") }
        others.subtract(history.inherited)
        for (number, record) in history.records {
            let found = Self.keys(of: number).compactMap { copy.keys[$0] }
            others.subtract(Self.keys(of: number))
            guard found.isEmpty || found.count == 3 else { return (.oneState, "has a part of record \(number)") }
            if let revision = found.first, revision > copy.revision { return (.oneState, "has revision \(revision)") }
            if let end = copy.lacksAfter, record.sentAt > end, !found.isEmpty {
                return (.keptAsSaid, "has record \(number), which was sent \(record.sentAt - end) too late")
            }
            guard found.isEmpty, let (time, revision) = record.acknowledged else { continue }
            if revision <= copy.revision { return (.oneState, "lacks record \(number) of revision \(revision)") }
            if let end = copy.keepsBefore, time < end {
                return (.keptAsSaid, "lacks record \(number), which was acknowledged \(end - time) earlier than needed")
            }
        }
        return others.map(\.description).min().map { (.oneState, "has \($0) of another history") }
    }

    package func goOn(with copy: RecoveredCopy?) {
        let keys = copy?.keys.keys.filter { $0.bytes.starts(with: "journal/".utf8) } ?? []
        histories.change { histories in
            let open = histories[histories.count - 1].records.filter(\.record.isOpen)
            histories.append(History(inherited: Set(keys), records: open))
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let (began, all) = (host.now, try await client.list(.prefix("journal/")))
        var copy = RecoveredCopy(
            of: histories.value.count - 1, at: all.revision,
            keys: Dictionary(uniqueKeysWithValues: all.content.map { ($0.key, $0.modified) }))
        copy.keepsBefore = began
        check(copy)
        let expected = all.content.filter { $0.key.bytes.starts(with: "journal/a/".utf8) }
        let stale = caches.value.filter { $0.value.all != expected }.keys.min()
        return stale.map { (.watchContents, "the cache of \($0) does not have the records of the cluster") }
    }
}
