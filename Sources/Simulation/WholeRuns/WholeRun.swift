internal import Determinism
internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI
internal import ResponseChecks
package import Simulation
package import WholeSimulation
package import Workloads

/// A run of the profile `whole`: some of the workloads beside each other, on a cluster with some of the features.
package final class WholeRun: WorkloadSite {
    /// How long the clients may take to finish their work after the cluster has recovered.
    private static let finishingTimeMax = Duration.seconds(90)
    /// The tables of members, and the calls that have entries in them.
    private static let callsOfTables: [(String, [AnyMethod])] = [
        ("watchers", [.watch]), ("subscriptions", [.topicsSubscribe]), ("lock-waits", [.locksWait]),
        ("item-waits", [.queuesWait]),
        ("etcd-lock-waits", [.lock, .electionCampaign, .electionObserve]),
    ]
    /// No workload subscribes to more at once.
    private static let topicsPerSubscriptionMax = 2
    private static let application = HoldfastClient.Configuration.User("application", password: "application")

    let world: WholeWorld
    private let checker: ResponseChecker
    private let recovery = Guarded((isUnderWay: false, hasBegun: false))
    private let composition: RunComposition
    private let releaseClients = Guarded<(@Sendable () -> Void)?>(nil)
    /// True from the moment at which clients begin to wait at points of their calls.
    private let areClientsHeld = Guarded(false)
    package let lastClearOfWaits: Guarded<Duration>? = Guarded(.zero)
    package let sharedEndpoint: SharedEndpoint?
    private let stopping = Guarded(false)
    private let random: Guarded<SplitMix64>

    package static func execute(
        _ options: RunOptions, listener: ((String) -> Void)? = nil, recorder: ((TraceEvent) -> Void)? = nil
    ) -> RunReport {
        var features = MemberFeatures(options, seed: options.seed)
        let composition = RunComposition(options)
        if options.profile != .minority { composition.plan.adjust(&features, for: options) }
        if let bytes = composition.requestBytesMax { features.flags.append("--max-request-bytes=\(bytes)") }
        features.flags += composition.compaction?.flags ?? []
        features.sliceMax = composition.sliceMax
        let checker = ResponseChecker()
        let aimed = options.profile == .whole && options.has(.aimedFaults) ? AimedFaults { WorkloadMix.current } : nil
        let instruments = Instruments(observer: checker, faults: aimed, sliceMax: composition.sliceMax)
        let world = Instruments.$current.withValue(instruments) {
            WholeWorld(options, features: features, hasModels: true, listener: listener, recorder: recorder) {
                try await WholeRun($0, composition, checker).play()
            }
        }
        (checker.run, world.aimedFaults) = (world, aimed)
        return withExtendedLifetime(world) { world.execute() }
    }

    private init(_ world: WholeWorld, _ composition: RunComposition, _ checker: ResponseChecker) {
        (self.checker, sharedEndpoint) = (checker, Self.addSharedEndpoint(to: world))
        (self.world, self.composition, random) = (world, composition, Guarded(world.options.stream(named: "operator")))
    }

    private var plan: OperatorPlan { composition.plan }

    private var isMinorityRun: Bool { world.options.profile == .minority }

    func setRecovering(_ isUnderWay: Bool) {
        recovery.change { $0 = (isUnderWay, true) }
        guard !isUnderWay else { return }
        areClientsHeld.change { $0 = false }
        releaseClients.change { $0.take() }?()
    }

    /// The clients wait at points of their calls until the next recovery has ended.
    func stopClientsAtPoints() async throws {
        areClientsHeld.change { $0 = true }
        let release = try await world.stopClientsAtPoints(seed: random.change { $0.next() })
        releaseClients.change { $0 = release }
    }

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
        if plan == .upgrade { try await Operator(run: self, workloads: workloads).riseToFloor() }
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
        if let setting = composition.compaction { try await checkCompactions(setting) }
        for (table, methods) in Self.callsOfTables {
            try await world.checkNothingRemains(in: table) {
                checker.count(methods) * (table == "subscriptions" ? Self.topicsPerSubscriptionMax : 1)
            }
        }
        try await world.checkMemoryReturns()
        if let left = world.history(at: try world.configuration().endpoints)?.remainderAfterDeletion() {
            violate(.withinLimits, "after everything was deleted and compacted, the store has \(left)")
        }
        if world.history(at: try world.configuration().endpoints)?.canClearCorruptAlarm() == true {
            violate(.sameState, "an operator can clear the CORRUPT alarm of a member whose data differs")
        }
        checker.checkNotApplied()
        if isMinorityRun { try await checkLeaders() }
    }

    private func enableAuthentication(_ client: HoldfastClient) async throws {
        try await retryPreparation { try await client.users.add("root", password: "secret") }
        try await retryPreparation { try await client.users.grant("root", to: "root") }
        if let user = restrictedUser {
            try await retryPreparation { try await client.users.add(user.name, password: user.password) }
            try await retryPreparation { try await client.users.addRole(user.name) }
            for range: KeyRange in [.all, .prefix("\0holdfast/")] {
                try await retryPreparation {
                    try await client.users.grantPermission(.readAndWrite, on: range, to: user.name)
                }
            }
            try await retryPreparation { try await client.users.grant(user.name, to: user.name) }
        }
        try await retryPreparation { try await client.users.enableAuthentication() }
        world.user = .init("root", password: "secret")
    }

    // MARK: WorkloadSite

    package var isStopping: Bool { stopping.value }

    package var isCallerDead: Bool { world.isCallerDead }

    package var pausesOfCaller: Int { world.pausesOfCaller }

    package var isRecovering: Bool { recovery.value.isUnderWay }

    package var now: Duration { world.elapsed }

    package var calmSince: Duration? { isRecovering || areClientsHeld.value ? nil : world.calmSince }

    package var stoppedMembers: Set<String> { recovery.value.hasBegun ? [] : world.stoppedMembers }

    package var timeWithoutQuorum: Duration { world.timeWithoutQuorum }

    package var allowsCompaction: Bool { true }

    package var hasFiles: Bool { true }

    package var hasTinyStore: Bool { plan == .fullStore }
    package var sliceMax: Int { composition.sliceMax }

    package var requestBytesMax: Int? { composition.requestBytesMax }

    package var lastChangeOfUsers: Duration? { world.lastChangeOfUsers }

    package var lastClearOfTokens: Duration? { world.lastClearOfTokens }

    package var restrictedUser: HoldfastClient.Configuration.User? { composition.isRestricted ? Self.application : nil }

    package func keepsPromises(of type: any Workload.Type) -> Bool {
        guard recovery.value.hasBegun else { return true }
        // Tokens and names begin again in a cluster that was rebuilt.
        return plan == .mirrorOfRebuiltSite
            ? type == JournalWorkload.self || type is any ModelWorkload.Type : type.survivesRecovery
    }

    package func healthyPhase(at time: Duration) -> ClosedRange<Duration>? {
        let phases = world.phases
        guard isMinorityRun, let place = phases.lastIndex(where: { $0.began <= time }),
            phases[place].fault?.slowsAllDisks != true
        else { return nil }
        return phases[place].began...(place + 1 < phases.count ? phases[place + 1].began : now)
    }

    package var hasOnlySlowNetwork: Bool {
        if isMinorityRun, case .slowNetwork = world.phases.last?.fault { true } else { false }
    }

    package func seed(named name: String) -> UInt64 {
        var random = world.options.stream(named: name)
        return random.next()
    }

    package func violate(_ promise: Promise, _ finding: String) {
        world.log("open calls: \(checker.openCalls.joined(separator: ", "))")
        world.violate(Invariant(rawValue: promise.rawValue) ?? .test, finding)
    }

    package func log(_ text: @autoclosure () -> String) {
        world.count(.answered)
        world.log(text())
    }

    package func logFailure(_ error: any Error) { world.log("failed: \(error)") }
}

extension WholeWorld: CheckedRun {}
