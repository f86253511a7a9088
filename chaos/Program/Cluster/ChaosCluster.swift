internal import FaultyNetwork
internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// The members of a run, numbered from 1. Use it only on the program's first thread, because the kernel kills members when the thread that started
/// them ends.
final class ChaosCluster {
    /// The time limit for all members to exit after SIGTERM.
    private static let stopTimeout = Duration.seconds(10)

    let layout: ClusterLayout
    /// The network between the members that can inject faults; nil if they are connected directly.
    let network: (any Network)?
    /// One for each member; empty unless a nemesis of the run needs them.
    let kernels: [FaultyKernel]
    /// Members with a disk fault. They may exit when they detect it.
    var ailing: [Int: FaultyKernel.Disk] = [:]
    /// The commands that start the members.
    private(set) var launches: [ChildProgram.Launch]
    /// The expected result after SIGTERM. etcd cleans up and then ends itself with the signal.
    private let goodEnding: ChildProcess.Ending
    private var processes: [Int: ChildProgram] = [:]
    private var paused: Set<Int> = []
    private let dataPaths: [String]
    /// Members that are not restarted any more.
    private var leftOut: Set<Int> = []
    /// Members that are expected to exit, with the exit code of those that have; 128 and more for a signal.
    private var awaited: [Int: Int?] = [:]
    /// The number of copies made of data directories.
    var copyCount = 0
    /// The number of times that a running member was killed.
    private(set) var kills = 0
    /// Unexpected exits.
    private(set) var remarks: [String] = []

    init(
        _ layout: ClusterLayout, _ options: RunOptions, in directory: borrowing RunDirectory,
        environment: [String: String], network: (any Network)?, kernels: [FaultyKernel], memberFlags: [String]
    ) {
        self.layout = layout
        self.kernels = kernels
        self.network = network
        goodEnding = options.etcd == nil ? .exited(code: 0) : .killed(by: .terminate)
        let timing = MemberTiming(
            heartbeatInterval: RunOptions.heartbeatInterval, electionTimeout: RunOptions.electionTimeout)
        let command = options.etcd == nil ? ChildEntry.serve : ChaosCommand.becomeCommand
        let program = options.etcd.map { [$0, "--logger=zap", "--log-level=warn"] } ?? []
        var launches: [ChildProgram.Launch] = []
        var dataPaths: [String] = []
        for (place, member) in layout.members.enumerated() {
            let kernel = kernels.isEmpty ? [:] : kernels[place].environment
            let dataPath = directory.dataPath(of: member)
            dataPaths.append(dataPath)
            let flags = layout.flags(for: member, dataDirectory: dataPath, timing: timing)
            launches.append(
                .init(
                    command, program + flags + memberFlags, environment: environment.merging(kernel) { $1 },
                    logPath: directory.logPath(of: member)))
        }
        self.launches = launches
        self.dataPaths = dataPaths
    }

    var logPaths: [String] { launches.map(\.logPath) }

    /// Members with a process, paused or not.
    var alive: Set<Int> { Set(processes.keys) }
    /// Members with a process that is not paused.
    var running: Set<Int> { alive.subtracting(paused) }

    /// The members that belong to the cluster, running or not.
    var present: [MemberSpec] { layout.members.filter { !leftOut.contains($0.number) } }

    func pid(of member: Int) -> Int32? { processes[member]?.pid }

    func start(_ member: Int) throws(SystemError) {
        guard processes[member] == nil, !leftOut.contains(member) else { return }
        let start = { () throws(SystemError) in
            let process = try ChildProgram(name: "m\(member)", self.launches[member - 1])
            self.processes[member] = process
            return process.pid
        }
        if let network { try network.settle(at: member, start) } else { _ = try start() }
    }

    func kill(_ member: Int) throws(SystemError) {
        guard let process = processes.removeValue(forKey: member) else { return }
        paused.remove(member)
        let ending = try process.kill()
        if ending == .killed(by: .kill) {
            kills += 1
        } else if awaited[member] == nil, ailing[member] == nil {
            remark(member, ending)
        }
    }

    func pause(_ member: Int) throws(SystemError) {
        guard let process = processes[member] else { return }
        try process.pause()
        paused.insert(member)
    }

    func resume(_ member: Int) throws(SystemError) {
        guard let process = processes[member], paused.remove(member) != nil else { return }
        try process.resume()
    }

    /// Runs `body` while the member is paused. Afterwards the member continues only if it was running before.
    func standingStill(_ member: Int, _ body: () throws(SystemError) -> Void) throws(SystemError) {
        let isRunning = running.contains(member)
        if isRunning { try pause(member) }
        let deadline = Clocks.monotonic() + Self.standstillTimeout
        while isRunning, processes[member]?.isPaused == false, Clocks.monotonic() < deadline {
            Clocks.sleep(.milliseconds(1))
        }
        let result = Result(catching: body)
        if isRunning { try resume(member) }
        try result.get()
    }

