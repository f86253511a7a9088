internal import Determinism
internal import Holdfast
package import Simulation
internal import WholeSimulation
package import Workloads

/// A run of the profile `whole`: some of the workloads beside each other, on a cluster with some of the features.
package final class WholeRun: WorkloadHost {
    private static let kinds: [any Workload.Type] = [
        RegisterWorkload.self, LockWorkload.self, ElectionWorkload.self, PartitionWorkload.self, QueueWorkload.self,
        BankWorkload.self, TopicWorkload.self,
    ]
    /// How long the clients may take to finish their work after the cluster has recovered.
    private static let finishingTimeMax = Duration.seconds(90)

    private let world: WholeWorld
    private let stopping = Guarded(false)

    package static func execute(
        _ options: RunOptions, listener: ((String) -> Void)? = nil, recorder: ((TraceEvent) -> Void)? = nil
    ) -> RunReport {
        let features = MemberFeatures(options, seed: options.seed)
        return WholeWorld(options, features: features, listener: listener, recorder: recorder) {
            try await WholeRun($0).play()
        }.execute()
    }

    private init(_ world: WholeWorld) { self.world = world }

    private func play() async throws {
        var random = SplitMix64.stream(.clients, of: world.options.seed)
        let workloads = random.shuffled(Self.kinds).prefix(random.within(1...4)).map { $0.init(self) }
        let authenticates = random.draw(below: 4) == 0
        world.log("workloads: \(workloads.map { "\(type(of: $0))" }.joined(separator: ", "))")
        try await world.withRecoveredCluster { client in
            for workload in workloads { try await workload.prepare(client) }
            if authenticates { try await enableAuthentication(client) }
        }
        let seeds = Guarded(random)
        for number in 1...world.options.clients {
            world.addClient("c\(number)") { client in
                try await together(
                    workloads.map { workload in
                        let worker = Worker("c\(number)", client, seed: seeds.change { $0.next() }, host: self)
                        return { try await workload.work(worker) }
                    })
            }
        }
        try await world.injectFaults(for: .nanoseconds(world.options.faultNanoseconds))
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
            } catch let error as HoldfastError where error.kind == .unavailable && world.elapsed < end {
                world.log("checks again: \(error)")
            }
            try await client.clock.sleep(for: .milliseconds(500))
        }
    }

    // MARK: WorkloadHost

    package var isStopping: Bool { stopping.value }

    package var isCallerDead: Bool { world.isCallerDead }

    package func sleepWithoutCancellation(for time: Duration) async { await world.sleepWithoutCancellation(for: time) }

    package func violate(_ promise: Promise, _ finding: String) {
        world.violate(Invariant(rawValue: promise.rawValue) ?? .test, finding)
    }

    package func log(_ text: @autoclosure () -> String) {
        world.count(.answered)
        world.log(text())
    }
}
