internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// Damages one member at a time and waits for its reaction.
///
///     resting ─► watching ─► resting ─► … ─► over
///        └ waits for a full segment, and until all members follow one leader
final class DamageDriver {
    private struct Watch {
        var round: DamagePlan.Round
        var member: Int
        var damage: FileDamage
        var before: PriorDamage
        var wasLeader: Bool
        /// When the member was killed, and when it was restarted after the damage.
        var injected: UInt64
        var started: UInt64
        /// The length of the member's log before the restart.
        var logStart: Int
        /// When the member had recovered, and the log index that it must apply to have caught up.
        var whole: (at: UInt64, needed: UInt64)?
    }

    private enum State {
        case resting(until: UInt64)
        case watching(Watch)
        case over
    }

    /// The time limit in nanoseconds until a member has recovered and caught up, or failed to start.
    private static let timeLimit: UInt64 = 30_000_000_000
    /// Nanoseconds at the end of the fault phase in which no optional repair is started, and the time reserved for each member that must fail to
    /// start.
    private static let repairReserve: UInt64 = 5_000_000_000
    private static let rejectionReserve: UInt64 = 3_000_000_000
    /// How much longer the fault phase may last than requested, in nanoseconds. Slow disks may need this.
    private static let overtime: UInt64 = 120_000_000_000

    private let cluster: ChaosCluster
    private let monitor: ClusterMonitor
    private let progress: Progress
    private let origin: UInt64
    private var plan: DamagePlan
    private var rejections: ArraySlice<DamagePlan.Round>
    /// A round that waits for a suitable member.
    private var next: DamagePlan.Round?
    /// Kinds of damage that no member has repaired yet.
    private var owed = Set(DamageKind.repaired)
    private var state = State.resting(until: 0)
    /// Damaged files by member.
    private var damaged: [Int: Set<String>] = [:]
    private(set) var records: [FaultRecord] = []
    private(set) var damages: [DamageRecord] = []

    /// - Parameter origin: the start of the run on the monotonic clock.
    init(_ plan: DamagePlan, _ cluster: ChaosCluster, _ monitor: ClusterMonitor, _ progress: Progress, origin: UInt64) {
        self.plan = plan
        self.cluster = cluster
        self.monitor = monitor
        self.progress = progress
        self.origin = origin
        rejections = plan.rejections[...]
    }

    /// The current damage, for the progress output.
    var text: String {
        guard case .watching(let watch) = state else { return "" }
        return ", \(watch.round.kind.rawValue) m\(watch.member)"
    }

    /// Whether a member's reaction is pending.
    var isWatching: Bool {
        if case .watching = state { true } else { false }
    }

    /// Whether ending the run now would leave something untested, and the run may continue past `end`.
    func isOwing(after end: UInt64) -> Bool {
        if case .over = state { return false }
        return (isWatching || !owed.isEmpty || !rejections.isEmpty) && Clocks.monotonic() < end + Self.overtime
    }

    /// - Parameter end: the planned end of the fault phase on the monotonic clock; 0 starts no further round.
    func tick(end: UInt64) throws(SystemError) {
        let now = Clocks.monotonic()
        switch state {
        case .over: break
        case .watching(let watch): try look(watch, now: now)
        case .resting(let until):
            guard now >= until, end > 0, monitor.isAgreed(memberCount: cluster.alive.count) else { return }
            let rejectionsBegin = end - UInt64(rejections.count) * Self.rejectionReserve
            if owed.isEmpty, now > rejectionsBegin {
                if let rejection = rejections.first, try inject(rejection) { rejections.removeFirst() }
            } else if !owed.isEmpty || now + Self.repairReserve < rejectionsBegin {
                let round = next ?? plan.nextRepair()
                next = try inject(round) ? nil : round
            }
        }
    }

    // MARK: Damage

    /// Returns false if no member has a suitable file.
    private func inject(_ round: DamagePlan.Round) throws(SystemError) -> Bool {
        let running = cluster.running.sorted()
        guard !running.isEmpty else { return false }
        let turn = Int((round.choice >> 8) % UInt64(running.count))
        // Members with the fewest damaged files come first.
        let order = (running[turn...] + running[..<turn]).enumerated().sorted { a, b in
            let left = (damaged[a.element]?.count ?? 0, a.offset)
            return left < (damaged[b.element]?.count ?? 0, b.offset)
        }
        for (_, member) in order where try target(of: round, member) != nil {
            return try inject(round, member)
        }
        return false
    }

