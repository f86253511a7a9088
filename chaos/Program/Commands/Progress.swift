internal import LinuxSystem
internal import ChaosCore

/// The standard output of a run: permanent lines, and a status line that is updated in place on a terminal.
final class Progress {
    /// Nanoseconds between two status lines, on a terminal and elsewhere.
    private static let terminalPeriod: UInt64 = 500_000_000
    private static let plainPeriod: UInt64 = 5_000_000_000

    private let isTerminal = Terminal.isTerminal(.output)
    private var origin: UInt64
    private var lastShown: UInt64
    private var hasLine = false

    init(origin: UInt64) {
        self.origin = origin
        lastShown = origin
    }

    /// Counts the seconds from this time on, so that they are those of the history.
    func restart(at origin: UInt64) { self.origin = origin }

    /// Writes a permanent line that starts with the seconds since the start of the run.
    func note(_ text: String) {
        let stamp = Seconds.text(Clocks.monotonic() - origin)
        emit(String(repeating: " ", count: max(0, 8 - stamp.count)) + stamp + "  " + text)
    }

    /// Writes permanent lines.
    func emit(_ text: String) {
        Terminal.write((hasLine ? "\r\u{1B}[K" : "") + text + "\n", to: .output)
        hasLine = false
    }

    /// Updates the status line if the last update was long enough ago.
    func show(_ text: @autoclosure () -> String) {
        let now = Clocks.monotonic()
        guard now - lastShown >= (isTerminal ? Self.terminalPeriod : Self.plainPeriod) else { return }
        lastShown = now
        guard isTerminal else {
            note(text())
            return
        }
        let columns = Terminal.size(of: .output)?.columns ?? 80
        let line = "\(Seconds.text(now - origin))  \(text())"
        Terminal.write("\r\u{1B}[K\(line.prefix(max(1, columns - 1)))", to: .output)
        hasLine = true
    }
}
