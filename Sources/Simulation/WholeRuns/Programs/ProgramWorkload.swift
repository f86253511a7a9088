internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import Workloads

/// Runs the commands that run programs, and stops and starts them as deployments do. The programs are simulated.
final class ProgramWorkload: Workload {
    enum Job: CaseIterable {
        case lock, elect, service, partition, feed, queue, consume

        /// Whether the exit code of its program says that a piece of work is done.
        var isWorker: Bool { [.feed, .queue, .consume].contains(self) }

        /// Whether its program runs once, and decides the exit code.
        var runsOnce: Bool { [.lock, .elect, .service].contains(self) }
    }

    static let survivesRecovery = true
    static let name = "programs"

    let host: WorkloadHost
    /// The programs so far, by what they rely on.
    let programs = Guarded<[String: [(program: SimulatedProgram, command: ProgramCommand)]]>([:])
    /// All runs for items and for batches of the feed.
    let runs = Guarded<[SimulatedProgram]>([])
    /// Whether the cluster has been replaced, which may repeat items and shorten delays.
    let hasRecovered = Guarded(false)
    let consumed: ConsumedMessages
    let committed = CommittedWork()
    private let jobs: [Job]
    private let commands = Guarded((started: 0, running: 0))

    init(_ host: WorkloadHost) {
        self.host = host
        let first = host.choose(below: Job.allCases.count)
        jobs = Job.allCases.enumerated().filter { $0.offset == first || host.choose(below: 3) == 0 }.map(\.element)
        consumed = ConsumedMessages(host)
    }

    func prepare(_ client: HoldfastClient) async throws {
        if jobs.contains(.consume) { try await client.topic(Self.name).configure() }
        guard jobs.contains(.partition) else { return }
        try await client.partitions(of: Self.name).configure(partitions: 7)
        // The workers of the group have a user of their own, with fewer watchers than they need.
        try await retryPreparation { try await client.users.add(Self.name, password: Self.name) }
        try await retryPreparation { try await client.users.addRole(Self.name) }
        try await retryPreparation {
            try await client.users.grantPermission(
                .readAndWrite, on: .prefix("\0holdfast/partition/\(Self.name)/"), to: Self.name)
        }
        try await retryPreparation { try await client.users.grant(Self.name, to: Self.name) }
        var quota = TenantQuota()
        (quota.user, quota.watchers) = (Self.name, 1)
        _ = try await client.change(.quotasSet, quota)
    }

    func work(_ worker: Worker) async throws {
        try await together(
            jobs.map { job in
                { try await worker.takeTurns(every: .milliseconds(500)) { try await self.deploy(job, worker) } }
            })
    }

    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        checkCommittedWork(client)
        guard commands.value.running == 0 else { return (.goesOn, "a command that runs programs has not ended") }
        return try await client.lockStatus(Self.name).holders.isEmpty ? nil : (.goesOn, "a program still has its lock")
    }

    func goOn(with copy: RecoveredCopy?) { hasRecovered.change { $0 = true } }

    private func deploy(_ job: Job, _ worker: Worker) async throws {
        if job == .queue { try await produce(worker) }
        if job == .consume { try await consumed.publish(worker) }
        if job == .feed { _ = try await worker.client.put("\(Self.name)-source", "") }
        let delayEnd = job == .elect && worker.happens(oneIn: 3) ? try await leaveDelay(worker) : nil
        let number = commands.change { commands in
            commands = (commands.started + 1, commands.running + 1)
            return commands.started
        }
        let command = ProgramCommand(job, label: "command-\(number)", delayEnd: delayEnd, worker, self)
        let code = await command.run()
        commands.change { $0.running -= 1 }
        try Task.checkCancellation()
        try await check(command, code: code)
    }

    /// Leaves a lock delay behind, as the crash of an election's winner would, which is rare in a run. Returns the
    /// earliest end of that delay.
    private func leaveDelay(_ worker: Worker) async throws -> Duration? {
        let (client, delay) = (worker.client, Duration.seconds(2))
        let lease = try await client.grantLease(timeToLive: .seconds(3)).id
        let (began, milliseconds) = (host.now, UInt64(delay / .milliseconds(1)))
        do throws(HoldfastError) {
            var request = TakeRequest()
            request.election = Array(Self.name.utf8)
            request.lease = lease.number
            request.tryOnly = true
            request.delayMilliseconds = milliseconds
            _ = try await client.change(.locksTake, request)
            try await client.revoke(lease)
        } catch {
            guard [.taken, .expired, .notFound].contains(error.code) else { throw error }
            return nil
        }
        return began + delay * 0.9
    }

    /// The item is sent twice, with one request ID.
    private func produce(_ worker: Worker) async throws {
        let name = "item-\(worker.draw(below: 1 << 40))"
        for _ in 0..<2 {
            do {
                try await worker.client.queue("\(Self.name)-queue").put(Value(name), id: RequestID(name))
            } catch {
                guard error.code == .requestMismatch else { throw error }
                if !hasRecovered.value { host.violate(.once, "\(name) cannot be sent again: \(error)") }
            }
        }
    }
}
