internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// Runs the cases of the corruption matrix one after the other, on a cluster with active clients.
///
///     resting ─► watching ───► resting ─► … ─► over
///                   └► repairing ─┘
///
/// A member that fails to start has not voted or acknowledged anything since it was killed. So its original file can be restored, and the member is
/// available for later cases.
final class CorruptionDriver: DamageInjector {
    private struct Victim {
        var member: Int
        var file: String
        var damage: FileDamage
        /// The contents of the file before the corruption.
        var original: [UInt8]
        /// The length of the member's log before the restart.
        var logStart: Int
        var finding: DamageResult?
    }

    private struct Watch {
        var item: CorruptionCase
        var victims: [Victim]
        /// When the members were killed, and when they were last started.
        var injected: UInt64
        var started: UInt64
        /// The log index that the members must apply to have caught up.
        var needed: UInt64
    }

    private enum State {
        case resting(until: UInt64)
        case watching(Watch)
        /// Waits for members that had failed to start and now have their original files.
        case repairing(Watch)
        case over
    }

    private enum Step { case plannedFault, copy, wait }

    /// The time limit in nanoseconds until a member has recovered and caught up, or failed to start.
    private static let timeLimit: UInt64 = 60_000_000_000
    /// The time limit in nanoseconds until a file exists that a case needs.
    private static let fileTimeout: UInt64 = 120_000_000_000
    /// Nanoseconds between two cases, and between two checks for files.
    private static let rest: UInt64 = 300_000_000
    /// Nanoseconds after a start in which the monitor may still report data of the previous process.
    private static let staleness: UInt64 = 1_000_000_000

    private let cluster: ChaosCluster
    private let monitor: ClusterMonitor
    private let progress: Progress
    private let origin: UInt64
    private var remaining: [CorruptionCase]
    private var state: State
    /// When a case was last in progress.
    private var lastActive: UInt64
    /// Earlier copies of files, by case and member.
    private var copies: [CorruptionCase: [Int: (name: String, bytes: [UInt8])]] = [:]
    /// Corrupted files, by member. Corrupting a segment again after its repair would lose nothing.
    private var damaged: [Int: Set<String>] = [:]
    private(set) var results: [CorruptionResult] = []
    private(set) var records: [FaultRecord] = []
    let damages: [DamageRecord] = []

    /// - Parameter origin: the start of the run on the monotonic clock.
    init(
        _ cases: [CorruptionCase], _ cluster: ChaosCluster, _ monitor: ClusterMonitor, _ progress: Progress,
        origin: UInt64
    ) {
        remaining = cases
        self.cluster = cluster
        self.monitor = monitor
        self.progress = progress
        self.origin = origin
        lastActive = Clocks.monotonic()
        state = .resting(until: 0)
    }

    var text: String {
        switch state {
        case .resting: ", \(remaining.count) cases left"
        case .watching(let watch), .repairing(let watch): ", \(watch.item)"
        case .over: ""
        }
    }

    var isWatching: Bool {
        switch state {
        case .watching, .repairing: true
        case .resting, .over: false
        }
    }

    func isOwing(after end: UInt64) -> Bool {
        if case .over = state { false } else { true }
    }

    func tick(end: UInt64) throws(SystemError) {
        let now = Clocks.monotonic()
        switch state {
        case .over: break
        case .watching(let watch): try look(watch, now: now)
        case .repairing(let watch): repair(watch, now: now)
        case .resting(let until):
            guard now >= until, monitor.isAgreed(memberCount: cluster.layout.members.count) else { return }
            guard !remaining.isEmpty, now - lastActive < Self.fileTimeout else {
                state = .over
                return
            }
            try begin()
        }
    }

    // MARK: Corruption

    /// Starts a case that is possible now. Cases with a copy come first, because the copy may soon be too old.
    private func begin() throws(SystemError) {
        state = .resting(until: Clocks.monotonic() + Self.rest)
        for item in remaining.filter({ copies[$0] != nil }) + remaining.filter({ copies[$0] == nil }) {
            switch step(of: item) {
            case .wait: continue
            case .copy: return try copy(for: item)
            case .plannedFault: return try inject(item)
            }
        }
    }

    private func step(of item: CorruptionCase) -> Step {
        var step = Step.plannedFault
        for member in item.victims {
            // A file may be removed while the directory is being read, because the member is running.
            guard let contents = try? DataDirectory(cluster.dataPath(of: member)).contents() else { return .wait }
            if item.corruption == .stale {
                guard item.file.copied(in: contents) != nil else { return .wait }
                guard let copy = copies[item]?[member], item.file.mayBeEarlier(copy.name, in: contents) else {
                    return .copy
                }
                if !item.file.isEarlier(copy.name, in: contents) { step = .wait }
            }
            if target(of: item, member, contents) == nil { step = .wait }
        }
        return step
    }

