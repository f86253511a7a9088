internal import LinuxSystem

/// Describes how a process ended.
enum EndingText {
    static func text(_ ending: ChildProcess.Ending) -> String {
        switch ending {
        case .exited(let code): "exited with code \(code)"
        case .killed(.kill): "was killed (signal \(Signal.kill.rawValue))"
        case .killed(let signal): "was terminated by signal \(signal.rawValue)"
        }
    }
}