    /// The time limit in nanoseconds until all threads of a process have stopped. They stop only at the end of a system call.
    private static let standstillTimeout: UInt64 = 500_000_000

    /// Resumes paused members and restarts stopped ones.
    func heal() throws(SystemError) {
        for member in 1...launches.count {
            try resume(member)
            try start(member)
        }
    }

    /// Detects members that have exited.
    func noticeEnds() throws(SystemError) {
        for (member, process) in processes.sorted(by: { $0.key < $1.key }) {
            guard let ending = try process.poll() else { continue }
            processes[member] = nil
            paused.remove(member)
            if awaited[member] != nil {
                awaited[member] = .some(Self.exitCode(ending))
            } else if ailing[member] == nil {
                remark(member, ending)
            }
        }
    }

    // MARK: Expected exits

    /// Sends SIGTERM, like an operator. Call ``awaitEnd(of:)`` first.
    func requestStop(_ member: Int) throws(SystemError) { try processes[member]?.requestStop() }

    /// Ends the wait for a member that received SIGTERM, and records a remark if its exit code was wrong.
    func forgetGoodEnd(of member: Int) {
        if let code = exitCode(of: member), code != Self.exitCode(goodEnding), ailing[member] == nil {
            remark("m\(member) exited with code \(code) after SIGTERM")
        }
        forgetEnd(of: member)
    }

    /// Expects that the member exits from now on.
    func awaitEnd(of member: Int) { awaited[member] = .some(nil) }

    func forgetEnd(of member: Int) { awaited[member] = nil }

    /// Returns nil while the member is running, or if it is not expected to exit.
    func exitCode(of member: Int) -> Int? { awaited[member] ?? nil }

    /// Removes the member from the run and kills it.
    func leaveOut(_ member: Int) {
        leftOut.insert(member)
        if let process = processes.removeValue(forKey: member) { _ = try? process.kill() }
        paused.remove(member)
    }

    /// Starts a member that was left out, after the other members have added it to the cluster.
    func bringBack(_ member: Int) throws(SystemError) {
        leftOut.remove(member)
        // If a flag is repeated, the last value counts. A data directory that is not empty takes precedence over the flag.
        let flag = "--initial-cluster-state=existing"
        if launches[member - 1].arguments.last != flag { launches[member - 1].arguments.append(flag) }
        try start(member)
    }

    static func exitCode(_ ending: ChildProcess.Ending) -> Int {
        switch ending {
        case .exited(let code): Int(code)
        case .killed(let signal): 128 + Int(signal.rawValue)
        }
    }

    // MARK: Data and logs

    func dataPath(of member: Int) -> String { dataPaths[member - 1] }

    func logSize(of member: Int) throws(SystemError) -> Int {
        try File.open(launches[member - 1].logPath, .read).size()
    }

    /// Returns the part of the member's log after the first `start` bytes.
    func log(of member: Int, from start: Int) throws(SystemError) -> String {
        let file = try File.open(launches[member - 1].logPath, .read)
        return String(decoding: try file.read(max(0, try file.size() - start), at: start), as: UTF8.self)
    }

    /// Sends SIGTERM to all members and waits. Members that do not exit in time are killed and recorded in the remarks.
    func stopAll() throws(SystemError) {
        try noticeEnds()
        for (_, process) in processes { try process.requestStop() }
        let deadline = Clocks.monotonic() + UInt64(Self.stopTimeout.components.seconds) * 1_000_000_000
        while !processes.isEmpty, Clocks.monotonic() < deadline {
            for (member, process) in processes.sorted(by: { $0.key < $1.key }) {
                guard let ending = try process.poll() else { continue }
                processes[member] = nil
                if ending != goodEnding { remark(member, ending) }
            }
            Clocks.sleep(.milliseconds(10))
        }
        for member in processes.keys.sorted() {
            remarks.append("m\(member) did not exit within \(Self.stopTimeout) after SIGTERM and was killed")
        }
        killAll()
    }

    /// Kills all members.
    func killAll() {
        for (_, process) in processes { _ = try? process.kill() }
        processes = [:]
        paused = []
    }

    /// Records an unexpected event.
    func remark(_ text: String) { remarks.append(text) }

    private func remark(_ member: Int, _ ending: ChildProcess.Ending) {
        switch ending {
        case .exited(let code): remarks.append("m\(member) exited unexpectedly with code \(code)")
        case .killed(let signal): remarks.append("m\(member) was ended unexpectedly by signal \(signal.rawValue)")
        }
    }
}