    private func target(of item: CorruptionCase, _ member: Int, _ contents: DirectoryContents) -> String? {
        item.file.name(in: contents).flatMap { name in
            item.file.isSegment && damaged[member]?.contains(name) == true ? nil : name
        }
    }

    /// Copies the current files of the members, which then continue.
    private func copy(for item: CorruptionCase) throws(SystemError) {
        for member in item.victims {
            try cluster.kill(member)
            let directory = try DataDirectory(cluster.dataPath(of: member))
            if let name = item.file.copied(in: try directory.contents()) {
                copies[item, default: [:]][member] = (name, try directory.read(name))
            }
            try cluster.start(member)
        }
    }

    private func inject(_ item: CorruptionCase) throws(SystemError) {
        let injected = Clocks.monotonic()
        for member in item.victims { try cluster.kill(member) }
        var victims: [Victim] = []
        for member in item.victims {
            let directory = try DataDirectory(cluster.dataPath(of: member))
            let contents = try directory.contents()
            let copy = copies[item]?[member]
            guard let file = target(of: item, member, contents),
                item.corruption != .stale || copy.map({ item.file.isEarlier($0.name, in: contents) }) == true
            else { continue }
            let original = try directory.read(file)
            let damage = FileDamage(item, named: file, bytes: original, contents: contents)
            victims.append(
                Victim(
                    member: member, file: file, damage: damage, original: original,
                    logStart: try cluster.logSize(of: member)))
        }
        if victims.count == item.victims.count {
            for victim in victims {
                try DataDirectory(cluster.dataPath(of: victim.member))
                    .suffer(victim.damage, copy: copies[item]?[victim.member]?.bytes ?? [])
                cluster.awaitEnd(of: victim.member)
            }
            copies[item] = nil
            remaining.removeAll { $0 == item }
            state = .watching(
                Watch(
                    item: item, victims: victims, injected: injected, started: Clocks.monotonic(),
                    needed: monitor.committed))
        }
        for member in item.victims { try cluster.start(member) }
    }

    // MARK: Reaction of the members

    private func look(_ watch: Watch, now: UInt64) throws(SystemError) {
        var watch = watch
        for (place, victim) in watch.victims.enumerated() where victim.finding == nil {
            let log = try cluster.log(of: victim.member, from: victim.logStart)
            watch.victims[place].finding =
                DamageResult(
                    watch.item, named: victim.file, log: log, exitCode: cluster.exitCode(of: victim.member),
                    hasCaughtUp: hasCaughtUp(victim.member, watch, now: now))
                ?? (now - watch.started < Self.timeLimit
                    ? nil
                    : DamageResult(
                        .wrong, "it neither recovered nor refused to start within \(Seconds.text(Self.timeLimit))"))
        }
        state = .watching(watch)
        guard watch.victims.allSatisfy({ $0.finding != nil }) else { return }
        for victim in watch.victims {
            let hasEnded = cluster.exitCode(of: victim.member) != nil
            let hasServed = try hasServed(victim)
            cluster.forgetEnd(of: victim.member)
            if hasEnded, victim.finding?.ending == .rejected || !hasServed {
                try DataDirectory(cluster.dataPath(of: victim.member)).restore(victim.file, victim.original)
            } else {
                damaged[victim.member, default: []].insert(victim.file)
            }
            try cluster.start(victim.member)
        }
        watch.started = now
        watch.needed = monitor.committed
        state = .repairing(watch)
    }

    private func hasServed(_ victim: Victim) throws(SystemError) -> Bool {
        MemberLogSummary(try cluster.log(of: victim.member, from: victim.logStart)).isServing
    }

    private func repair(_ watch: Watch, now: UInt64) {
        var watch = watch
        let late = watch.victims.indices.filter { place in
            let victim = watch.victims[place]
            return victim.finding?.ending == .rejected && !hasCaughtUp(victim.member, watch, now: now)
        }
        if !late.isEmpty {
            guard now - watch.started > Self.timeLimit else { return }
            for place in late {
                watch.victims[place].finding = DamageResult(
                    .wrong, "it refused to start, and did not catch up after its original file was restored")
            }
        }
        close(watch, now: now)
    }

    private func hasCaughtUp(_ member: Int, _ watch: Watch, now: UInt64) -> Bool {
        now - watch.started > Self.staleness && monitor.applied(by: member) >= watch.needed
    }

    private func close(_ watch: Watch, now: UInt64) {
        let responses = watch.victims.compactMap { victim in
            victim.finding.map {
                CorruptionResult.Response(member: victim.member, damage: victim.damage.description, finding: $0)
            }
        }
        let result = CorruptionResult(watch.item, responses, start: watch.injected - origin, end: now - origin)
        results.append(result)
        records.append(
            FaultRecord(
                nemesis: .damage, target: .follower, members: watch.item.victims, start: result.start, end: result.end))
        for response in responses {
            progress.note(
                "\(watch.item), m\(response.member): \(response.finding.ending.name), \(response.finding.text)")
        }
        lastActive = now
        state = .resting(until: now + Self.rest)
    }
}
