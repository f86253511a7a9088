package import Holdfast

/// Notices whatever a fault of a minority does to clients: errors, delays and lost sessions.
package final class AvailabilityWorkload: Workload {
    private enum Activity: String, CaseIterable {
        case calls = "a put and a get"
        case newClient = "the first put of a new client"
        case watch = "the delivery of an event"
        case newWatch = "the first event of a new watch"
        case lock = "the handover of a lock"
        case subscription = "a subscription to a quiet topic"
    }

    /// After this part of a phase, latency must be as usual.
    private static let adaptationTime = Duration.seconds(5)
    /// For this long after an outage, calls and sessions that it has delayed may still fail: two election timeouts.
    private static let recoveryTime = Duration.seconds(2)
    /// The latency limit of a single call: much less than one flush of a slow disk, and more than a retry at a change
    /// of leader.
    private static let latencyMax = Duration.milliseconds(150)
    /// The latency limit of any call while a frozen or cut-off leader is replaced.
    private static let failoverTimeMax = Duration.milliseconds(400)
    /// The latency limit of a new client behind a load balancer, whose first connections may reach faulty members.
    private static let searchTimeMax = Duration.seconds(2)
    /// The minimum number of samples for a median.
    private static let samplesMin = 20
    /// The default timeout of the commands.
    private static let timeout = Duration.seconds(5)

    private let host: WorkloadHost
    /// By activity, and by the beginning of the phase. The first phase has no fault.
    private let latencies = Guarded([Activity: [Duration: [Duration]]]())
    private let running = Guarded<[Activity]>([])
    private let lastRelease = Guarded(Duration.zero)

    package init(_ host: WorkloadHost) { self.host = host }

    /// Whether clients have a connection to each member, and can compare them.
    private var knowsMembers: Bool { host.sharedEndpoint?.listsMembers ?? true }

    package func work(_ worker: Worker) async throws {
        guard let endpoint = host.sharedEndpoint else { return try await runActivities(worker) }
        var configuration = try HoldfastClient.Configuration(endpoints: [endpoint.text])
        (configuration.user, configuration.hooks) = (
            worker.client.configuration.user, worker.client.configuration.hooks
        )
        try await HoldfastClient.connected(with: configuration) { client in
            let seed = UInt64(worker.draw(below: 1 << 30))
            try await runActivities(Worker(worker.name, client, root: worker.root, seed: seed, host: worker.host))
        }
    }

    private func runActivities(_ worker: Worker) async throws {
        try await together([
            { try await self.call(worker) }, { try await self.startClients(worker) }, { try await self.watch(worker) },
            { try await self.lock(worker) }, { try await self.subscribe(worker) },
            { try await self.startWatches(worker) }, { try await self.keepShortSession(worker) },
        ])
    }

    private func call(_ worker: Worker) async throws {
        let key = Key("available/\(worker.name)")
        try await repeatedly(.calls, upTo: .milliseconds(500), worker) { began in
            try await worker.client.put(key, Value("\(Int(began / .microseconds(1)))"))
            _ = try await worker.client.get(key)
            record(.calls, since: began)
        }
    }

    private func startClients(_ worker: Worker) async throws {
        var configuration = worker.client.configuration
        configuration.requestTimeout = Self.timeout
        try await repeatedly(.newClient, upTo: .seconds(1), worker) { began in
            try await HoldfastClient.connected(with: configuration) { client in
                try await client.put("newcomer", "")
                record(.newClient, since: began)
            }
        }
    }

    private func watch(_ worker: Worker) async throws {
        try await worker.keep("a watch") {
            while !Task.isCancelled {
                do {
                    try await worker.client.withWatch(of: .prefix("available/")) { try await receive($0) }
                } catch let error as HoldfastError where error.code == .compacted {
                    // Another workload compacts all but a few revisions.
                    host.logFailure(error)
                }
            }
        }
    }

    private func receive(_ changes: WatchEvents) async throws {
        for try await batch in changes {
            for case .put(let written, _) in batch.events {
                record(.watch, since: .microseconds(Int("\(written.value)") ?? 0))
            }
        }
    }

    private func startWatches(_ worker: Worker) async throws {
        let key = Key("watched/\(worker.name)")
        try await repeatedly(.newWatch, upTo: .milliseconds(600), worker) { prepared in
            let before = try await worker.client.put(key, "before")
            checkLatency(of: .calls, since: prepared)
            let began = host.now
            do {
                try await worker.client.withWatch(of: .key(key)) { changes in
                    try await worker.client.put(key, "after")
                    for try await batch in changes where !batch.events.isEmpty {
                        record(.newWatch, since: began)
                        guard case .put(let written, _) = batch.events[0], written.modified <= before else { return }
                        return host.violate(.available, "a new watch has delivered a change from before its start")
                    }
                }
            } catch let error as HoldfastError where error.code == .compacted {
                host.logFailure(error)
            }
        }
    }

    /// The topic is empty at the start, so each kind of start means the same message.
    private func subscribe(_ worker: Worker) async throws {
        var round = 0
        try await repeatedly(.subscription, upTo: .milliseconds(100), worker) { _ in
            round += 1
            let topic = worker.client.topic("quiet-\(worker.name)-\(round)")
            try await topic.configure(keeping: Topic.Retention(messages: 2))
            try await topic.withMessages(from: worker.pick([.next, .oldest, .consumer("new")])) { messages in
                try await worker.pause(upTo: .seconds(2))
                // The longer burst exceeds the retention, so a late subscriber misses messages.
                for number in 0..<worker.pick([2, 20]) { _ = try await topic.publish(Value("\(number)")) }
                let began = host.now
                var iterator = messages.makeAsyncIterator()
                do throws(HoldfastError) {
                    let first = try await iterator.next(isolation: nil)
                    if first?.value != "0" {
                        host.violate(.messageOrder, "a subscription has skipped its first message")
                    }
                } catch {
                    guard error.code == .offsetGone, try await topic.status().firstOffset > 1 else { throw error }
                }
                record(.subscription, since: began)
            }
            try await topic.delete()
        }
    }

    private func lock(_ worker: Worker) async throws {
        try await failing(.lock) {
            try await worker.client.withSession { [self] session in
                try await repeatedly(.lock, upTo: .milliseconds(100), worker) { began in
                    try await session.withLock("available") { _ in
                        record(.lock, since: max(began, lastRelease.value))
                        try await worker.pause(upTo: .milliseconds(400))
                        lastRelease.change { $0 = host.now }
                    }
                }
            }
        }
    }

    /// Commands stop their program when a quarter of the TTL is left. A Raft election may cause that, but a slow
    /// network must not.
    private func keepShortSession(_ worker: Worker) async throws {
        try await worker.keep("a short session") { [host] in
            try await worker.client.withRenewedSessions(timeToLive: .seconds(5)) { session in
                while !host.hasOnlySlowNetwork || session.remaining > session.timeToLive / 4 {
                    try await worker.client.clock.sleep(for: .milliseconds(100))
                }
                host.violate(.available, "a session has only \(session.remaining) left while one network is slow")
            }
        }
    }

    private func repeatedly(
        _ activity: Activity, upTo pause: Duration, _ worker: Worker, _ step: (_ began: Duration) async throws -> Void
    ) async throws {
        while !host.isStopping {
            try await worker.pause(upTo: pause)
            running.change { $0.append(activity) }
            defer { running.change { all in _ = all.firstIndex(of: activity).map { all.remove(at: $0) } } }
            try await failing(activity) { try await step(host.now) }
        }
    }

    private func failing(_ activity: Activity, _ body: () async throws -> Void) async throws {
        do {
            try await body()
        } catch let error as HoldfastError {
            try Task.checkCancellation()
            // Another workload removes client IDs, as an operator may.
            if error.code == .requestForgotten { return host.logFailure(error) }
            let times = [host.now, max(.zero, host.now - Self.recoveryTime)]
            guard times.allSatisfy({ host.healthyPhase(at: $0) != nil }) else { return host.logFailure(error) }
            host.violate(.available, "\(activity.rawValue) failed: \(error)")
        }
    }

    /// Checks the latency, and keeps it for the median of its phase.
    private func record(_ activity: Activity, since began: Duration) {
        host.log("\(activity.rawValue) took \(host.now - began)")
        checkLatency(of: activity, since: began)
        guard let start = host.healthyPhase(at: began)?.lowerBound else { return }
        guard began >= start + Self.adaptationTime || start == .zero else { return }
        latencies.change { $0[activity, default: [:]][start, default: []].append(host.now - began) }
    }

    /// Counts only the time within the phase in which it began, and after the time for adaptation.
    private func checkLatency(of activity: Activity, since began: Duration) {
        if knowsMembers, let since = host.leaderSilentSince, host.now - max(began, since) > Self.failoverTimeMax,
            host.lastChangeOfUsers ?? .zero <= began
        {
            host.violate(
                .available,
                "\(activity.rawValue) took \(host.now - began), until \(host.now - since) after the leader fell silent")
        }
        guard let phase = host.healthyPhase(at: began) else { return }
        let adapted = phase.lowerBound + Self.adaptationTime
        let latency = phase.upperBound - max(began, adapted)
        // Enabling or disabling authentication makes a call log in again, after a pause, also without a fault.
        let limit = activity == .newClient && !knowsMembers ? Self.searchTimeMax : Self.latencyMax
        if latency > limit, host.lastChangeOfUsers ?? .zero <= began {
            host.violate(
                .available,
                "\(activity.rawValue) took \(host.now - began), \(began - phase.lowerBound) after the last change")
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        if let activity = running.value.first { return (.available, "\(activity.rawValue) has not ended") }
        for activity in Activity.allCases {
            let medians = (latencies.value[activity] ?? [:]).filter { $0.value.count >= Self.samplesMin }
                .mapValues { $0.sorted()[$0.count / 2] }
            guard let usual = medians[.zero], activity != .subscription, knowsMembers else { continue }
            for (phase, median) in medians.sorted(by: { $0.key < $1.key }) where median > usual * 2 {
                host.violate(
                    .available, "\(activity.rawValue) takes \(median) in the phase from \(phase), usually \(usual)")
            }
        }
        return nil
    }
}
