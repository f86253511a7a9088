package import Holdfast
internal import HoldfastAPI

/// Changes some keys, and all processes follow one feed that keeps a copy of them. In some runs a change needs many operations,
/// in some each batch takes longer than the time between two changes, and in some the position is replaced by that of another cluster.
package final class FeedWorkload: Workload {
    private static let source = KeyRange.prefix("source/")
    /// The revision of the source that the copy has.
    private static let position: Key = "copy/@"

    private let host: WorkloadHost
    private let lastValue = Guarded(0)
    private let extraOperations: Int
    private let hasMirror: Bool
    private let isSlow: Bool

    package init(_ host: WorkloadHost) {
        (self.host, extraOperations, hasMirror) = (host, host.choose(below: 2) * 50, host.choose(below: 2) == 0)
        // The clients write about four changes a second, so a slow follower could not catch up with smaller batches.
        isSlow = extraOperations == 0 && host.choose(below: 2) == 0 && host.sliceMax >= 8
    }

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
        case 6 where hasMirror && worker.draw(below: 4) == 0:
            let (start, end) = Self.source.bounds
            var position = FeedPosition(
                try await worker.client.count(Self.source).revision.number, start: start, end: end)
            position.cursor = "1-0-0"
            try await worker.client.put("holdfast/feeds/copy", Value(position.encoded()))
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
        try await worker.client.changeFeed("copy", of: Self.source).follow(timeToLive: worker.timeToLive) { keys in
            try await worker.client.delete(.prefix("copy/"))
            for try await page in keys {
                for found in page {
                    await worker.finishWork(within: .milliseconds(200))
                    try await worker.client.put(Self.copyKey(found.key), found.value)
                }
            }
            try await worker.client.put(Self.position, Value("\(keys.revision)"))
        } apply: { batch, operations in
            if isSlow { try await worker.client.clock.sleep(for: .seconds(2)) }
            for event in batch.events {
                if case .put(let put, _) = event {
                    operations.put(Self.copyKey(put.key), put.value)
                } else {
                    operations.delete(.key(Self.copyKey(event.key)))
                }
                for number in 0..<extraOperations { operations.delete(.key(Key("absent/\(event.key)/\(number)"))) }
            }
            let dividesRevision = batch.events.contains { $0.revision > batch.revision }
            operations.put(Self.position, dividesRevision ? "none" : Value("\(batch.revision)"))
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let (source, (copy, _)) = (try await client.list(Self.source).content, try await readCopy(client))
        return Self.copy(of: source) == copy ? nil : (.derivedState, "the feed has not caught up")
    }
}
