internal import ClientCore
internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI
internal import Protobuf

/// Root works with secrets, also before authentication is enabled. Another user tries every way to read or change them.
package final class PermissionWorkload: Workload {
    package static let needsAuthentication = true
    private static let secret = "hunter2"
    /// The user may read these claims, but not their owner, which is the secret.
    private static let hiddenClaims = KeyRange.prefix("\0holdfast/unique/c/hidden/")
    /// The user has this range, but neither of the topics `open` and `open/nested`.
    private static let consumerLocks = KeyRange.prefix("\0holdfast/lock/holdfast/consumers/open/")
    private let host: WorkloadHost

    package init(_ host: WorkloadHost) { self.host = host }

    package func prepare(_ client: HoldfastClient) async throws {
        try await retryPreparation { try await client.uniqueNames(in: "secrets").define() }
        for kind in 0..<4 { try await useSecret(kind, client, id: RequestID("secret-\(kind)")) }
        try await retryPreparation { try await client.users.addRole("open") }
        try await retryPreparation {
            try await client.users.grantPermission(.readAndWrite, on: .prefix("s/open/"), to: "open")
        }
        var policy = NamePolicy()
        policy.hidesOwners = true
        let hidden = client.uniqueNames(in: "hidden")
        try await retryPreparation { _ = try await hidden.createIfMissing(policy) }
        try await retryPreparation { _ = try await hidden.claim("key", for: Self.secret) }
        try await retryPreparation { try await client.users.grantPermission(.read, on: Self.hiddenClaims, to: "open") }
        try await retryPreparation {
            try await client.users.grantPermission(.readAndWrite, on: Self.consumerLocks, to: "open")
        }
        try await retryPreparation { try await client.users.add("ann", password: "ann") }
        try await retryPreparation { try await client.users.grant("open", to: "ann") }
    }

    private func useSecret(_ kind: Int, _ client: HoldfastClient, id: RequestID? = nil) async throws {
        switch kind {
        case 0: try await client.put("s/secret", Value(Self.secret), id: id)
        case 1: try await client.compareAndSet("s/secret", expected: .missing, to: Value(Self.secret), id: id)
        case 2:
            _ = try await client.transaction(id: id) {
                $0.then {
                    $0.put("s/rotated", "yes")
                    $0.get(.prefix("s/"))
                }
            }
        default:
            _ = try await client.uniqueNames(in: "secrets").claim(
                "key", for: "root", metadata: Value(Self.secret), id: id)
        }
    }

    package func work(_ worker: Worker) async throws {
        var configuration = worker.client.configuration
        configuration.user = .init("ann", password: "ann")
        try await HoldfastClient.connected(with: configuration) { ann in
            try await worker.takeTurns(every: .milliseconds(300)) {
                if worker.draw(below: 5) == 0 { return try await useSecret(worker.draw(below: 4), worker.client) }
                if worker.draw(below: 10) == 0 { return try await readConsumerLock(worker, as: ann) }
                do {
                    let (what, response) = try await attempt(worker, as: ann)
                    if response.firstRange(of: Self.secret.utf8) != nil {
                        host.violate(.permission, "ann has read a secret with \(what)")
                    }
                    host.log("ann has used \(what)")
                } catch let error as HoldfastError
                    where error.kind == .permissionDenied || error.code == .requestAbandoned
                {
                    // Another process of the same user may have asked for the outcome of this write.
                    host.log("denied: \(error)")
                }
            }
        }
    }

    private func readConsumerLock(_ worker: Worker, as ann: HoldfastClient) async throws {
        let lock = "holdfast/consumers/\(worker.pick(["open", "open/nested"]))/reader"
        let range = worker.pick([Self.consumerLocks, .prefix(Key("\0holdfast/lock/\(lock)\0"))])
        let isListed = worker.happens(oneIn: 3)
        var request = InspectRequest()
        request.name = Array("holdfast/".utf8)
        try await worker.client.withLock(lock) { [host, request] _ in
            do throws(HoldfastError) {
                let response =
                    isListed
                    ? (try await ann.ask(.inspectLocks, request) as LockListing).encoded()
                    : (try await ann.ask(.kvRange, RangeRequest(key: range.bounds.key, rangeEnd: range.bounds.end))
                        as RangeResponse).encoded()
                if response.firstRange(of: lock.utf8) != nil {
                    host.violate(.permission, "ann has read the lock of a consumer of another topic")
                }
            } catch {
                guard error.kind == .permissionDenied else { throw error }
            }
        }
    }

    /// Returns what was tried, and the bytes of the response.
    private func attempt(_ worker: Worker, as ann: HoldfastClient) async throws -> (String, [UInt8]) {
        let ranges: [KeyRange] = [
            .key("s/secret"), .prefix("s/"), .prefix("s/open/"), .all, .prefix("\0holdfast/"), Self.hiddenClaims,
        ]
        let range = ranges[worker.draw(below: ranges.count)]
        let key: Key = worker.draw(below: 2) == 0 ? "s/secret" : "s/open/a"
        let (start, end) = range.bounds
        func bytes(_ result: Any) -> [UInt8] { Array("\(result)".utf8) }
        switch worker.draw(below: 13) {
        case 0:
            return ("a range", bytes(try await ann.list(range, worker.draw(below: 2) == 0 ? .local : .linearizable)))
        case 1:
            let chunk: RangeStreamResponse = try await ann.ask(.kvRangeStream, RangeRequest(key: start, rangeEnd: end))
            return ("a range stream", chunk.encoded())
        case 2: return ("a transaction", bytes(try await ann.transaction { $0.then { $0.get(range) } }))
        case 3: return ("a compare-and-set", bytes(try await ann.compareAndSet(key, expected: .missing, to: "forged")))
        case 4: return ("a put", bytes(try await ann.put(key, "forged")))
        case 5:
            let names = ann.uniqueNames(in: worker.pick(["secrets", "hidden"]))
            return ("a search", bytes(try await names.find("key") as Any))
        case 6:
            let revision = try await ann.put("s/open/a", "")
            let events = try await ann.withWatch(of: range, after: Revision(max(revision.number - 20, 1))) { changes in
                for try await batch in changes { return batch.events }
                return []
            }
            return ("a watch", bytes(events))
        case 7..<10:
            var request = InspectRequest()
            request.name = worker.pick(["s/", "s/secret", "s/open/a"].map { Array($0.utf8) })
            switch worker.draw(below: 6) {
            case 0: return ("the page", (try await ann.ask(.inspectKeys, request) as KeyListing).encoded())
            case 1: return ("the page", (try await ann.ask(.inspectHistory, request) as KeyHistory).encoded())
            case 2: return ("the page", (try await ann.ask(.inspectLocks, request) as LockListing).encoded())
            case 3: return ("the page", (try await ann.ask(.inspectLeases, request) as LeaseListing).encoded())
            case 4: return ("the page", (try await ann.ask(.inspectGroups, request) as GroupListing).encoded())
            default: return ("the page", (try await ann.ask(.inspectCluster, request) as ClusterOverview).encoded())
            }
        default:
            var request = OutcomeRequest()
            request.id =
                worker.draw(below: 2) == 0
                ? "c/\(1 + worker.draw(below: 24))/\(1 + worker.draw(below: 4))"
                : "u/secret-\(worker.draw(below: 4))"
            let response: OutcomeResponse = try await ann.ask(.operationsOutcome, request)
            return ("the outcome of \(request.id)", response.encoded())
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let value = try await client.get("s/secret").content?.value
        if value != Value(Self.secret) { host.violate(.permission, "ann has changed a secret") }
        return nil
    }
}
