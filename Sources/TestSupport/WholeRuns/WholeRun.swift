internal import Determinism
internal import Holdfast
package import Simulation
internal import WholeSimulation
package import Workloads

/// A run of the profile `whole`: some of the workloads beside each other, on a cluster with some of the features.
package final class WholeRun: WorkloadHost {
    private static let kinds: [any Workload.Type] = [
        RegisterWorkload.self, LockWorkload.self, ElectionWorkload.self, PartitionWorkload.self, QueueWorkload.self,
        BankWorkload.self, TopicWorkload.self, NameWorkload.self, RequestIDWorkload.self, PermissionWorkload.self,
        LeaseWorkload.self, DelayWorkload.self, FeedWorkload.self, AuditWorkload.self, CompactionWorkload.self,
    ]
    /// How long the clients may take to finish their work after the cluster has recovered.
    private static let finishingTimeMax = Duration.seconds(90)

    let world: WholeWorld
    let recovering = Guarded(false)
    private let stopping = Guarded(false)
    private let random: Guarded<SplitMix64>

    package static func execute(
        _ options: RunOptions, listener: ((String) -> Void)? = nil, recorder: ((TraceEvent) -> Void)? = nil
    ) -> RunReport {
        var features = MemberFeatures(options, seed: options.seed)
        var random = SplitMix64.stream(.clients, of: options.seed)
        let recovery = Recovery.draw(&random)
        features.flags += recovery?.flags ?? []
        return WholeWorld(options, features: features, listener: listener, recorder: recorder) { [random] in
            try await WholeRun($0, random).play(recovery)
        }.execute()
    }

    private init(_ world: WholeWorld, _ random: SplitMix64) { (self.world, self.random) = (world, Guarded(random)) }

    private func drawKinds(for recovery: Recovery?) -> [any Workload.Type] {
        // Tokens and names begin again in a cluster that was rebuilt.
        guard recovery != .mirrorOfRebuiltSite else { return [JournalWorkload.self] }
        let fitting = Self.kinds.filter { recovery == nil || $0.survivesRecovery }
        let drawn = random.change { Array($0.shuffled(fitting).prefix($0.within(1...(recovery == nil ? 6 : 3)))) }
        // Everything that clients hold rests on leases, and their workload costs little.
        let always: any Workload.Type = recovery == nil ? LeaseWorkload.self : JournalWorkload.self
        return drawn.filter { $0 != always } + [always]
    }

    private func play(_ recovery: Recovery?) async throws {
        world.keepsDisks = recovery != nil
        let kinds = drawKinds(for: recovery)
        let workloads = kinds.map { $0.init(self) }
        let authenticates =
            kinds.contains { $0.needsAuthentication } || (choose(below: 4) == 0 && recovery?.keepsUsers != false)
        world.log(
            "workloads: \(kinds.map { "\($0)" }.joined(separator: ", ")); recovery: \(recovery.map { "\($0)" } ?? "none")"
        )
        try await world.withRecoveredCluster { client in
            for workload in workloads { try await workload.prepare(client) }
            if authenticates { try await enableAuthentication(client) }
        }
        for number in 1...world.options.clients {
            world.addClient("c\(number)") { client in
                try await together(
                    workloads.map { workload in
                        let worker = Worker("c\(number)", client, seed: self.random.change { $0.next() }, host: self)
                        return { try await workload.work(worker) }
                    })
            }
        }
        let time = Duration.nanoseconds(world.options.faultNanoseconds)
        if let recovery {
            try await Operator(run: self, workloads: workloads).play(recovery, for: time)
        } else {
            try await world.injectFaults(for: time)
        }
        stopping.change { $0 = true }
        try await world.withRecoveredCluster { client in
            let end = world.elapsed + Self.finishingTimeMax
            for workload in workloads { try await finish(workload, by: end, client) }
        }
    }

    private func enableAuthentication(_ client: HoldfastClient) async throws {
        try await client.users.add("root", password: "secret")
        try await client.users.grant("root", to: "root")
        try await client.users.enableAuthentication()
        world.user = .init("root", password: "secret")
    }

    private func finish(_ workload: any Workload, by end: Duration, _ client: HoldfastClient) async throws {
        while true {
            do {
                guard let (promise, finding) = try await workload.unfinished(client) else { return }
                if world.elapsed > end { violate(promise, "\(Self.finishingTimeMax) after the faults: \(finding)") }
            } catch let error as HoldfastError where error.isExplainedByFaults && world.elapsed < end {
                world.log("checks again: \(error)")
            }
            try await client.clock.sleep(for: .milliseconds(500))
        }
    }

    // MARK: WorkloadHost

    package var isStopping: Bool { stopping.value }

    package var isCallerDead: Bool { world.isCallerDead }

    package var pausesOfCaller: Int { world.pausesOfCaller }

    package var isRecovering: Bool { recovering.value }

    package var now: Duration { world.elapsed }

    package var calmSince: Duration? { isRecovering ? nil : world.calmSince }

    package var timeWithoutQuorum: Duration { world.timeWithoutQuorum }

    package func choose(below bound: Int) -> Int { random.change { $0.draw(below: bound) } }

    package func sleepWithoutCancellation(for time: Duration) async { await world.sleepWithoutCancellation(for: time) }

    package func violate(_ promise: Promise, _ finding: String) {
        world.violate(Invariant(rawValue: promise.rawValue) ?? .test, finding)
    }

    package func log(_ text: @autoclosure () -> String) {
        world.count(.answered)
        world.log(text())
    }
}
