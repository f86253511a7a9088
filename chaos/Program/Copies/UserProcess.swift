internal import Guards
internal import LinuxSystem
internal import LocalCluster

/// A process of the user's program, with all its descendants. They end when this object or `chaos` ends.
///
/// They write to a pipe, because a shell empties a file when it opens `/dev/stderr` with `>`.
final class UserProcess {
    /// The most bytes that one call of ``read()`` returns.
    private static let readBytesMax = 1 << 20
    /// Later output is checked, but not stored.
    private static let logBytesMax = 1 << 30
    /// The time limit for killing, because a process of another user cannot be killed.
    private static let killNanosecondsMax: UInt64 = 5_000_000_000

    let program: GuardedProgram
    private let logPath: String
    private let logStart: Int
    private let output: Pipe
    private let log: File
    private var buffer = [UInt8](repeating: 0, count: 65_536)

    init(_ launch: ChildProgram.Launch) throws(SystemError) {
        let log = try File.open(launch.logPath, .append)
        let nothing = try File.open("/dev/null", .read)
        (logPath, logStart) = (launch.logPath, try log.size())
        var output = try Pipe()
        program = try nothing.withRaw { (input) throws(SystemError) in
            try output.withWriteEnd { (stream) throws(SystemError) in
                try GuardedProgram(
                    path: launch.program, arguments: [launch.program] + launch.arguments,
                    environment: launch.environment.map { "\($0)=\($1)" }.sorted(),
                    streams: .init(input: input, output: stream, error: stream))
            }
        }
        output.closeWriteEnd()
        self.output = output
        self.log = log
    }

    deinit { kill() }

    var lastLogLines: [String] { LogTail.lines(of: logPath, from: logStart, linesMax: 10) }

    /// Returns the new output, and appends it to the log.
    func read() throws(SystemError) -> (bytes: [UInt8], isAll: Bool) {
        var bytes: [UInt8] = []
        while bytes.count < Self.readBytesMax {
            let result = buffer.withUnsafeMutableBytes { chunk in
                Result { () throws(SystemError) in try output.read(into: chunk) }
            }
            guard case .done(let count) = try result.get(), count > 0 else { break }
            bytes += buffer[..<count]
        }
        if !bytes.isEmpty, try log.size() < Self.logBytesMax { try log.write(bytes, at: 0) }
        return (bytes, bytes.count < Self.readBytesMax)
    }

    func send(_ signal: Signal) { program.send(signal) }

    /// Returns the exit code once the first process has ended, and then kills the others.
    func poll() -> Int? {
        guard let code = program.exitCode else { return nil }
        send(.kill)
        return Int(code)
    }

    func kill() {
        // Stops all processes first, so that none reacts to the end of another.
        send(.stop)
        send(.kill)
        let deadline = Clocks.monotonic() + Self.killNanosecondsMax
        while program.hasFamily, Clocks.monotonic() < deadline { Clocks.sleep(.milliseconds(1)) }
    }
}
