internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// Executes the phases of a run, on the program's first thread.
///
///     start ─► healthy ─► faults ─► heal ─► settle ─► final reads ─► stop
///       └─────────┴─────────┴── Ctrl-C ──┴─────────────────┘ ends the run without a result
final class ChaosRun {
    /// The interval at which signals, members and the fault schedule are checked.
    private static let tick = Duration.milliseconds(10)
    /// The time limit in nanoseconds until all members respond and follow one leader.
    private static let timeLimit: UInt64 = 30_000_000_000

    private let options: RunOptions
    /// Starts the clients. The parameter is the start of the run on the monotonic clock.
    private let runner: (UInt64) throws(SystemError) -> any WorkloadRunner
    /// Creates the injector that damages members instead of the planned faults. The second parameter is the start of the run.
    private let injector: ((ClusterMonitor, UInt64) -> any DamageInjector)?
    private let cluster: ChaosCluster
    private let progress: Progress
    private let signals: SignalDescriptor
    private let evidenceStore = EvidenceStore()
    private var isInterrupted = false
    /// Why the clients could not run, if that has interrupted the run.
    private(set) var failure: String?
    /// The number of the cluster's remarks that have been printed.
    private var remarksReported = 0

    init(
        _ options: RunOptions, _ cluster: ChaosCluster, _ progress: Progress, _ signals: consuming SignalDescriptor,
        runner: @escaping (UInt64) throws(SystemError) -> any WorkloadRunner,
        injector: ((ClusterMonitor, UInt64) -> any DamageInjector)? = nil
    ) {
        self.injector = injector
        self.runner = runner
        self.options = options
        self.cluster = cluster
        self.progress = progress
        self.signals = signals
    }

    /// Fills the history. Returns false if the run was interrupted. After it returns, all members have exited or must be killed.
    func run(_ history: inout History) throws(SystemError) -> Bool {
        let monitor = try ClusterMonitor(cluster.layout)
        defer { monitor.stop() }
        try cluster.heal()
        guard try waitForAgreement(monitor, "waiting for the members to start") else {
            if !isInterrupted {
                history.remarks.append(
                    "invalid run: the members did not follow one leader within \(Seconds.text(Self.timeLimit)) after their start"
                )
            }
            history.remarks += cluster.remarks
            return !isInterrupted
        }
        if options.etcd != nil, let version = monitor.version { history.subject = "etcd \(version)" }
        let origin = Clocks.monotonic()
        progress.restart(at: origin)
        let runner = try runner(origin)
        let isWhole: Bool
        do throws(SystemError) {
            isWhole = try runPhases(&history, runner, monitor, origin: origin)
        } catch {
            runner.stop(reporting: &history)
            throw error
        }
        runner.stop(reporting: &history)
        guard isWhole else { return false }
        begin(.finalReads, &history, runner, origin: origin)
        while try !runner.check(&history) {
            guard try look() else { return false }
            progress.show("waiting for --check")
        }
        if options.workload != .program, try !readEvidence(&history) { return false }
        try cluster.stopAll()
        history.remarks += cluster.remarks
        return true
    }

