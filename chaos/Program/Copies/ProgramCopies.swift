internal import Arguments
internal import ChaosCore
internal import FaultyNetwork
internal import LinuxSystem
internal import LocalCluster

/// The clients of the workload `program`: copies of the user's program, their faults, and the final check.
///
/// Each copy reaches the members through ports of its own, so that it can be cut off whichever of its processes connects.
final class ProgramCopies: WorkloadRunner {
    private struct ActiveFault {
        var nemesis: Nemesis
        var copy: ProgramCopy
        /// What the copy held when the fault began.
        var resources: Set<String>
        var end: UInt64
    }

    private static let eventsMax = 2_000_000
    /// All times are in milliseconds.
    private static let holderWait = 3_000
    private static let stopTimeout = 5_000
    private static let checkTimeout = 600_000

    private let commands: UserCommands
    private let layout: ClusterLayout
    private let directory: String
    private let progress: Progress
    private let origin: UInt64
    private let proxy: FaultProxy
    private let copies: [ProgramCopy]
    private var phase = Phase.healthy
    private var events: [ProgramEvent] = []
    private var entries = 0
    private var hasWarned = false
    /// Copies that have exited with an error; nil once a copy has run successfully.
    private var failed: Set<Int>? = []
    private(set) var failure: String?

    private var plan: CopyFaultPlan
    private var next: (fault: CopyFaultPlan.Fault, due: UInt64)?
    private var active: ActiveFault?
    private var checker: (process: UserProcess, deadline: UInt64)?

    init(
        _ options: RunOptions, _ commands: UserCommands, _ layout: ClusterLayout, in directory: String,
        _ progress: Progress, origin: UInt64
    ) throws(SystemError) {
        (self.commands, self.layout, self.directory) = (commands, layout, directory)
        (self.progress, self.origin, plan) = (progress, origin, CopyFaultPlan(options))
        _ = try Directory.create(Self.shared(in: directory))
        var free = PortChoice.addresses(options.copies * layout.memberCount, beside: layout)[...]
        var (routes, copies) = ([FaultProxy.Route](), [ProgramCopy]())
        for copy in 1...options.copies {
            let own = zip(layout.members, free).map { member, entrance in
                FaultProxy.Route(to: member.number, at: member.clientProxyAddress, entrance: entrance, for: -copy)
            }
            (routes, free) = (routes + own, free.dropFirst(own.count))
            let launch = commands.launch(
                commands.program, endpoints: own.map(\.entrance), copy: copy, shared: Self.shared(in: directory),
                logPath: "\(directory)/c\(copy).log")
            copies.append(ProgramCopy(copy, launch, origin: origin))
        }
        (proxy, self.copies) = (try FaultProxy(routes), copies)
        for copy in copies { try copy.start() }
    }

    private static func shared(in directory: String) -> String { "\(directory)/shared" }

    private var now: UInt64 { Clocks.monotonic() - origin }
    private func time(after milliseconds: Int) -> UInt64 { now + UInt64(milliseconds) * 1_000_000 }

    var text: String {
        CountText.text(entries, "entry", "entries")
            + (active.map { ", \($0.nemesis.rawValue) copy \($0.copy.number)" } ?? "")
    }

    func begin(_ phase: Phase) { self.phase = phase }

    func tick() throws(SystemError) {
        for copy in copies { record(try copy.look()) }
        if !hasWarned, let copy = copies.first(where: \.hasPrintedInvalidEnter) {
            hasWarned = true
            progress.note(
                "warning: a line in c\(copy.number).log is ignored, because it is not `enter RESOURCE [NUMBER]`")
        }
        if let active {
            if phase != .faults || now >= active.end { try heal(active) }
        } else if phase == .faults {
            try injectNextFault()
        }
    }

    private func record(_ new: [ProgramEvent]) {
        events += new
        if events.count > Self.eventsMax {
            failure = "the copies have printed more than \(Self.eventsMax) events: use a shorter --time"
        }
        for event in new {
            switch event.kind {
            case .entered(let resource, _):
                // The fault was planned to be long because no holder was known.
                if entries == 0, let fault = active {
                    active?.end = min(fault.end, time(after: CopyFaultPlan.afterHandover))
                }
                (entries, failed) = (entries + 1, nil)
                guard let fault = active, fault.copy.number != event.copy, fault.resources.contains(resource) else {
                    continue
                }
                active?.end = min(fault.end, time(after: CopyFaultPlan.afterHandover))
            case .ended(0): failed = nil
            case .ended(let code?) where phase == .healthy:
                failed?.insert(event.copy)
                guard failed?.count == copies.count else { continue }
                failure =
                    (["every copy has failed before any fault; copy \(event.copy) exited with code \(code):"]
                    + copies[event.copy - 1].lastLogLines).joined(separator: "\n    ")
            default: break
            }
        }
    }

