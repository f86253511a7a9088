internal import LinuxSystem
internal import LocalCluster
internal import ChaosCore

/// The clients of the workload `lock`, each in a separate process. Killed clients are restarted, and paused clients are resumed when their time is
/// over.
///
/// The clients pause and kill themselves, so that it happens at the planned moment. Any other exit is recorded in the remarks.
final class LockClients: WorkloadRunner {
    private struct Holder {
        var launch: ChildProgram.Launch
        var process: ChildProgram
        var lifetime = 0
        /// The number of bytes read from the client's log, up to the last complete line.
        var readBytes = 0
        /// When to resume the process, on the monotonic clock.
        var wakeAt: UInt64?
    }

    private let options: RunOptions
    private let origin: UInt64
    private let endpoints: [String]
    private let file: String
    private let environment: [String: String]
    private var holders: [Holder] = []
    private var events: [LockEvent] = []
    private var remarks: [String] = []
    private var holdCount = 0

    /// - Parameters:
    ///   - directory: for the logs of the clients, and for the file with the counter.
    ///   - origin: the start of the run on the monotonic clock.
    init(
        _ options: RunOptions, _ layout: ClusterLayout, in directory: String,
        environment: [String: String], origin: UInt64
    ) throws(SystemError) {
        self.options = options
        self.origin = origin
        self.environment = environment
        endpoints = layout.members.map { "\($0.clientProxyAddress)" }
        file = "\(directory)/count"
        for client in 1...options.clients {
            let launch = launch(client, lifetime: 0, logPath: "\(directory)/c\(client).log")
            holders.append(Holder(launch: launch, process: try ChildProgram(name: "c\(client)", launch)))
        }
    }

    var text: String { "\(holdCount) lock acquisitions" }

    func tick() throws(SystemError) {
        let now = Clocks.monotonic()
        for index in holders.indices {
            try read(index)
            if let wakeAt = holders[index].wakeAt, now >= wakeAt {
                holders[index].wakeAt = nil
                try holders[index].process.resume()
            }
            if let ending = try holders[index].process.poll() { try replace(index, ending) }
        }
    }

    func stop(reporting history: inout History) {
        for index in holders.indices {
            _ = try? holders[index].process.kill()
            let end = Clocks.monotonic() - origin
            do throws(SystemError) {
                try read(index)
            } catch {
                remarks.append("\(error)")
            }
            events.append(LockEvent(client: index + 1, time: end, .died))
        }
        history.holds = events
        history.remarks += remarks
    }

    private func launch(_ client: Int, lifetime: Int, logPath: String) -> ChildProgram.Launch {
        let flags = HolderFlags(
            client: client, lifetime: lifetime, seed: options.seed ?? 0, origin: origin,
            period: 1_000 * options.clients / options.rate, isBroken: options.injectedBug == .fencing, file: file,
            endpoints: endpoints)
        return ChildProgram.Launch(HolderFlags.command, flags.arguments, environment: environment, logPath: logPath)
    }

    /// Starts a new process for a client whose process has ended.
    private func replace(_ index: Int, _ ending: ChildProcess.Ending) throws(SystemError) {
        try read(index)
        if ending != .killed(by: .kill) { remarks.append("client \(index + 1) exited unexpectedly: \(ending)") }
        holders[index].lifetime += 1
        holders[index].wakeAt = nil
        let launch = launch(index + 1, lifetime: holders[index].lifetime, logPath: holders[index].launch.logPath)
        holders[index].process = try ChildProgram(name: "c\(index + 1)", launch)
    }

    /// Reads the new events from the client's log.
    private func read(_ index: Int) throws(SystemError) {
        let log = try File.open(holders[index].launch.logPath, .read)
        let start = holders[index].readBytes
        let bytes = try log.read(max(0, try log.size() - start), at: start)
        guard let end = bytes.lastIndex(of: UInt8(ascii: "\n")) else { return }
        holders[index].readBytes += end + 1
        for line in String(decoding: bytes[..<end], as: UTF8.self).split(separator: "\n") {
            guard let event = LockEvent(line: line) else {
                remarks.append("client \(index + 1): \(line)")
                continue
            }
            events.append(event)
            switch event.kind {
            case .entered: holdCount += 1
            case .stopped(let milliseconds):
                holders[index].wakeAt = origin + event.time + UInt64(milliseconds) * 1_000_000
            default: break
            }
        }
    }
}
