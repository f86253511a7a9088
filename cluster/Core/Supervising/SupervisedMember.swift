internal import LinuxSystem

/// One supervised member: its process, or the reason why it is down.
final class SupervisedMember {
    let spec: MemberSpec
    let launch: ChildProgram.Launch
    let watcher: MemberWatcher
    private(set) var process: ChildProgram?
    private var reason = MemberCondition.Reason.notStarted
    /// Whether the current process has responded to a status request.
    private var hasResponded = false

    init(_ spec: MemberSpec, launch: ChildProgram.Launch, _ credentials: Credentials?) throws(SystemError) {
        self.spec = spec
        self.launch = launch
        watcher = try MemberWatcher(spec.name, at: spec.clientAddress, credentials)
    }

    func start() throws(SystemError) {
        hasResponded = false
        watcher.forget()
        process = try ChildProgram(name: spec.name, launch)
    }

    func kill() throws(SystemError) {
        try process?.kill()
        process = nil
        reason = .killed
    }

    /// Detects that the process has ended without a request from here, and returns that process.
    func noticeEnd() throws(SystemError) -> (process: ChildProgram, ending: ChildProcess.Ending)? {
        guard let process, let ending = try process.poll() else { return nil }
        self.process = nil
        switch ending {
        case .exited(let code): reason = .exited(code: code)
        case .killed(let signal): reason = .signal(signal.rawValue)
        }
        return (process, ending)
    }

    /// The member's current state, and its last report if the member is up.
    func look() -> (row: MemberRow, report: MemberReport?) {
        guard let process else {
            return (MemberRow(spec, condition: .down(reason), pid: nil, process: nil, report: nil), nil)
        }
        let statistics = process.statistics
        let report = watcher.report
        let isResponding = report?.hasResponded == true
        hasResponded = hasResponded || isResponding
        let condition: MemberCondition =
            statistics?.state == "T" ? .paused : isResponding ? .up : hasResponded ? .unresponsive : .starting
        return (
            MemberRow(spec, condition: condition, pid: process.pid, process: statistics, report: report),
            condition == .up ? report : nil
        )
    }
}
