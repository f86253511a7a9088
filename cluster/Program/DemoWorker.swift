internal import Holdfast
internal import LinuxSystem

/// One worker of `cluster demo`. It does everything at once, and continues after any error.
struct DemoWorker: Sendable {
    private static let timeToLive = Duration.seconds(5)
    private static let group = "demo-shards"
    private static let topic = "demo-events"
    private static let queue: Key = "demo/jobs"

    let number: Int
    let client: HoldfastClient

    private var name: String { "worker-\(number)" }

    static func prepare(_ client: HoldfastClient) async throws {
        try await client.partitions(of: group).createIfMissing(partitions: 12)
        try await client.topic(topic).createIfMissing(keeping: .init(messages: 1_000))
    }

    /// Runs until it is cancelled.
    func run() async {
        let duties: [@Sendable () async throws -> Void] = [holdLock, lead, ownPartitions, processJobs, register, count]
        await withTaskGroup(of: Void.self) { group in
            for duty in duties {
                group.addTask {
                    while !Task.isCancelled {
                        do { try await duty() } catch { report("has an error, and tries again: \(error)") }
                        try? await Task.sleep(for: .seconds(1))
                    }
                }
            }
        }
    }

    private func report(_ text: String) { if !Task.isCancelled { ClusterProgram.emit("\(name) \(text)") } }

    private func holdLock() async throws {
        let label = "\(name) on \(ThisProcess.hostName) pid \(ThisProcess.id)"
        try await client.withLock("demo/report", label: label, timeToLive: Self.timeToLive) { lock in
            report("holds the lock demo/report with token \(lock.token.number)")
            try await client.put("demo/last-report", "by \(name)")
            try await Task.sleep(for: .seconds(4))
        }
    }

    /// The leader adds the jobs.
    private func lead() async throws {
        try await client.campaign(in: "demo/scheduler", announcing: name, timeToLive: Self.timeToLive) { leadership in
            report("leads demo/scheduler with token \(leadership.token.number)")
            for job in 1... {
                try await client.queue(Self.queue).put("job \(job) of \(name)")
                try await Task.sleep(for: .milliseconds(600))
            }
        }
    }

    private func processJobs() async throws {
        try await client.queue(Self.queue).work(timeToLive: Self.timeToLive) { item in
            try await Task.sleep(for: .seconds(1))
            try await client.topic(Self.topic).publish("\(name) has done \(item.value)")
            try await client.put("demo/done/\(name)", item.value)
        }
    }

    private func ownPartitions() async throws {
        try await client.partitions(of: Self.group).join(as: PartitionMember(name), timeToLive: Self.timeToLive) { _ in
            while true { try await Task.sleep(for: .seconds(3_600)) }
        }
    }

    private func register() async throws {
        try await client.withRegistration(of: "services/demo/\(name)", as: "version 1", timeToLive: Self.timeToLive) {
            while true { try await Task.sleep(for: .seconds(3_600)) }
        }
    }

    /// Follows a change feed.
    private func count() async throws {
        try await client.changeFeed("demo-progress", of: .prefix("demo/done/")).follow(timeToLive: Self.timeToLive) {
            _ in
        } apply: { batch, writes in
            writes.put("demo/progress", "revision \(batch.revision)")
        }
    }
}
