public import LinuxSystem

/// A child process that runs this program again: a member, or a client that can be stopped and killed separately.
///
/// Create and use it on a thread that exists as long as the program. The kernel kills the child when the thread that started it
/// ends (``ChildEntry``).
public final class ChildProgram {
    /// The program to start, with its arguments and environment.
    public struct Launch: Hashable, Sendable {
        public var program: String
        /// The arguments without the program's name.
        public var arguments: [String]
        public var environment: [String: String]
        /// The file to which the child's output is appended. Created if it does not exist.
        public var logPath: String

        /// Starts the running program again, even if its file was replaced or deleted since. `command` is a command of ``ChildEntry``.
        public init(
            _ command: String, _ flags: [String], environment: [String: String], logPath: String
        ) {
            self.init(
                program: "/proc/self/exe", arguments: ChildEntry.arguments(command, flags), environment: environment,
                logPath: logPath)
        }

        public init(program: String, arguments: [String], environment: [String: String], logPath: String) {
            self.program = program
            self.arguments = arguments
            self.environment = environment
            self.logPath = logPath
        }
    }

    /// The result of ``stop(within:)``.
    public struct Stopped: Hashable, Sendable {
        public var ending: ChildProcess.Ending
        /// Whether the process was killed, because it had not exited in time.
        public var wasForced: Bool
    }

    public let name: String
    public let logPath: String
    /// Distinguishes the process from later ones with the same PID.
    public let mark: ProcessIdentity
    private let child: ChildProcess
    /// The size of the log file when the process was started.
    private let logStart: Int

    /// - Parameter stream: a descriptor for the child's output, if the caller writes the log.
    public init(name: String, _ launch: Launch, writingTo stream: Int32? = nil) throws(SystemError) {
        self.name = name
        logPath = launch.logPath
        let log = try File.open(launch.logPath, .append)
        logStart = try log.size()
        let nothing = try File.open("/dev/null", .read)
        let environment = launch.environment.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
        let child = try nothing.withRaw { (input) throws(SystemError) in
            try log.withRaw { (output) throws(SystemError) in
                try ChildProcess(
                    path: launch.program, arguments: ["holdfast-\(name)"] + launch.arguments, environment: environment,
                    streams: .init(input: input, output: stream ?? output, error: stream ?? output), ownGroup: true)
            }
        }
        self.child = child
        do throws(SystemError) {
            // The process has not been reaped yet, so its PID cannot have been reused, even if it has already exited.
            mark = ProcessIdentity(pid: child.pid, startedAt: try ProcessStatistics(pid: child.pid).startedAt)
        } catch {
            try child.send(.kill)
            _ = try child.wait()
            throw error
        }
    }

    public var pid: Int32 { child.pid }

    /// Returns how the process ended, and reaps it; nil while it runs.
    public func poll() throws(SystemError) -> ChildProcess.Ending? { try child.poll() }

    /// Nil once the process has ended.
    public var statistics: ProcessStatistics? { mark.statistics }

    public var isPaused: Bool { statistics?.state == "T" }

    // MARK: Signals

    /// Has no effect after the process was reaped.
    public func send(_ signal: Signal) throws(SystemError) { try child.send(signal) }

    /// Suspends the process until ``resume()``.
    public func pause() throws(SystemError) { try child.send(.stop) }

    public func resume() throws(SystemError) { try child.send(.resume) }

    /// Requests the process to exit, even if it is paused, and waits. Kills it if it has not exited in time.
    public func stop(within time: Duration) throws(SystemError) -> Stopped {
        try requestStop()
        if let ending = try waitForEnd(within: time) { return Stopped(ending: ending, wasForced: false) }
        return Stopped(ending: try kill(), wasForced: true)
    }

    /// Requests the process to exit, even if it is paused, without waiting.
    public func requestStop() throws(SystemError) {
        try child.send(.terminate)
        try child.send(.resume)
    }

    /// Kills the process and waits until it has ended.
    @discardableResult
    public func kill() throws(SystemError) -> ChildProcess.Ending {
        try child.send(.kill)
        return try child.wait()
    }

    /// Waits for the process to end; nil if it still runs after this time.
    public func waitForEnd(within time: Duration) throws(SystemError) -> ChildProcess.Ending? {
        let deadline = Deadline(after: time)
        while true {
            if let ending = try child.poll() { return ending }
            guard !deadline.hasPassed else { return nil }
            Deadline.sleep(milliseconds: 5)
        }
    }

    // MARK: Log

    /// The last lines that this process has logged. Excludes the output of earlier processes.
    public func lastLogLines(_ linesMax: Int = 10) -> [String] {
        LogTail.lines(of: logPath, from: logStart, linesMax: linesMax)
    }
}

/// Reads the end of a log file.
public enum LogTail {
    /// The maximum number of bytes to read, however large the file is.
    static let bytesMax = 16_384
    /// Longer lines are truncated.
    static let lineBytesMax = 512

    /// The last lines of the file at or after the offset `start`; empty if the file cannot be read.
    public static func lines(of path: String, from start: Int = 0, linesMax: Int) -> [String] {
        guard let file = try? File.open(path, .read), let size = try? file.size(), size > start else { return [] }
        let offset = max(start, size - bytesMax)
        guard let bytes = try? file.read(size - offset, at: offset) else { return [] }
        return lines(in: bytes, linesMax: linesMax)
    }

    /// The last lines of the text, with control characters replaced by spaces.
    static func lines(in bytes: [UInt8], linesMax: Int) -> [String] {
        let lines = bytes.split(separator: UInt8(ascii: "\n")).suffix(max(0, linesMax))
        return lines.map { line in
            String(decoding: line.prefix(lineBytesMax).map { $0 < 0x20 || $0 == 0x7F ? 0x20 : $0 }, as: UTF8.self)
        }
    }
}
