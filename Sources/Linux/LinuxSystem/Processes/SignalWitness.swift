internal import CLinux
internal import Glibc

/// A process that shows which signals others have sent to a program. The kernel keeps no record of those that a program has handled.
///
/// It has the program's words in its command line. So it gets what is sent to all processes of a service, and what `pkill -f` sends to the program.
public final class SignalWitness: Sendable {
    private let pid: Int32
    private let socket: Int32

    public init(of command: [String]) throws(SystemError) {
        var socket: Int32 = -1
        let commandLine = (["signal-witness"] + command).joined(separator: " ")
        pid = try Syscall.perform("fork") { clinux_start_witness(commandLine, &socket) }
        self.socket = socket
    }

    /// The process blocks all signals, so those that it has been sent stay pending.
    public var signals: ProcessSignals? { ProcessSignals(pid: pid) }

    deinit {
        close(socket)
        while waitpid(pid, nil, 0) < 0, errno == EINTR {}
    }
}
