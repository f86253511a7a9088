internal import CLinux
internal import Glibc

/// A helper that this process has started. A user's program runs under a guard instead: see the module `Guards`.
public final class ChildProcess {
    /// How a child ended.
    public enum Ending: Hashable, Sendable {
        case exited(code: Int32)
        case killed(by: Signal)
    }

    /// Where the child's standard input, output and error go.
    public struct Streams {
        /// Descriptors of this process that become 0, 1 and 2 of the child. They stay open here.
        public var input: Int32
        public var output: Int32
        public var error: Int32

        public init(input: Int32 = 0, output: Int32 = 1, error: Int32 = 2) {
            self.input = input
            self.output = output
            self.error = error
        }
    }

    public let pid: Int32
    /// How the child ended; nil until `poll` or `wait` has found out.
    public private(set) var ending: Ending?

    /// Starts the program at `path`. The first of the `arguments` is the program's own name; the environment has the form `NAME=value`.
    /// Signals are unblocked and have their default actions, but `nohup` is passed on. With `ownGroup`, Ctrl-C in the terminal does not reach the child.
    public init(
        path: String, arguments: [String], environment: [String], streams: Streams = Streams(),
        directory: String? = nil, ownGroup: Bool = false
    ) throws(SystemError) {
        var argumentPointers: [UnsafeMutablePointer<CChar>?] = arguments.map { strdup($0) } + [nil]
        var environmentPointers: [UnsafeMutablePointer<CChar>?] =
            environment.map { strdup(ProgramEnvironment.original(of: $0)) } + [nil]
        defer {
            for pointer in argumentPointers + environmentPointers { free(pointer) }
        }
        var started: Int32 = 0
        let failure = clinux_spawn(
            &started, path, &argumentPointers, &environmentPointers, [streams.input, streams.output, streams.error], 3,
            directory, ownGroup ? 1 : 0)
        guard failure == 0 else { throw SystemError(Errno(rawValue: failure), call: "posix_spawn", subject: path) }
        pid = started
    }

    /// Sends a signal. Does nothing after `poll` or `wait` has returned the end of the child, because its process ID may have been reused.
    ///
    /// - Parameter toGroup: sends the signal to the child's whole process group; only for children started with `ownGroup`.
    public func send(_ signal: Signal, toGroup: Bool = false) throws(SystemError) {
        guard ending == nil else { return }
        _ = try Syscall.perform("kill", on: "\(pid)") { clinux_kill(toGroup ? -pid : pid, signal.rawValue) }
    }

    /// Checks without waiting whether the child has ended.
    public func poll() throws(SystemError) -> Ending? { try wait(blocking: false) }

    /// Waits until the child has ended.
    public func wait() throws(SystemError) -> Ending {
        while true {
            if let ending = try wait(blocking: true) { return ending }
        }
    }

    private func wait(blocking: Bool) throws(SystemError) -> Ending? {
        if let ending { return ending }
        var code: Int32 = 0
        var signal: Int32 = 0
        let ended = try Syscall.perform("waitpid", on: "\(pid)") {
            clinux_wait(pid, blocking ? 1 : 0, &code, &signal)
        }
        guard ended == 1 else { return nil }
        ending = code >= 0 ? .exited(code: code) : .killed(by: Signal(rawValue: signal))
        return ending
    }
}
