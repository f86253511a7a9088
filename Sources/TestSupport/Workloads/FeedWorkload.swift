package import Holdfast

/// Changes some keys, and all processes follow one feed that keeps a copy of them.
package final class FeedWorkload: Workload {
    private struct NeedsSnapshot: Error {}

    private static let source = KeyRange.prefix("source/")
    /// The revision of the source that the copy has.
    private static let position: Key = "copy/@"

    private let host: any WorkloadHost
    private let lastValue = Guarded(0)

    package init(_ host: any WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        try await together([
            { try await worker.takeTurns(every: .milliseconds(700)) { try await self.step(worker) } },
            { try await worker.keep("a feed") { try await self.follow(worker) } },
        ])
    }

    private func step(_ worker: Worker) async throws {
        let key = Key("source/\(worker.draw(below: 6))")
        switch worker.draw(below: 10) {
        case 0..<5: try await worker.client.put(key, Value("\(lastValue.next())"))
        case 5: try await worker.client.delete(worker.draw(below: 3) == 0 ? Self.source : .key(key))
        default:
            let (copy, position) = try await readCopy(worker.client)
            guard let position else { return }
            let source = try await worker.client.list(Self.source, at: position).content
            if Self.copy(of: source) != copy {
                host.violate(.derivedState, "the copy differs from its source at revision \(position)")
            }
            host.log("compared the copy at revision \(position)")
        }
    }

    private static func copyKey(_ key: Key) -> Key { Key("copy/\(key)") }

    private static func copy(of source: [KeyValue]) -> [Key: Value] {
        Dictionary(uniqueKeysWithValues: source.map { (copyKey($0.key), $0.value) })
    }

    private func readCopy(_ client: HoldfastClient) async throws -> ([Key: Value], Revision?) {
        var copy = Dictionary(
            uniqueKeysWithValues: try await client.list(.prefix("copy/")).content.map { ($0.key, $0.value) })
        let position = copy.removeValue(forKey: Self.position).flatMap { Int64($0.description) }
        return (copy, position.map { Revision($0) })
    }

    private func follow(_ worker: Worker) async throws {
        let feed = worker.client.changeFeed("copy", of: Self.source)
        while true {
            do {
                // The snapshot is written in the transaction of its commit, because `rebuild` is not fenced.
                try await feed.follow { _ in
                    throw NeedsSnapshot()
                } apply: { batch, operations in
                    for event in batch.events {
                        if case .put(let put, _) = event {
                            operations.put(Self.copyKey(put.key), put.value)
                        } else {
                            operations.delete(.key(Self.copyKey(event.key)))
                        }
                    }
                    operations.put(Self.position, Value("\(batch.revision)"))
                }
            } catch is NeedsSnapshot {
                do {
                    try await rebuild(feed)
                } catch let error as HoldfastError where error.isExplainedByFaults || error.code == .conflict {
                    try await worker.pause(upTo: .seconds(1))
                }
            }
        }
    }

    private func rebuild(_ feed: ChangeFeed) async throws {
        let snapshot = try await feed.snapshot()
        var source: [KeyValue] = []
        for try await page in snapshot.keys { source += page }
        try await feed.commit(snapshot) { operations in
            for number in 0..<6 { operations.delete(.key(Self.copyKey(Key("source/\(number)")))) }
            for found in source { operations.put(Self.copyKey(found.key), found.value) }
            operations.put(Self.position, Value("\(snapshot.keys.revision)"))
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let (source, (copy, _)) = (try await client.list(Self.source).content, try await readCopy(client))
        return Self.copy(of: source) == copy ? nil : (.derivedState, "the feed has not caught up")
    }
}
