internal import Holdfast
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// Runs every kind of reader through every event, and checks that it ends as the manual's table says. Each reader has
/// read a write that a restore or a set-back disk loses.
struct ReaderScenario: Sendable {
    private enum Event: Equatable {
        case site(SiteEvent)
        case takeover
    }

    private enum Outcome: Equatable {
        case goesOn
        /// The reader has read everything again by itself.
        case startsAgain
        case gap
        case otherCluster
    }

    private enum Reader: CaseIterable {
        case client, standby, watch, subscription, commit, cache, transaction, feed
        /// A new client with a stored cursor, like the relay and the mirrors.
        case storedCursor

        func outcome(of event: Event) -> Outcome {
            switch (self, event) {
            case (_, .site(.restart)), (_, .site(.move)): .goesOn
            case (.storedCursor, _): .gap
            case (_, .site(.rebuild)): .otherCluster
            case (.client, _), (.standby, _): .goesOn
            case (.cache, _), (.transaction, _): .startsAgain
            case (.watch, _), (.feed, _), (_, .site(.setBack)): .gap
            case (.subscription, _), (.commit, _): .goesOn
            }
        }
    }

    private let sites: TwoSites
    private let event: Event
    private let waiting = Guarded(0)
    private let hasHappened = Guarded(false)

    private var commands: CommandRunner { sites.commands }
    private var losesWrites: Bool { event != .site(.restart) && event != .site(.move) }

    static func play(_ commands: CommandRunner) async throws {
        let world = commands.run.world
        for event in SiteEvent.allCases.map(Event.site) + [.takeover] {
            let sites = TwoSites(commands: commands, source: SpareSite(in: world), destination: SpareSite(in: world))
            defer { for site in [sites.source, sites.destination] { site.stop() } }
            try await commands.start(sites.source)
            if commands.happens(oneIn: 3) { try await commands.enableAuthentication(at: sites.source) }
            let scenario = ReaderScenario(sites: sites, event: event)
            try await scenario.play()
            if event == .site(.restart) { try await scenario.expectSeparateClusters() }
            if event == .site(.move) { try await scenario.restoreTwice() }
        }
    }

    private func play() async throws {
        try await sites.source.connected { client in
            try await client.put("key", "kept")
            try await client.topic("topic").configure()
            try await client.topic("topic").publish("kept")
            let feed = client.changeFeed("feed", of: .key("key"))
            try await feed.commit(feed.snapshot())
        }
        let happen = try await prepare()
        try await sites.source.connected { client in
            try await client.put("key", "read")
            try await client.topic("topic").publish("read")
        }
        // For the standby only a rebuild is of interest. Other events either end its lease or keep the lock's holder.
        let readers = Reader.allCases.filter { $0 != .standby || event == .site(.rebuild) }
        try await withThrowingTaskGroup(of: Void.self) { group in
            for reader in readers { group.addTask { try await check(reader) } }
            try await commands.waitUntilNil { waiting.value == readers.count ? nil : "a reader has not begun" }
            try await happen()
            try await writeAgain()
            hasHappened.change { $0 = true }
            for try await _ in group {}
        }
    }

    /// Makes the backup or the copy, and returns a closure that causes the event.
    private func prepare() async throws -> () async throws -> Void {
        if case .site(let event) = event { return try await commands.prepare(event, at: sites.source) }
        try await commands.start(sites.destination)
        try await commands.running("mirror start", sites.flags()) { _ in
            try await commands.waitUntilNil {
                let status = try await commands.execute("mirror status", sites.destinationFlags, in: .json)
                return status.number(at: "revision") == sites.source.revision ? nil : "the mirror has no copy"
            }
        }
        return {
            sites.source.stop()
            // Without users of its own, the second site has those of the first already.
            sites.destination.user = sites.destination.user ?? sites.source.user
            try await commands.expect(0, "mirror takeover", sites.destinationFlags + ["--force"])
            sites.destination.user = sites.source.user
        }
    }

    /// Makes new writes. After a set-back they reuse the revision and the offset of the lost writes, and go beyond
    /// them.
    private func writeAgain() async throws {
        try await (event == .takeover ? sites.destination : sites.source).connected { client in
            if losesWrites { try await client.put("key", "other") }
            _ = try await client.topic("topic").createIfMissing()
            for _ in 0..<8 { try await client.topic("topic").publish("later") }
        }
    }

    private func waitForEvent() async throws {
        waiting.change { $0 += 1 }
        while !hasHappened.value { try await commands.sleep(for: .milliseconds(50)) }
    }

