internal import Determinism
internal import Holdfast
package import Simulation
internal import WholeSimulation
package import Workloads

/// A run of the profile `whole`: some of the workloads beside each other, on a cluster with some of the features.
package final class WholeRun: WorkloadSite {
    /// How long the clients may take to finish their work after the cluster has recovered.
    private static let finishingTimeMax = Duration.seconds(90)

    let world: WholeWorld
    let recovering = Guarded(false)
    private let composition: RunComposition
    private let stopping = Guarded(false)
    private let random: Guarded<SplitMix64>

    package static func execute(
        _ options: RunOptions, listener: ((String) -> Void)? = nil, recorder: ((TraceEvent) -> Void)? = nil
    ) -> RunReport {
        var features = MemberFeatures(options, seed: options.seed)
        let composition = RunComposition(options)
        if options.profile != .minority { composition.plan.adjust(&features, for: options) }
        if let bytes = composition.requestBytesMax { features.flags.append("--max-request-bytes=\(bytes)") }
        return WholeWorld(options, features: features, listener: listener, recorder: recorder) {
            try await WholeRun($0, composition).play()
        }.execute()
    }

    private init(_ world: WholeWorld, _ composition: RunComposition) {
        (self.world, self.composition, random) = (world, composition, Guarded(world.options.stream(named: "operator")))
    }

    private var plan: OperatorPlan { composition.plan }

    private var isMinorityRun: Bool { world.options.profile == .minority }

    /// Draws a decision of the operator.
    func choose(below bound: Int) -> Int { random.change { $0.draw(below: bound) } }

    private func play() async throws {
        world.keepsDisks = plan.replacesCluster
        let workloads = WorkloadMix(of: composition.kinds, self)
        let features = RunFeature.allCases.filter(world.options.has).map(\.rawValue)
        world.log(
            "workloads: \(composition.kinds.map(\.name).joined(separator: ", ")); operator: \(plan.rawValue); features: \(features.joined(separator: ", "))"
        )
        for (place, name) in world.memberNames.enumerated() where composition.hasUnequalLimits && place % 2 == 1 {
            world.restart(name) { $0.flags.append("--max-request-bytes=\(UnequalLimitsWorkload.lowerLimit)") }
        }
        try await world.withRecoveredCluster { client in
            try await workloads.prepare(client)
            if composition.authenticates { try await enableAuthentication(client) }
        }
        for number in 1...world.options.clients {
            world.addClient("c\(number)") { try await workloads.work(as: "c\(number)", $0) }
        }
        try await Operator(run: self, workloads: workloads)
            .play(plan, for: .nanoseconds(world.options.faultNanoseconds))
        stopping.change { $0 = true }
        try await world.withRecoveredCluster { try await workloads.finish(within: Self.finishingTimeMax, $0) }
        try await world.checkMemoryReturns()
        if isMinorityRun { try await checkLeaders() }
    }

    private func enableAuthentication(_ client: HoldfastClient) async throws {
        try await client.users.add("root", password: "secret")
        try await client.users.grant("root", to: "root")
        try await client.users.enableAuthentication()
        world.user = .init("root", password: "secret")
    }

    // MARK: WorkloadSite

    package var isStopping: Bool { stopping.value }

    package var isCallerDead: Bool { world.isCallerDead }

    package var pausesOfCaller: Int { world.pausesOfCaller }

    package var isRecovering: Bool { recovering.value }

    package var now: Duration { world.elapsed }

    package var calmSince: Duration? { isRecovering ? nil : world.calmSince }

    package var timeWithoutQuorum: Duration { world.timeWithoutQuorum }

    package var allowsCompaction: Bool { true }

    package var hasFiles: Bool { true }

    package var hasTinyStore: Bool { plan == .fullStore }

    package var requestBytesMax: Int? { composition.requestBytesMax }

    package func healthyPhase(at time: Duration) -> ClosedRange<Duration>? {
        let phases = world.phases
        guard isMinorityRun, let place = phases.lastIndex(where: { $0.began <= time }),
            phases[place].fault?.slowsAllDisks != true
        else { return nil }
        return phases[place].began...(place + 1 < phases.count ? phases[place + 1].began : now)
    }

    package func seed(named name: String) -> UInt64 {
        var random = world.options.stream(named: name)
        return random.next()
    }

    package func violate(_ promise: Promise, _ finding: String) {
        world.violate(Invariant(rawValue: promise.rawValue) ?? .test, finding)
    }

    package func log(_ text: @autoclosure () -> String) {
        world.count(.answered)
        world.log(text())
    }

    package func logFailure(_ error: any Error) { world.log("failed: \(error)") }
}