    private func runPhases(
        _ history: inout History, _ runner: any WorkloadRunner, _ monitor: ClusterMonitor, origin: UInt64
    ) throws(SystemError) -> Bool {
        begin(.healthy, &history, runner, origin: origin)
        guard try wait(milliseconds: options.healthyMilliseconds, runner, monitor) else { return false }
        guard !options.nemeses.isEmpty || injector != nil else { return true }

        let driver = NemesisDriver(options, cluster, monitor, progress, evidenceStore, origin: origin)
        let damage =
            injector?(monitor, origin)
            ?? options.damagePlan.map { DamageDriver($0, cluster, monitor, progress, origin: origin) }
        begin(.faults, &history, runner, origin: origin)
        guard try wait(milliseconds: options.faultMilliseconds, runner, monitor, driver, damage) else { return false }
        begin(.heal, &history, runner, origin: origin)
        try driver.healAll()
        while driver.isBusy || damage?.isWatching == true {
            guard try look(runner) else { return false }
            try driver.tick(phaseStart: 0)
            try damage?.tick(end: 0)
            progress.show(status(runner, monitor) + driver.text)
        }
        history.faults = (driver.records + (damage?.records ?? [])).sorted { $0.start < $1.start }
        history.remarks += options.nemeses.filter(driver.unnoticed.contains).map {
            "\(Verdict.gap)the nemesis \($0.rawValue) had no effect on any member"
        }
        history.damages = damage?.damages ?? []
        history.kills = cluster.kills
        try cluster.heal()
        if try !waitForAgreement(monitor, "waiting for the cluster to recover", runner) {
            guard !isInterrupted else { return false }
            let responding = monitor.responding.map { " m\($0)" }.joined()
            history.remarks.append(
                "the cluster did not recover: \(Seconds.text(Self.timeLimit)) after the last fault not all members follow one"
                    + " leader; responding:\(responding.isEmpty ? " none" : responding)")
        }
        begin(.settle, &history, runner, origin: origin)
        return try wait(milliseconds: options.settleMilliseconds, runner, monitor)
    }

    private func begin(_ phase: Phase, _ history: inout History, _ runner: any WorkloadRunner, origin: UInt64) {
        history.phases.append(PhaseStart(phase, start: Clocks.monotonic() - origin))
        progress.note("phase \(phase.rawValue)")
        runner.begin(phase)
    }

    // MARK: Waiting

    private func wait(
        milliseconds: Int, _ runner: any WorkloadRunner, _ monitor: ClusterMonitor, _ driver: NemesisDriver? = nil,
        _ damage: (any DamageInjector)? = nil
    ) throws(SystemError) -> Bool {
        let start = Clocks.monotonic()
        let end = start + UInt64(milliseconds) * 1_000_000
        while Clocks.monotonic() < end || damage?.isOwing(after: end) == true {
            guard try look(runner) else { return false }
            try driver?.tick(phaseStart: start)
            try damage?.tick(end: end)
            progress.show(status(runner, monitor) + (driver?.text ?? "") + (damage?.text ?? ""))
        }
        return true
    }

    private func waitForAgreement(
        _ monitor: ClusterMonitor, _ text: String, _ runner: (any WorkloadRunner)? = nil
    ) throws(SystemError) -> Bool {
        let start = Clocks.monotonic()
        while !monitor.isAgreed(memberCount: cluster.present.count) {
            guard try look(runner), Clocks.monotonic() - start < Self.timeLimit else { return false }
            progress.show(text)
        }
        return true
    }

    private func readEvidence(_ history: inout History) throws(SystemError) -> Bool {
        let reader = try EvidenceReader(cluster.present, options, after: evidenceStore.pages)
        while !reader.isDone {
            if try !look() { reader.cancel() }
            progress.show(reader.text)
        }
        let (evidence, remarks) = reader.result()
        history.evidence = evidence
        history.remarks += remarks
        return !isInterrupted
    }

    /// Runs one tick. Returns false if the run was interrupted.
    private func look(_ runner: (any WorkloadRunner)? = nil) throws(SystemError) -> Bool {
        Clocks.sleep(Self.tick)
        if try signals.next() != nil { isInterrupted = true }
        try cluster.noticeEnds()
        try runner?.tick()
        if let reason = runner?.failure { (failure, isInterrupted) = (reason, true) }
        for remark in cluster.remarks.dropFirst(remarksReported) { progress.note(remark) }
        remarksReported = cluster.remarks.count
        return !isInterrupted
    }

    private func status(_ runner: any WorkloadRunner, _ monitor: ClusterMonitor) -> String {
        let leader = monitor.leader(among: cluster.running).map { "leader m\($0)" } ?? "no leader"
        return "\(runner.text), \(leader)"
    }
}