    private func configuration(withSecondSite: Bool) throws -> HoldfastClient.Configuration {
        let endpoints = [sites.source.endpoint] + (withSecondSite ? [sites.destination.endpoint] : [])
        var configuration = try HoldfastClient.Configuration(endpoints: endpoints)
        (configuration.user, configuration.requestTimeout) = (sites.source.user, .seconds(30))
        return configuration
    }

    private func check(_ reader: Reader) async throws {
        let found = try await outcome {
            try await HoldfastClient.connected(with: configuration(withSecondSite: event == .takeover)) {
                try await run(reader, $0)
            }
        }
        expect(reader.outcome(of: event), found, of: "\(reader) after \(event)")
    }

    private func outcome(of body: () async throws -> Outcome) async throws -> Outcome {
        do {
            return try await body()
        } catch let error as HoldfastError
            where error.isOfOtherCluster || error.kind == .historyGone || error.isOfOtherHistory
        {
            return error.isOfOtherCluster ? .otherCluster : .gap
        }
    }

    private func expect(_ expected: Outcome, _ found: Outcome, of subject: String) {
        if found != expected { commands.run.violate(.watchContents, "\(subject): \(found) instead of \(expected)") }
    }

    // MARK: The readers

    private func run(_ reader: Reader, _ client: HoldfastClient) async throws -> Outcome {
        switch reader {
        case .client:
            _ = try await client.get("key")
            try await waitForEvent()
            _ = try await client.get("key")
        case .standby: try await waitAsStandby(client)
        case .watch:
            try await client.withListAndWatch(of: .key("watched")) { _, changes in
                try await waitForEvent()
                try await client.put("watched", "")
                for try await batch in changes where !batch.events.isEmpty { break }
            }
        case .subscription, .commit:
            let topic = client.topic("topic")
            try await topic.withMessages(from: .oldest) { messages in
                var next: Int64 = 0
                for try await message in messages where message.value == "read" {
                    next = message.offset + 1
                    break
                }
                try await waitForEvent()
                guard reader == .subscription else { return try await topic.commit(next, of: "consumer") }
                for try await message in messages where message.value == "later" { break }
            }
        case .cache: return try await followInCache(client)
        case .transaction:
            var attempts = 0
            try await client.transaction { (scope: TransactionScope) in
                attempts += 1
                let value = try await scope.get("key")
                if attempts == 1 { try await waitForEvent() }
                scope.put("copy", value ?? "")
            }
            return attempts == 1 ? .goesOn : .startsAgain
        case .feed:
            try await client.changeFeed("feed", of: .key("key")).withChanges { changes in
                for try await batch in changes {
                    try await waitForEvent()
                    return try await changes.commit(batch)
                }
            }
        case .storedCursor:
            let cursor = ReaderCursor()
            _ = try await client.reading(cursor).get("key")
            try await waitForEvent()
            try await HoldfastClient.connected(with: client.configuration) {
                _ = try await $0.reading(ReaderCursor(cursor.text)).get("key")
            }
        }
        return .goesOn
    }

    private func followInCache(_ client: HoldfastClient) async throws -> Outcome {
        try await client.withCache(of: .key("key")) { cache in
            try await waitForEvent()
            guard losesWrites else { return .goesOn }
            try await commands.waitUntilNil {
                cache.all.first?.value == "other" ? nil : "a cache keeps a value that its cluster has lost"
            }
            return .startsAgain
        }
    }

    private func waitAsStandby(_ client: HoldfastClient) async throws {
        let holder = try await client.grantLease(timeToLive: .seconds(3_600))
        try await client.put(Key("job/\(holder.id)"), "", lease: holder.id)
        async let _ = {
            try await commands.sleep(for: .seconds(1))
            try await waitForEvent()
        }()
        try await client.withLock("job") { _ in }
    }

    // MARK: Clients

    /// Restores one backup twice. The second cluster knows nothing of the first, but must count as the same cluster for
    /// its client.
    private func restoreTwice() async throws {
        let happen = try await commands.prepare(.restore, at: sites.source)
        let found = try await outcome {
            try await HoldfastClient.connected(with: configuration(withSecondSite: false)) { client in
                for _ in 0..<2 {
                    try await happen()
                    _ = try await client.get("key")
                }
                return .goesOn
            }
        }
        expect(.goesOn, found, of: "a client after a second restore")
    }

    private func expectSeparateClusters() async throws {
        try await commands.start(sites.destination)
        let found = try await outcome {
            try await HoldfastClient.connected(with: configuration(withSecondSite: true)) { client in
                _ = try await client.get("key")
                return .goesOn
            }
        }
        expect(.otherCluster, found, of: "a client with the endpoints of two clusters")
    }
}