    private func target(of round: DamagePlan.Round, _ member: Int) throws(SystemError) -> String? {
        try DataDirectory(cluster.dataPath(of: member)).contents().target(of: round, sparing: damaged[member] ?? [])
    }

    private func inject(_ round: DamagePlan.Round, _ member: Int) throws(SystemError) -> Bool {
        let wasLeader = monitor.leader(among: cluster.running) == member
        let injected = Clocks.monotonic()
        try cluster.kill(member)
        let directory = try DataDirectory(cluster.dataPath(of: member))
        let contents = try directory.contents()
        guard let file = contents.target(of: round, sparing: damaged[member] ?? []),
            let damage = FileDamage(
                round, file: file, bytes: file.isEmpty ? [] : try directory.read(file), contents: contents)
        else {
            try cluster.start(member)
            return false
        }
        try directory.suffer(damage)
        let before = PriorDamage(
            files: damaged[member] ?? [], hasSnapshot: contents.covered > 0,
            nextToLast: contents.segments.dropLast().last)
        damaged[member, default: []].insert(file)
        progress.note("\(round.kind.rawValue) m\(member)\(wasLeader ? " (leader)" : ""): \(damage)")
        let logStart = try cluster.logSize(of: member)
        cluster.awaitEnd(of: member)
        let started = Clocks.monotonic()
        try cluster.start(member)
        state = .watching(
            Watch(
                round: round, member: member, damage: damage, before: before, wasLeader: wasLeader, injected: injected,
                started: started, logStart: logStart))
        return true
    }

    // MARK: Reaction of the member

    private func look(_ watch: Watch, now: UInt64) throws(SystemError) {
        let isLate = now - watch.started > Self.timeLimit
        let logSummary = MemberLogSummary(try cluster.log(of: watch.member, from: watch.logStart))
        let finding = DamageResult(
            watch.round.kind, watch.damage, logSummary, exitCode: cluster.exitCode(of: watch.member),
            before: watch.before)
        switch (finding?.ending, watch.whole) {
        case (nil, _):
            guard isLate else { return }
            let text = "it neither recovered nor refused to start within \(Seconds.text(Self.timeLimit))"
            close(watch, DamageResult(.wrong, text), at: now, now: now)
        case (.rejected?, _), (.wrong?, _):
            if let finding { close(watch, finding, at: now, now: now) }
        case (_, nil):
            var watch = watch
            watch.whole = (now, monitor.committed)
            state = .watching(watch)
        case (_, let whole?):
            if monitor.applied(by: watch.member) >= whole.needed {
                if let finding { close(watch, finding, at: whole.at, now: now) }
            } else if isLate {
                let text = "it did not catch up within \(Seconds.text(Self.timeLimit))"
                close(watch, DamageResult(.wrong, text), at: now, now: now)
            }
        }
    }

    private func close(_ watch: Watch, _ finding: DamageResult, at: UInt64, now: UInt64) {
        records.append(
            FaultRecord(
                nemesis: .damage, target: watch.wasLeader ? .leader : .follower, members: [watch.member],
                start: watch.injected - origin, end: now - origin))
        damages.append(
            DamageRecord(
                kind: watch.round.kind, member: watch.member, damage: watch.damage.description, finding: finding,
                start: watch.started - origin, end: at - origin))
        let time = Seconds.text(at - watch.started, digits: 2)
        let whole = watch.whole == nil ? "" : ", caught up after \(Seconds.text(now - watch.started, digits: 2))"
        progress.note("m\(watch.member) \(finding.ending.name) after \(time)\(whole): \(finding.text)")
        cluster.forgetEnd(of: watch.member)
        if watch.round.kind.result == .rejection {
            cluster.leaveOut(watch.member)
            progress.note(
                "m\(watch.member) stays out for the rest of the run, because it may return only as a new member;"
                    + " \(cluster.alive.count) of \(cluster.layout.members.count) members are up")
        }
        if finding.ending == .unaffected { next = plan.again(watch.round) }
        if finding.ending == .repaired { owed.remove(watch.round.kind) }
        let isEnough = finding.ending == .wrong || (watch.round.kind.result == .rejection && rejections.isEmpty)
        state =
            isEnough
            ? .over : .resting(until: now + UInt64(DamagePlan.rest(after: watch.round)) * 1_000_000)
    }
}
