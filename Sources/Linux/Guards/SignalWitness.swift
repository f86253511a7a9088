internal import CGuards
internal import Glibc
package import LinuxSystem

/// A process that shows which signals others have sent to a program. The kernel keeps no record of the signals that a
/// program has handled.
///
/// Its command line contains the program's arguments. So it receives what is sent to all processes of a service, and
/// what `pkill -f` sends to the program.
package final class SignalWitness: Sendable {
    private let pid: Int32
    private let socket: Int32

    package init(of command: [String]) throws(SystemError) {
        var socket: Int32 = -1
        let commandLine = ([CGUARDS_WITNESS_NAME] + command).joined(separator: " ")
        pid = try GuardPool.shared.addChild { () throws(SystemError) in
            try Syscall.perform("fork") { cguards_start_witness(commandLine, &socket) }
        }
        self.socket = socket
    }

    /// Which of these signals the witness has received. It blocks all signals, so they stay pending. Nil if the process
    /// is gone.
    package func received(of wanted: [Signal]) -> [Signal]? {
        var signals = cguards_signals()
        return cguards_read_signals(pid, &signals) == 1 ? wanted.filter { $0.isIn(signals.pending) } : nil
    }

    deinit {
        close(socket)
        GuardPool.shared.removeChild(pid)
    }
}
