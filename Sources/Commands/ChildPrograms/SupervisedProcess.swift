package import LinuxSystem

/// A running program that relies on something that this process holds, with the processes that it has started.
package protocol SupervisedProcess: Sendable {
    func send(_ signal: Signal, to receivers: SignalReceivers)

    /// Sends SIGTERM to the program and its descendants, unless they have had it. Many programs take a second one as the request to skip their clean-up.
    func dismiss()

    /// Waits for the end of the program itself, also in a cancelled task, and returns the exit code that a shell would report.
    func exitCode() async throws -> Int32

    /// After the end of the program: whether one of its descendants still runs.
    var hasChildren: Bool { get }

    /// Waits until ``hasChildren`` is false, also in a cancelled task.
    func waitForChildren() async

    /// Lets its descendants run on as daemons, which no longer count for ``hasChildren`` and get no signal.
    func releaseChildren()

    /// Whether the program itself may survive the signal and choose its exit code: now, or after its end when it ended.
    func handles(_ signal: Signal) -> Bool

    /// After the end of all its processes: what they have written to standard output, with ``ProgramStart/capturesOutput``.
    func output() async throws -> [UInt8]

    /// The same in parts, with ``ProgramStart/spoolsOutput``. Empty at the end.
    func output(at offset: Int, atMost count: Int) throws -> [UInt8]
}

extension SupervisedProcess {
    package func output() -> [UInt8] { [] }
    package func output(at offset: Int, atMost count: Int) -> [UInt8] { [] }
}

/// A stand-in for a program that starts no process.
package protocol ChildlessProcess: SupervisedProcess {}

extension ChildlessProcess {
    package var hasChildren: Bool { false }
    package func waitForChildren() {}
    package func releaseChildren() {}
}

/// Whether a signal was sent to all processes of the command, as by systemd, or to all with the words of the program, as by `pkill -f`.
package enum Broadcast: Hashable, Sendable {
    case absent
    case seen(Signal)
    /// The launcher has no process that would have noticed it.
    case unknown
}

package enum SignalReceivers: Hashable, Sendable {
    /// The program itself, but not what it has started.
    case program
    case all
    /// The same, without those that the terminal has reached.
    case programOutsideOwnGroup, allOutsideOwnGroup
}

/// Starts programs: as child processes, or in a simulation.
package protocol ProgramLauncher: Sendable {
    func start(_ program: ProgramStart) throws -> any SupervisedProcess

    /// The stop signal that a witness process has got. The command never signals that process, so the signal came from outside.
    var broadcast: Broadcast { get }

    /// Stops this process as Ctrl-Z does, and returns when it continues.
    func suspendThisProcess()
    /// Whether this process runs under another of these commands.
    var isNested: Bool { get }

    /// Tells the commands around this one that their work was cut short, which a script between them may hide.
    func reportLoss()

    /// The time since a command below this one has last called ``reportLoss()``.
    func takeAgeOfInnerLoss() -> Duration?
}

extension ProgramLauncher {
    package var broadcast: Broadcast { .unknown }
    package var isNested: Bool { false }
    package func takeAgeOfInnerLoss() -> Duration? { nil }
    package func reportLoss() {}
}

package struct ProgramStart: Sendable {
    /// The program and its arguments.
    package var command: [String]
    /// In addition to those of this process.
    package var variables: [String: String]
    /// Nil for the standard input of this process.
    package var input: [UInt8]?
    /// Whether it stays in the process group of this process, so that it can read from the terminal and gets Ctrl-C.
    package var sharesTerminal: Bool
    /// Whether its standard output goes to ``SupervisedProcess/output()``, instead of that of this process.
    package var capturesOutput = false
    /// The same for ``SupervisedProcess/output(at:atMost:)``, which has no limit.
    package var spoolsOutput = false

    package init(command: [String], variables: [String: String], input: [UInt8]? = nil, sharesTerminal: Bool = false) {
        (self.command, self.variables, self.input, self.sharesTerminal) = (command, variables, input, sharesTerminal)
    }
}
