internal import Determinism
internal import Holdfast
package import Simulation
internal import WholeSimulation
package import Workloads

/// A run of the profile `whole`: some of the workloads beside each other, on a cluster with some of the features.
package final class WholeRun: WorkloadHost {
    /// How long the clients may take to finish their work after the cluster has recovered.
    private static let finishingTimeMax = Duration.seconds(90)

    let world: WholeWorld
    let recovering = Guarded(false)
    private let plan: OperatorPlan
    private let stopping = Guarded(false)
    private let random: Guarded<SplitMix64>

    package static func execute(
        _ options: RunOptions, listener: ((String) -> Void)? = nil, recorder: ((TraceEvent) -> Void)? = nil
    ) -> RunReport {
        var features = MemberFeatures(options, seed: options.seed)
        var random = SplitMix64.stream(.clients, of: options.seed)
        let plan = options.profile == .minority ? .nothing : OperatorPlan.draw(&random)
        if options.profile != .minority { plan.adjust(&features, &random) }
        let requestBytesMax = plan == .nothing && options.seed % 3 == 1 ? 32_768 : nil
        if let requestBytesMax { features.flags.append("--max-request-bytes=\(requestBytesMax)") }
        return WholeWorld(options, features: features, listener: listener, recorder: recorder) { [random] in
            try await WholeRun($0, plan, random, requestBytesMax: requestBytesMax).play()
        }.execute()
    }

    private init(_ world: WholeWorld, _ plan: OperatorPlan, _ random: SplitMix64, requestBytesMax: Int?) {
        (self.world, self.plan, self.random, self.requestBytesMax) = (world, plan, Guarded(random), requestBytesMax)
    }

    /// Whether every second member rejects requests that the others accept.
    private var hasUnequalLimits: Bool {
        plan == .nothing && !isMinorityRun && requestBytesMax == nil && world.options.seed % 37 == 25
    }

    private var isMinorityRun: Bool { world.options.profile == .minority }

    private func drawKinds(for plan: OperatorPlan) -> [any Workload.Type] {
        if isMinorityRun {
            return [AvailabilityWorkload.self]
                + random.change { $0.shuffled(WorkloadMix.kinds).prefix($0.within(0...2)) }
        }
        if hasUnequalLimits { return [UnequalLimitsWorkload.self, LeaseWorkload.self] }
        // Tokens and names begin again in a cluster that was rebuilt, and etcd has no registries.
        guard plan != .mirrorOfRebuiltSite, plan != .migration else { return [JournalWorkload.self] }
        func fits(_ kind: any Workload.Type) -> Bool {
            (kind.survivesRecovery || !plan.replacesCluster) && !(kind.needsNewestLevel && plan == .upgrade)
                // A tiny store has no room for an audit log.
                && !(kind == AuditWorkload.self && plan == .fullStore)
        }
        let fitting = WorkloadMix.kinds.filter(fits)
        let drawn = random.change {
            Array($0.shuffled(fitting).prefix($0.within(plan.replacesCluster ? 1...3 : 2...8)))
        }
        // Everything that clients hold rests on leases, and their workload costs little.
        let always: any Workload.Type = plan.replacesCluster ? JournalWorkload.self : LeaseWorkload.self
        var choice = SplitMix64.stream(.features, of: ~world.options.seed)
        let light = choice.draw(below: 3) == 0 ? WorkloadMix.lightKinds.filter(fits) : []
        // No stored seed of other workloads has these remainders, so their runs stay the same.
        let hasRegistries = world.options.seed % 14 == 10 || world.options.seed % 15 == 7
        let listings: [any Workload.Type] = [9, 16].contains(world.options.seed % 18) ? [ListingWorkload.self] : []
        let fenced: [any Workload.Type] = world.options.seed % 21 == 13 ? [FencedChangeWorkload.self] : []
        return drawn.filter { $0 != always } + [always] + light + (hasRegistries ? WorkloadMix.registryKinds : [])
            + (listings + fenced).filter(fits) + (plan.replacesCluster ? [SequenceWorkload.self] : [])
    }

    private func play() async throws {
        world.keepsDisks = plan.replacesCluster
        let kinds = drawKinds(for: plan)
        let workloads = WorkloadMix(of: kinds, self)
        let authenticates = kinds.contains { $0.needsAuthentication } || (choose(below: 4) == 0 && plan.keepsUsers)
        world.log("workloads: \(kinds.map { "\($0)" }.joined(separator: ", ")); operator: \(plan)")
        for (place, name) in world.memberNames.enumerated() where hasUnequalLimits && place % 2 == 1 {
            world.restart(name) { $0.flags.append("--max-request-bytes=\(UnequalLimitsWorkload.lowerLimit)") }
        }
        try await world.withRecoveredCluster { client in
            try await workloads.prepare(client)
            if authenticates { try await enableAuthentication(client) }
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

    // MARK: WorkloadHost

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

    package let requestBytesMax: Int?

    package func healthyPhase(at time: Duration) -> ClosedRange<Duration>? {
        let phases = world.phases
        guard isMinorityRun, let place = phases.lastIndex(where: { $0.began <= time }),
            phases[place].fault?.slowsAllDisks != true
        else { return nil }
        return phases[place].began...(place + 1 < phases.count ? phases[place + 1].began : now)
    }

    package func choose(below bound: Int) -> Int { random.change { $0.draw(below: bound) } }

    package func violate(_ promise: Promise, _ finding: String) {
        world.violate(Invariant(rawValue: promise.rawValue) ?? .test, finding)
    }

    package func log(_ text: @autoclosure () -> String) {
        world.count(.answered)
        world.log(text())
    }

    package func logFailure(_ error: any Error) { world.log("failed: \(error)") }
}
