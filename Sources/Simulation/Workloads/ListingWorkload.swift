internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI
internal import Protobuf

/// Adds items and messages and holds locks. Then it lists them at any one member, as root and as a user who may read few of them.
package final class ListingWorkload: Workload {
    package static let needsAuthentication = true
    /// The guest may read only the first two.
    private static let queues = ["listed/open/a", "listed/open/a/b", "listed/closed"]
    private static let topic = "listed"
    private static let guest = HoldfastClient.Configuration.User("guest", password: "guest")
    private let host: WorkloadHost
    private let lastName = Guarded(0)

    package init(_ host: WorkloadHost) { self.host = host }

    package func prepare(_ client: HoldfastClient) async throws {
        try await client.topic(Self.topic).configure(keeping: .init(messages: host.hasTinyStore ? 10 : 150))
        try await retryPreparation { try await client.users.addRole("guest") }
        try await retryPreparation {
            try await client.users.grantPermission(.read, on: .prefix("listed/open/"), to: "guest")
        }
        try await retryPreparation { try await client.users.add(Self.guest.name, password: Self.guest.password) }
        try await retryPreparation { try await client.users.grant("guest", to: Self.guest.name) }
    }

    package func work(_ worker: Worker) async throws {
        try await together([
            { try await self.consume(worker) },
            { try await worker.takeTurns(every: .seconds(1)) { try await self.step(worker) } },
        ])
    }

    /// Leaves items taken and failed.
    private func consume(_ worker: Worker) async throws {
        struct Failure: Error {}
        let name = worker.pick(Self.queues)
        try await worker.keep("a worker of \(name)") {
            try await worker.client.queue(Key(name)).work(.init(attempts: 1), timeToLive: worker.timeToLive) { _ in
                try await worker.pause(upTo: .seconds(4))
                if worker.draw(below: 4) == 0 { throw Failure() }
            }
        }
    }

    private func step(_ worker: Worker) async throws {
        let (client, isGuest) = (worker.client, worker.draw(below: 3) == 0)
        var configuration = try HoldfastClient.Configuration(endpoints: [worker.pick(client.configuration.endpoints)])
        (configuration.user, configuration.requestTimeout) = (
            isGuest ? Self.guest : client.configuration.user, .seconds(3)
        )
        try await HoldfastClient.connected(with: configuration) { reader in
            // The login comes first, so that the list follows the write at once.
            _ = try await reader.get("listed/open/a", .local)
            switch worker.draw(below: 3) {
            case 0: try await listQueues(at: reader, isGuest, worker)
            case 1: try await listMessages(at: reader, isGuest, worker)
            default: try await listLock(at: reader, isGuest, worker)
            }
        }
    }

    private func expect(_ condition: Bool, _ promise: Promise, _ finding: @autoclosure () -> String) {
        if !condition { host.violate(promise, finding()) }
    }

    private static func request(_ name: String) -> InspectRequest {
        var request = InspectRequest()
        (request.name, request.linearizable) = (Array(name.utf8), true)
        return request
    }

    private func expectDenial(of what: String, _ call: () async throws -> some ProtobufMessage) async throws {
        do {
            let response = try await call()
            host.violate(.permission, "the guest has asked for \(what), and got \(response)")
        } catch let error as HoldfastError where error.kind == .permissionDenied {
            host.log("denied: \(what)")
        }
    }

    // MARK: Queues

    private func listQueues(at reader: HoldfastClient, _ isGuest: Bool, _ worker: Worker) async throws {
        let queue = worker.client.queue(Key(worker.pick(Self.queues)))
        let outcome = try await worker.client.transaction { $0.then { $0.put("", into: queue) } }
        guard case .succeeded(let written, _) = outcome else { return host.violate(.noLostWrite, "no item was added") }
        let listing: QueueListing = try await reader.ask(.inspectQueues, Self.request("listed/"))
        let revision = Revision(listing.header?.revision ?? 0)
        expect(revision >= written, .linearizable, "queues are listed at \(revision), after a write at \(written)")
        let keys = try await worker.client.list(.prefix("listed/"), at: revision, withValues: false).content
        let folders = keys.map { "\($0.key)".split(separator: "/").dropLast().joined(separator: "/") }
        func count(_ folder: String) -> UInt64 { UInt64(folders.count { $0 == folder }) }
        for name in Self.queues {
            let listed = listing.queues.filter { $0.name == Array(name.utf8) }.map {
                [$0.waiting, $0.taken, $0.failed]
            }
            guard !isGuest || name != Self.queues.last else {
                expect(listed.isEmpty, .permission, "the guest sees queue \(name)")
                continue
            }
            let stored = [count(name) - count(name + ".taken"), count(name + ".taken"), count(name + ".failed")]
            // An empty queue is listed only while a worker waits.
            expect(
                listed == [stored] || (listed.isEmpty && stored == [0, 0, 0]), .oneRevision,
                "queue \(name) is listed with \(listed) items at revision \(revision), and has \(stored)")
        }
        host.log("has listed \(listing.queues.count) queues")
    }

    // MARK: Messages

    private func listMessages(at reader: HoldfastClient, _ isGuest: Bool, _ worker: Worker) async throws {
        var request = Self.request(Self.topic)
        guard !isGuest else {
            return try await expectDenial(of: "messages") {
                try await reader.ask(.inspectMessages, request) as MessageListing
            }
        }
        let values = (0...worker.draw(below: host.hasTinyStore ? 1 : 40)).map { _ in Value("\(lastName.next())") }
        let first = try await worker.client.topic(Self.topic).publish(values)
        var messages: [ListedMessage] = []
        repeat {
            let page: MessageListing = try await reader.ask(.inspectMessages, request)
            (messages, request.from) = (messages + page.messages, page.next)
        } while !request.from.isEmpty
        let (newest, last) = (messages.first?.offset ?? -1, first + Int64(values.count) - 1)
        expect(newest >= last, .linearizable, "messages are listed up to offset \(newest), after \(last) was published")
        for (place, message) in messages.enumerated() {
            expect(message.offset == newest - Int64(place), .messageOrder, "offset \(message.offset) is out of order")
            guard (first...last).contains(message.offset) else { continue }
            expect(
                message.payload?.valueStart == values[Int(message.offset - first)].bytes, .messageOrder,
                "offset \(message.offset) is listed with another message")
        }
        // Retention only removes messages, so the oldest one that is kept later was kept during the listing too.
        let oldest = try await worker.client.topic(Self.topic).status().firstOffset
        expect(
            (messages.last?.offset ?? 0) <= oldest, .messageOrder, "the list of messages ends before offset \(oldest)")
        host.log("has listed \(messages.count) messages")
    }

    // MARK: Locks

    private func listLock(at reader: HoldfastClient, _ isGuest: Bool, _ worker: Worker) async throws {
        let name = "listed-\(worker.draw(below: 2))"
        var request = Self.request(name)
        request.exact = true
        try await worker.withSession { [self, request] session in
            try await session.withLock(name, waitAtMost: .seconds(2)) { lock in
                let list = { try await reader.ask(.inspectLocks, request) as LockListing }
                guard !isGuest else { return try await expectDenial(of: "lock \(name)", list) }
                let holders = try await list().locks.flatMap(\.entries).filter(\.held).map(\.token)
                // The token is still valid if a write with it succeeds afterwards.
                try await worker.client.put("listed-holder", "")
                expect(
                    holders == [lock.token.number], .linearizable,
                    "lock \(name) is listed with the holders \(holders), while \(lock.token.number) holds it")
                host.log("has listed lock \(name)")
            }
        }
    }
}
