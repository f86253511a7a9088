internal import LinuxSystem

/// Stops several members together: requests all of them to exit, waits, and kills those that have not exited in time.
struct MemberStop {
    /// The time limit for all members together. A member that exits writes nothing that could take longer.
    static let timeLimit = Duration.seconds(10)

    private let processes: [ChildProgram]

    init(_ processes: [ChildProgram]) { self.processes = processes }

    /// Returns whether all members exited on request without an error.
    ///
    /// - Parameter isHurried: whether to stop waiting and kill the remaining members.
    func run(screen: Screen, isHurried: () -> Bool) -> Bool {
        var isClean = true
        for process in processes { try? process.requestStop() }
        var left = processes
        let deadline = Deadline(after: Self.timeLimit)
        while !left.isEmpty, !deadline.hasPassed, !isHurried() {
            left.removeAll { process in
                guard let ending = try? process.poll() else { return false }
                // Being terminated by the requested signal is a regular end as well.
                if ending != .exited(code: 0), ending != .killed(by: .terminate) {
                    isClean = false
                    screen.note("\(process.name) \(EndingText.text(ending)); last lines of \(process.logPath):")
                    for line in process.lastLogLines() { screen.emit("    \(line)") }
                }
                return true
            }
            if !left.isEmpty { Deadline.sleep(milliseconds: 10) }
        }
        for process in left {
            screen.note("\(process.name) did not stop; killing it")
            isClean = false
            _ = try? process.kill()
        }
        return isClean
    }
}
