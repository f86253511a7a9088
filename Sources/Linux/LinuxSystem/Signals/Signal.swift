internal import CLinux
internal import Glibc

/// A signal of the operating system.
public struct Signal: RawRepresentable, Hashable, Sendable, CustomStringConvertible {
    public var rawValue: Int32

    public init(rawValue: Int32) { self.rawValue = rawValue }

    public static let hangup = Signal(rawValue: SIGHUP)
    public static let interrupt = Signal(rawValue: SIGINT)
    public static let quit = Signal(rawValue: SIGQUIT)
    public static let kill = Signal(rawValue: SIGKILL)
    public static let terminate = Signal(rawValue: SIGTERM)
    public static let stop = Signal(rawValue: SIGSTOP)
    /// Ctrl-Z.
    public static let suspend = Signal(rawValue: SIGTSTP)
    /// A process in the background reads from its terminal, or changes its settings.
    public static let backgroundRead = Signal(rawValue: SIGTTIN)
    public static let backgroundWrite = Signal(rawValue: SIGTTOU)
    public static let resume = Signal(rawValue: SIGCONT)
    public static let user1 = Signal(rawValue: SIGUSR1)
    public static let user2 = Signal(rawValue: SIGUSR2)
    public static let alarm = Signal(rawValue: SIGALRM)
    public static let windowChange = Signal(rawValue: SIGWINCH)
    /// A child has ended or stopped.
    public static let child = Signal(rawValue: SIGCHLD)
    /// A process that does not handle it ignores it.
    public static let urgent = Signal(rawValue: SIGURG)

    public static let realTime = (__libc_current_sigrtmin()...__libc_current_sigrtmax()).map(Signal.init)

    /// The signal's name as in a shell, or its number.
    public var description: String {
        switch self {
        case .hangup: "SIGHUP"
        case .interrupt: "SIGINT"
        case .quit: "SIGQUIT"
        case .suspend: "SIGTSTP"
        case .alarm: "SIGALRM"
        case .windowChange: "SIGWINCH"
        case .kill: "SIGKILL"
        case .terminate: "SIGTERM"
        case .stop: "SIGSTOP"
        case .resume: "SIGCONT"
        case .user1: "SIGUSR1"
        case .user2: "SIGUSR2"
        case .urgent: "SIGURG"
        default: "signal \(rawValue)"
        }
    }

    /// Makes a write to a pipe without a reader return an error instead of ending the process. Programs call this once at startup.
    public static func ignoreBrokenPipe() { _ = clinux_ignore_broken_pipe() }

    /// Stops this process as Ctrl-Z does, although it handles that signal. Returns when it continues.
    public static func suspendThisProcess() { clinux_suspend() }

    /// Ends this process as if it did not handle the signal. Returns only in process 1.
    public func endThisProcess() { clinux_end_by(rawValue) }

    /// Sends the signal to the calling thread.
    public func raise() { _ = clinux_raise(rawValue) }
}
