internal import Determinism
internal import EtcdAPI
package import Holdfast
internal import LinuxSystem
package import Simulation

/// One whole run: the members, the processes of clients and the faults, under the control of a script.
///
/// Unchecked `Sendable`: only tasks of the simulation use it, and they run on one thread.
package final class WholeWorld: @unchecked Sendable {
    package typealias Script = @Sendable (WholeWorld) async throws -> Void

    package let options: RunOptions
    /// The user of clients that are started from now on.
    package var user: HoldfastClient.Configuration.User?
    /// Whether faults that damage a disk or replace a member are left out, because the script replaces all disks.
    package var keepsDisks = false
    /// Whether faults of the network also hit the links of the second site.
    package var disturbsSecondSite = false
    /// Nil if the clients do not report the points of their calls.
    package var aimedFaults: AimedFaults? { didSet { aimedFaults?.world = self } }
    /// How much of the planned time of faults has passed.
    package private(set) var faultNanoseconds: UInt64 = 0

    let kernel: Kernel
    /// Whether each committed entry and the states of the members are checked against models.
    let hasModels: Bool
    package let features: MemberFeatures
    private(set) var members: [MemberService] = []
    private(set) var clients: [ClientService] = []
    /// A cluster of one member, which only the script stops.
    var secondSite: MemberService?
    /// Members and copies that faults have started.
    var extras: [MemberService] = []
    var hasSecondSiteTakenOver = false
    package var recoveries = 0
    private var outages = OutageClock()
    private var calm: Duration?
    private(set) var faults: WholeFaults?
    private var processes: [SimulatedProcess] = []
    private let launches = AsyncStream.makeStream(of: Launch.self)

    private enum Launch: Sendable {
        case process(@Sendable () -> Void)
        case besideScript(@Sendable () async -> Void)
    }
    private var isOver = false
    /// Nil while faults happen.
    private var deadline: Instant?

    /// How long a script may take before its faults, and after them.
    private static let patience = Duration.seconds(300)
    /// The time limit for a recovery after the faults have ended. It covers the longest pause between retransmissions.
    private static let recoveryTimeMax = Duration.seconds(60)
    package static let clientsMax = 40

    /// Call this in the task whose task-local values the processes shall have.
    package init(
        _ options: RunOptions, features: MemberFeatures, hasModels: Bool = false, listener: ((String) -> Void)? = nil,
        recorder: ((TraceEvent) -> Void)? = nil, _ script: @escaping Script
    ) {
        (self.options, self.features, self.hasModels) = (options, features, hasModels)
        kernel = Kernel(options, trace: Trace(listener: listener, recorder: recorder))
        let machines = (1...options.members).map { addMachine("m\($0)") }
        let model = makeModel()
        members = machines.map { MemberService(on: $0, among: machines, features, model, in: self) }
        faults = WholeFaults(self)
        deadline = kernel.now + Self.patience
        let test = start(on: addMachine("test"))
        for machine in machines { test.machine.root.children[machine.name] = machine.root }
        CurrentSimulation.run(kernel) {
            test.task = Task(executorPreference: test) { [self] in
                await withDiscardingTaskGroup { group in
                    group.addTask { await self.play(script) }
                    // Tasks inherit task-local values only from the task that creates them.
                    for await launch in launches.stream {
                        switch launch {
                        case .process(let start): start()
                        case .besideScript(let body): group.addTask(operation: body)
                        }
                    }
                }
                test.task = nil
            }
        }
    }

    /// Runs to the end of the script or to the first violation. Call it once, on a thread that runs no task.
    package func execute() -> RunReport {
        let start = kernel.now
        var (end, hash, counters) = (start, UInt64(0), Counters())
        Escape.observeExecutors()
        CurrentSimulation.run(kernel) {
            for member in members { member.start() }
            countOutages()
            _ = kernel.run { isOver || !kernel.violations.isEmpty || kernel.now > deadline ?? kernel.now }
            if !isOver {
                kernel.violate(
                    .v2, "the test has not ended after \(Self.patience) without faults; let time pass with run(for:)")
            }
            (end, hash, counters) = (kernel.now, kernel.trace.hash, kernel.counters)
            shutDown()
        }
        return RunReport(
            of: options, violations: kernel.violations, counters: counters, traceHash: hash,
            nanoseconds: end.nanoseconds - start.nanoseconds)
    }

    private func play(_ script: Script) async {
        do {
            try await script(self)
        } catch {
            if !isOver { kernel.violate(.test, "the test threw: \(error)") }
        }
        isOver = true
    }

    /// Kills all processes, and waits until they have freed their memory.
    private func shutDown() {
        isOver = true
        for service in services { service.holds += 1 }
        for process in processes { process.kill(isSilent: true) }
        let end = kernel.now + Self.patience
        _ = kernel.run { kernel.now > end || !processes.contains(where: \.isRunning) }
        if let left = processes.first(where: \.isRunning) {
            kernel.violate(.h6, "\(left.machine.name): \(Escape.endlessWait.advice)")
        }
        // Another thread may have ended the last task since the kernel's last step.
        kernel.checkUseFromOutside()
        kernel.dissolve()
        (members, extras, clients, secondSite, faults, processes) = ([], [], [], nil, nil, [])
    }

    // MARK: Machines and processes

    var services: [Service] { members + extras + clients + (secondSite.map { [$0] } ?? []) }

    /// The members that clients use.
    var serving: [MemberService] { secondSite.flatMap { hasSecondSiteTakenOver ? [$0] : nil } ?? members }

    private var isCalm: Bool {
        faults?.isAnyActive == false && serving.allSatisfy { $0.process != nil && !$0.isBeingReplaced }
    }

    private func countOutages() {
        guard !isOver else { return }
        outages.sample(members, election: .nanoseconds(options.electionNanoseconds), at: kernel.now)
        calm = isCalm ? calm ?? elapsed : nil
        kernel.schedule(after: OutageClock.interval) { [weak self] in self?.countOutages() }
    }

    func addMachine(_ name: String) -> Machine {
        let machine = Machine(name, node: kernel.machines.count, options)
        kernel.add(machine)
        return machine
    }

    func start(on machine: Machine) -> SimulatedProcess {
        let process = machine.start(in: kernel)
        processes.removeAll { $0.isDead && !$0.isRunning }
        processes.append(process)
        note(.started, machine, machine.name)
        return process
    }

    /// Gives a process its task.
    func launch(in process: SimulatedProcess, _ body: @escaping @Sendable () async -> Void) {
        launches.continuation.yield(
            .process {
                guard !process.isDead else { return }
                process.task = Task(executorPreference: process) {
                    await body()
                    process.task = nil
                }
            })
    }

    func launchBesideScript(_ body: @escaping @Sendable () async -> Void) {
        launches.continuation.yield(.besideScript(body))
    }

    func note(_ kind: TraceEvent.Kind, _ machine: Machine, _ text: String = "") {
        guard !isOver else { return }
        kernel.log("\(machine.name) \(kind)")
        kernel.trace.record(TraceEvent(kernel.now.nanoseconds, kind, machine.node.position, text))
    }

    // MARK: For scripts and their processes

    /// False on another thread, which must not use the world. The run then fails.
    package var isInside: Bool {
        if CurrentSimulation.system === kernel { return true }
        kernel.noteUseFromOutside()
        return false
    }

    /// The true time since the start of the run, which no machine knows.
    package var elapsed: Duration { kernel.now - Instant(nanoseconds: FaultPlan.firstNanoseconds) }

    /// Whether the calling task belongs to a process that has been killed.
    package var isCallerDead: Bool { kernel.process?.isDead ?? false }

    package var isInjectingFaults: Bool { deadline == nil }

    package var pausesOfCaller: Int {
        kernel.process.map { $0.timesPaused + (aimedFaults?.pauses(in: $0) ?? 0) } ?? 0
    }

    /// Since when no fault has been active, every member has been up, and no connection has waited for a retransmission.
    package var calmSince: Duration? {
        guard isCalm, kernel.stalledUntil <= kernel.now, let calm else { return nil }
        return max(calm, elapsed - (kernel.now - kernel.stalledUntil))
    }

    /// The members that are down or paused. Each element includes the member's counts of starts and pauses, so it
    /// changes if the member runs and stops again.
    package var stoppedMembers: Set<String> {
        let stopped = serving.filter { !$0.isBeingReplaced && !$0.isTemporary && $0.process?.isPaused != false }
        return Set(stopped.map { "\($0.name) after \($0.starts) starts and \($0.process?.timesPaused ?? 0) pauses" })
    }

    /// The phases so far, oldest first.
    package var phases: [FaultPhase] { faults?.phases ?? [] }

    package var timeWithoutQuorum: Duration { outages.total }

    package func violate(_ invariant: Invariant, _ finding: String) {
        guard isInside, !isCallerDead else { return }
        kernel.violate(invariant, finding)
    }

    package func log(_ text: @autoclosure () -> String) {
        guard isInside, !isCallerDead else { return }
        kernel.log("\(kernel.process?.machine.name ?? ""): \(text())")
    }

    package func count(_ counter: Simulation.Counter) { kernel.counters[counter] += 1 }

    /// Starts a program on a machine of its own. It is started again when it was killed, or threw an error about an outage or a loss.
    package func addClient(_ name: String, _ body: @escaping @Sendable (HoldfastClient) async throws -> Void) {
        guard clients.count < Self.clientsMax else {
            return violate(.test, "a simulation has at most \(Self.clientsMax) processes")
        }
        let client = ClientService(on: addMachine(name), in: self, body)
        clients.append(client)
        client.start()
    }

    /// Runs `body` with a client on the machine of the script, which no fault hits.
    package func withClient<Result>(_ body: (HoldfastClient) async throws -> Result) async throws -> Result {
        try await HoldfastClient.connected(with: configuration(), body)
    }

    /// Like `withClient`, but waits until each member has served a write.
    package func withRecoveredCluster<Result>(_ body: (HoldfastClient) async throws -> Result) async throws -> Result {
        for member in serving {
            var configuration = try HoldfastClient.Configuration(endpoints: [member.endpoint])
            (configuration.user, configuration.requestTimeout) = (user, .seconds(2))
            try await HoldfastClient.connected(with: configuration) { client in
                let end = elapsed + Self.recoveryTimeMax
                while true {
                    do {
                        return try await writeLease(with: client)
                    } catch {
                        if elapsed > end { violate(.v5, "\(member.machine.name) does not recover: \(error)") }
                        try await client.clock.sleep(for: .milliseconds(200))
                    }
                }
            }
        }
        return try await withClient(body)
    }

    /// A write that creates no revision. With fewer client IDs than clients, those evict each other's IDs without
    /// end, and nothing promises that a write with a request ID gets through.
    private func writeLease(with client: HoldfastClient) async throws {
        guard options.has(.fewClientIDs) else {
            return try await client.revoke(client.grantLease(timeToLive: .seconds(10)).id)
        }
        let lease = try await client.changeWithoutID(.leaseGrant, LeaseGrantRequest(ttl: 10, id: 0))
        _ = try await client.changeWithoutID(.leaseRevoke, LeaseRevokeRequest(id: lease.id))
    }

    package func configuration() throws -> HoldfastClient.Configuration {
        var configuration = try HoldfastClient.Configuration(endpoints: serving.map(\.endpoint))
        configuration.user = user
        if kernel.trace.listener != nil {
            configuration.hooks.log = { [weak self] entry in
                self?.log(([entry.message] + entry.fields.map { "\($0)=\($1)" }.sorted()).joined(separator: " "))
            }
        }
        return configuration
    }

    /// Lets the next part of the plan happen, and then ends all faults.
    package func injectFaults(for duration: Duration) async throws {
        let nanoseconds = (Instant(nanoseconds: 0) + duration).nanoseconds
        faults?.schedule(planFrom: faultNanoseconds, lasting: nanoseconds)
        (faultNanoseconds, deadline) = (faultNanoseconds + nanoseconds, nil)
        defer { deadline = kernel.now + Self.patience }
        try await HoldfastClock().sleep(for: duration)
        faults?.endAll()
    }
}
