internal import CLinux

/// Makes the kernel kill a child, or its process group, when this process ends in any way, or when this value is destroyed.
///
/// It is a pipe with signal-driven I/O (fcntl(2), `O_ASYNC`) whose signal is SIGKILL. Nothing is ever written, but when one end is closed the
/// other one reports that. `PR_SET_PDEATHSIG` would not do: it follows the thread that started the child, and misses the child's children.
public struct KillOnExit: ~Copyable, Sendable {
    private let pipe: Pipe

    /// Create it before the child, so that a failure leaves no child behind.
    public init() throws(SystemError) { pipe = try Pipe() }

    /// - Parameter toGroup: only for a child that was started with `ownGroup`.
    public borrowing func apply(to pid: Int32, toGroup: Bool) { setOwner(toGroup ? -pid : pid) }

    public borrowing func cancel() { setOwner(0) }

    var ends: (read: Int32, write: Int32) { (pipe.withRaw { $0 }, pipe.withWriteEnd { $0 }) }

    /// On both ends, because the kernel may close them in any order. Has no effect on a kernel without signal-driven I/O for pipes.
    private borrowing func setOwner(_ owner: Int32) {
        pipe.withRaw { clinux_kill_on_event($0, owner) }
        pipe.withWriteEnd { clinux_kill_on_event($0, owner) }
    }
}
