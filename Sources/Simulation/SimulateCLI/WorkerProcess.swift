internal import LinuxSystem
internal import Simulation

/// A process of this program that executes a worker order, and the progress that it has reported.
final class WorkerProcess {
    private var assignment: Assignment
    private let child: ChildProcess
    private var output: Pipe
    private var error: Pipe
    private var lines = LineBuffer()
    private var errorLines = LineBuffer()
    private var lastError = ""
    /// The worker's CPU time at the first and at the latest poll since its last line, and when that time last
    /// increased.
    private var sinceOutput: (first: UInt64, last: UInt64, roseAt: UInt64)?
    /// Why this process killed the worker; nil if it did not.
    private var forcedEnding: WorkerEnding?

    init(_ order: WorkerOrder) throws(SystemError) {
        assignment = Assignment(order)
        var output = try Pipe()
        var error = try Pipe()
        let nothing = try File.open("/dev/null", .read)
        child = try nothing.withRaw { (input) throws(SystemError) in
            try output.withWriteEnd { (outputEnd) throws(SystemError) in
                try error.withWriteEnd { (errorEnd) throws(SystemError) in
                    try ChildProcess(
                        path: "/proc/self/exe",
                        arguments: ["simulate"] + SimulateCommand.arguments(for: order, parent: ThisProcess.id),
                        environment: order.environment,
                        streams: .init(input: input, output: outputEnd, error: errorEnd), ownGroup: true)
                }
            }
        }
        output.closeWriteEnd()
        error.closeWriteEnd()
        self.output = output
        self.error = error
    }

    var order: WorkerOrder { assignment.order }

    /// Watches both streams; each event carries `data`.
    func watch(with poll: borrowing EventPoll, data: UInt64) throws(SystemError) {
        try output.withRaw { (raw) throws(SystemError) in try poll.add(raw, .readable, data: data) }
        try error.withRaw { (raw) throws(SystemError) in try poll.add(raw, .readable, data: data) }
    }

    func stopWatching(with poll: borrowing EventPoll) {
        output.withRaw { poll.remove($0) }
        error.withRaw { poll.remove($0) }
    }

    // MARK: Output

    /// Reads the available output.
    func listen() throws(SystemError) -> [WorkerLine] {
        for line in errorLines.take(try Self.read(error)) where !line.isEmpty { lastError = line }
        var received: [WorkerLine] = []
        for text in lines.take(try Self.read(output)) {
            sinceOutput = nil
            do throws(WorkerLine.Malformed) {
                let line = try WorkerLine(text)
                assignment.received(line)
                received.append(line)
            } catch {
                try end(.babbled(text))
            }
        }
        return received
    }

    /// Nanoseconds of CPU time that the worker has used since its last line, or the time for which it has used none,
    /// whichever is longer. So a busy machine does not make a worker look hung.
    func silence() -> UInt64 {
        let now = Clocks.monotonic()
        let used = (try? ProcessStatistics(pid: child.pid))?.processorNanoseconds ?? 0
        var seen = sinceOutput ?? (used, used, now)
        if used > seen.last { (seen.last, seen.roseAt) = (used, now) }
        sinceOutput = seen
        return max(seen.last - seen.first, now - seen.roseAt)
    }

    private static func read(_ pipe: borrowing Pipe) throws(SystemError) -> [UInt8] {
        var bytes: [UInt8] = []
        var failure: SystemError?
        withUnsafeTemporaryAllocation(byteCount: 1 << 16, alignment: 1) { buffer in
            do throws(SystemError) {
                while case .done(let count) = try pipe.read(into: buffer), count > 0 { bytes += buffer[..<count] }
            } catch {
                failure = error
            }
        }
        if let failure { throw failure }
        return bytes
    }

    // MARK: End

    /// Kills the worker, unless that was done before.
    func end(_ reason: WorkerEnding) throws(SystemError) {
        guard forcedEnding == nil else { return }
        forcedEnding = reason
        try child.send(.kill)
    }

    /// Nil while the worker runs. After its exit: its last output, the run that was lost with it, and the order for the
    /// seeds that it did not start.
    func poll() throws(SystemError) -> (received: [WorkerLine], lost: RunReport?, rest: WorkerOrder?)? {
        guard let ending = try child.poll() else { return nil }
        let received = try listen()
        if !errorLines.unfinished.isEmpty { lastError = errorLines.unfinished }
        let how: WorkerEnding =
            switch ending {
            case .exited(let code): .exited(code: code)
            case .killed(let signal): .killed(signal: signal.description)
            }
        if forcedEnding == .dismissed { return (received, nil, nil) }
        let (lost, rest) = assignment.ended(forcedEnding ?? how, lastError: lastError)
        return (received, lost, rest)
    }

    /// Kills the worker and waits for its exit.
    func kill() {
        try? end(.dismissed)
        _ = try? child.wait()
    }
}
