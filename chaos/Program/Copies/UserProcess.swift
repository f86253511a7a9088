internal import LinuxSystem
internal import LocalCluster

/// A process of the user with all that it starts. They end when this object or `chaos` ends.
///
/// They write to a pipe, because a shell empties a file when it opens `/dev/stderr` with `>`.
final class UserProcess {
    /// The most bytes that one call of ``read()`` returns.
    private static let readBytesMax = 1 << 20
    /// Later output is checked, but not stored.
    private static let logBytesMax = 1 << 30
    /// In nanoseconds.
    private static let surveyInterval: UInt64 = 200_000_000

    let child: ChildProgram
    private var nextSurvey: UInt64 = 0
    private var family: ProcessFamily
    private let killer: KillOnExit
    private let output: Pipe
    private let log: File
    private var buffer = [UInt8](repeating: 0, count: 65_536)

    init(_ name: String, _ launch: ChildProgram.Launch) throws(SystemError) {
        let killer = try KillOnExit()
        let log = try File.open(launch.logPath, .append)
        var output = try Pipe()
        let child = try output.withWriteEnd { (stream) throws(SystemError) in
            try ChildProgram(name: name, launch, writingTo: stream)
        }
        output.closeWriteEnd()
        killer.apply(to: child.pid, toGroup: true)
        self.child = child
        self.killer = killer
        self.output = output
        self.log = log
        family = ProcessFamily(ofLeader: child.pid)
    }

    deinit { kill() }

    /// Kills the processes that have this variable. So it finds daemons, which have left their copy's session and parent.
    static func killAll(withVariable variable: String) {
        let wanted = Array("\0\(variable)\0".utf8)
        for pid in ((try? Directory.open("/proc").items()) ?? []).compactMap({ Int32($0.name) }) {
            let process = ProcessIdentity(of: pid)
            let variables = (try? File.open("/proc/\(pid)/environ", .read).readAll(bytesMax: 1 << 20)) ?? []
            if ([0] + variables).contains(wanted) { process?.kill() }
        }
    }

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

    func send(_ signal: Signal) {
        family.send(signal)
        // A process may have made a new group just before it was stopped.
        if signal == .stop { family.send(signal) }
    }

    /// Returns the exit code once the first process has ended, and then kills the others.
    func poll() throws(SystemError) -> Int? {
        if Clocks.monotonic() >= nextSurvey {
            nextSurvey = Clocks.monotonic() + Self.surveyInterval
            // Sends nothing, but records the processes while their parent still leads to them.
            send(Signal(rawValue: 0))
        }
        guard let ending = try child.poll() else { return nil }
        send(.kill)
        return ChaosCluster.exitCode(ending)
    }

    func kill() {
        send(.stop)
        send(.kill)
        _ = try? child.kill()
    }
}
