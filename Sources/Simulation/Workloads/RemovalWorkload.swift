internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// Creates topics, groups, feeds, namespaces and queues with new names, uses each once, and removes what can be removed.
package final class RemovalWorkload: Workload {
    private let host: WorkloadHost
    private let lastName = Guarded(0)

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(2)) {
            let (client, name) = (worker.client, "brief-\(lastName.next())")
            switch worker.draw(below: 6) {
            case 0: try await useTopic(name, client)
            case 1: try await useGroup(name, worker)
            case 2: try await useFeed(name, client)
            case 3: try await useNamespace(name, client)
            case 4: try await useQueue(name, client)
            default: try await useElection(name, worker)
            }
            host.log("has used \(name)")
        }
    }

    private func expect(_ condition: Bool, _ promise: Promise, _ finding: @autoclosure () -> String) {
        if !condition { host.violate(promise, finding()) }
    }

    private func useTopic(_ name: String, _ client: HoldfastClient) async throws {
        try await client.topic(name).configure(keeping: .init(messages: 5))
        try await client.topic(name).createIfMissing()
        expect(
            try await client.topic(name).status().retention.messages == 5, .noLostWrite,
            "topic \(name) has lost its retention")
        try await client.topic(name).publish(name)
        try await client.topic(name).delete()
        let topics = try await client.topics()
        expect(!topics.contains { $0.name == name }, .noLostWrite, "topic \(name) exists after its deletion")
    }

    private func useGroup(_ name: String, _ worker: Worker) async throws {
        let (client, group) = (worker.client, worker.client.partitions(of: name))
        var settings = PartitionSettings(partitions: 3)
        settings.draining = ["old"]
        try await group.createIfMissing(settings)
        try await group.createIfMissing(partitions: 3)
        let table = try await group.table()
        expect(try table.settings == settings, .noLostWrite, "group \(name) has lost its settings")
        expect(try await client.partitionGroups().contains(name), .noLostWrite, "group \(name) is not listed")
        let old = try await group.table(at: table.revision)
        expect(old.count == 3 && old.owner(of: Key(name)) == nil, .oneRevision, "an old table of \(name) differs")
        try await group.remove()
        expect(try await !client.partitionGroups().contains(name), .noLostWrite, "group \(name) is still listed")
    }

    private func useFeed(_ name: String, _ client: HoldfastClient) async throws {
        let feed = client.changeFeed(name, of: .prefix(name))
        let snapshot = try await feed.snapshot()
        try await feed.commit(snapshot)
        let (position, listed) = (try await feed.position(), try await client.changeFeeds().first { $0.name == name })
        expect(position != nil && listed?.position == position, .noLostWrite, "feed \(name) has lost its position")
        try await feed.delete()
        expect(try await feed.position() == nil, .noLostWrite, "feed \(name) exists after its deletion")
    }

    private func useNamespace(_ name: String, _ client: HoldfastClient) async throws {
        let names = client.uniqueNames(in: name)
        for _ in 0..<2 { try await names.define() }
        let version = try await names.definition()?.version ?? 0
        do throws(HoldfastError) {
            try await names.createIfMissing(NamePolicy(comparing: ["ascii-lowercase"]))
            host.violate(.oneOwner, "namespace \(name) lacks a step that a program has asked for")
        } catch {
            guard error.code == .exists else { throw error }
        }
        for value in ["x", "X"] { _ = try await names.claim(value, for: value) }
        let effect = try await names.define(
            NamePolicy(comparing: ["ascii-lowercase"]), replacing: version, isRehearsal: true)
        expect(!effect.conflicts.isEmpty, .oneOwner, "a policy of \(name) would give one name two owners")

        var (change, request) = (ClaimChange(), ChangeClaimsRequest())
        (change.namespace, change.owner, change.drawnCharacters) = (name, "drawn", 8)
        request.changes = [change]
        let response: ClaimsResponse = try await client.changeWithoutID(.uniqueChange, request)
        let owner = try await names.find(response.claims.first?.value ?? "none")?.owner
        expect(owner == "drawn", .oneOwner, "a random code in \(name) has the owner \(owner ?? "none")")
    }

    private func useQueue(_ name: String, _ client: HoldfastClient) async throws {
        let queue = client.queue(name)
        try await client.queue(name + "/other").put(name)
        try await queue.put(name + "-1")
        _ = try await client.transaction { $0.then { $0.put(name + "-2", into: queue) } }
        var items: Set<String> = []
        try await queue.work(.init(attempts: 1_000), timeToLive: .seconds(10), while: { items.count < 2 }) { item, _ in
            items.insert("\(item.value)")
        }
        expect(
            items.sorted() == [name + "-1", name + "-2"], .itemsOnce, "queue \(name) has handed out \(items.sorted())")
    }

    /// Uses the calls that create their own session. Wins two elections at once, where one name is a prefix of the
    /// other.
    private func useElection(_ name: String, _ worker: Worker) async throws {
        let client = worker.client
        do {
            try await client.withLock(name, timeToLive: worker.timeToLive) { [self] _ in
                try await client.withLeadership(of: Key(name + "/a"), announcing: "a", timeToLive: worker.timeToLive) {
                    _ in
                    self.expect(
                        try await client.leader(of: Key(name)) == nil, .oneHolder, "\(name) has the leader of \(name)/a"
                    )
                    try await client.withLeadership(of: Key(name), announcing: "first", timeToLive: worker.timeToLive) {
                        try await $0.announce("second")
                    }
                }
            }
        } catch let error as HoldfastError where error.kind == .notFound {
            // The lease has expired before a request arrived.
            host.logFailure(error)
        }
    }
}