    // MARK: Faults

    private func injectNextFault() throws(SystemError) {
        if next == nil { next = plan.next(knowsHolders: entries > 0).map { ($0, time(after: $0.delay)) } }
        guard let (fault, due) = next, now >= due else { return }
        let running = copies.filter { $0.process != nil }
        let holders = fault.seeksHolder ? running.filter { !$0.inside.isEmpty } : []
        let mayWait = fault.seeksHolder && entries > 0 && now < due + UInt64(Self.holderWait) * 1_000_000
        let candidates = holders.isEmpty && !mayWait ? running : holders
        guard !candidates.isEmpty else { return }
        let copy = candidates[fault.choice % candidates.count]
        let waitsForHandover = fault.nemesis != .kill && !copy.inside.isEmpty && copies.count > 1
        let injected = ActiveFault(
            nemesis: fault.nemesis, copy: copy, resources: waitsForHandover ? copy.inside : [],
            end: time(after: waitsForHandover ? CopyFaultPlan.holderTimeMax : fault.duration))
        let began = now
        switch fault.nemesis {
        case .kill: record(try copy.kill())
        case .pause: copy.process?.send(.stop)
        default: proxy.set(cuts(of: copy))
        }
        (next, active) = (nil, injected)
        note(.faultBegan(fault.nemesis), copy, since: began)
    }

    private func cuts(of copy: ProgramCopy) -> [NetworkLink: LinkCondition] {
        let links = layout.members.flatMap {
            [NetworkLink(from: -copy.number, to: $0.number), NetworkLink(from: $0.number, to: -copy.number)]
        }
        return Dictionary(uniqueKeysWithValues: links.map { ($0, LinkCondition(isCut: true)) })
    }

    private func heal(_ fault: ActiveFault) throws(SystemError) {
        let began = now
        active = nil
        switch fault.nemesis {
        case .kill: try fault.copy.start()
        case .pause: fault.copy.process?.send(.resume)
        default: proxy.set([:])
        }
        note(.faultEnded(fault.nemesis), fault.copy, since: began)
    }

    private func note(_ kind: ProgramEvent.Kind, _ copy: ProgramCopy, since began: UInt64) {
        let event = ProgramEvent(copy: copy.number, from: began, to: now, kind)
        events.append(event)
        progress.note("copy \(copy.number) \(event.text)")
    }

    // MARK: The end

    func stop(reporting history: inout History) {
        do throws(SystemError) {
            for copy in copies {
                copy.process?.send(.terminate)
                copy.process?.send(.resume)
            }
            let deadline = time(after: Self.stopTimeout)
            while copies.contains(where: { $0.process != nil }), now < deadline {
                Clocks.sleep(.milliseconds(10))
                for copy in copies { events += try copy.look(restarts: false) }
            }
            for copy in copies { events += try copy.kill() }
        } catch {
            for copy in copies { copy.process?.kill() }
            history.remarks.append("\(error)")
        }
        proxy.stop()
        history.programEvents = events
    }

    func check(_ history: inout History) throws(SystemError) -> Bool {
        guard let command = commands.check else { return true }
        guard let (process, deadline) = checker else {
            let launch = commands.launch(
                command, endpoints: layout.members.map(\.clientAddress), copy: 0, shared: Self.shared(in: directory),
                logPath: "\(directory)/check.log")
            checker = (try UserProcess(launch), time(after: Self.checkTimeout))
            return false
        }
        let code = process.poll()
        _ = try process.read()
        if let code {
            history.programCheck = ProgramCheck(exitCode: code, lines: process.lastLogLines)
            return true
        }
        guard now >= deadline else { return false }
        process.kill()
        history.remarks.append("--check did not end within \(Self.checkTimeout / 60_000) minutes")
        return true
    }
}
