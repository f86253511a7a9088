internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// Replaces or deletes a table of long keys in one revision, and reads it in every way. Its responses are large enough to be produced in parts.
package final class TableWorkload: Workload {
    private static let range = KeyRange.prefix("table/")
    private static let keys = (10..<34).map { Key("table/\($0)/" + String(repeating: "k", count: 700)) }
    package static let needsRoot = true
    private let host: WorkloadHost
    private let lastValue = Guarded(0)
    /// The members' hashes, by revision and compacted revision.
    private let hashes = Guarded<[[Int64]: UInt32]>([:])

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        try await together([
            { try await worker.takeTurns(every: .seconds(2)) { try await self.step(worker) } },
            { try await worker.takeTurns(every: .seconds(10)) { try await self.watch(worker) } },
        ])
    }

    private func step(_ worker: Worker) async throws {
        let (client, (start, end)) = (worker.client, Self.range.bounds)
        switch worker.draw(below: 8) {
        case 0, 1:
            let value = Value("\(lastValue.next())")
            let outcome = try await client.transaction {
                $0.then {
                    for key in Self.keys { $0.put(key, value) }
                    $0.get(Self.range)
                }
            }
            if case .succeeded(_, let responses) = outcome, case .get(let found)? = responses.last {
                check(found.map(\.value.bytes), "a read in a write")
            }
        case 2:
            var request = DeleteRangeRequest(key: start, rangeEnd: end)
            request.prevKV = true
            let response: DeleteRangeResponse = try await client.changeWithoutID(.kvDeleteRange, request)
            check(response.prevKVs.map(\.value), "a deletion")
        case 3:
            var found: [Holdfast.KeyValue] = []
            for try await page in try await client.pages(of: Self.range, keysPerPage: 7) { found += page }
            check(found.map(\.value.bytes), "a read in pages")
        case 4:
            var request = RangeRequest(key: start, rangeEnd: end)
            (request.sortOrder, request.sortTarget) = (.descend, worker.pick([.key, .value, .mod]))
            check((try await client.ask(.kvRange, request) as RangeResponse).kvs.map(\.value), "a sorted read")
        case 5:
            guard case .succeeded(_, let responses) = try await client.transaction({ $0.then { $0.get(Self.range) } }),
                case .get(let found)? = responses.first
            else { return }
            check(found.map(\.value.bytes), "a transaction that reads")
        case 6: check(try await client.list(Self.range, .local).content.map(\.value.bytes), "a local read")
        default: try await compareHashes(client)
        }
    }

    private func watch(_ worker: Worker) async throws {
        try await worker.runShift(upTo: .seconds(10)) { [self] in
            try await worker.client.withWatch(of: Self.range, withPrevious: true) { changes in
                for try await batch in changes {
                    let revisions = Dictionary(grouping: batch.events, by: \.revision)
                    if revisions.values.contains(where: { $0.count != Self.keys.count }) {
                        host.violate(.wholeRevisions, "a watch got a part of a revision up to \(batch.revision)")
                    }
                    changes.requestProgress()
                    try await worker.pause(upTo: .seconds(2))
                }
            }
        }
    }

    /// Requests go to the members in turn.
    private func compareHashes(_ client: HoldfastClient) async throws {
        let revision = try await client.status().revision.number
        for _ in 0..<3 {
            guard let found: HashKVResponse = try? await client.ask(.hashKV, HashKVRequest(revision: revision)) else {
                continue
            }
            let other = hashes.change { $0.updateValue(found.hash, forKey: [revision, found.compactRevision]) }
            if other ?? found.hash != found.hash { host.violate(.sameState, "revision \(revision) has two hashes") }
        }
    }

    private func check(_ values: [[UInt8]], _ what: String) {
        if !values.isEmpty, values.count != Self.keys.count || Set(values).count > 1 {
            host.violate(.oneRevision, "\(what) has \(values.count) keys of \(Set(values).count) revisions")
        }
        host.log("checked \(what)")
    }
}
