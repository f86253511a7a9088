internal import LinuxSystem

/// Writes permanent lines and one progress line to standard output. A terminal shows the progress in place; other outputs get a line
/// now and then.
final class ProgressLine {
    /// Nanoseconds between two progress lines, on a terminal and elsewhere.
    private static let terminalPeriod: UInt64 = 500_000_000
    private static let plainPeriod: UInt64 = 10_000_000_000

    private let isTerminal = Terminal.isTerminal(.output)
    private let origin = Clocks.monotonic()
    private var lastShown = Clocks.monotonic()
    private var hasLine = false

    /// Writes permanent lines.
    func printLine(_ text: String) {
        Terminal.write((hasLine ? "\r\u{1B}[K" : "") + text + "\n", to: .output)
        hasLine = false
    }

    /// Shows the progress, if enough time has passed since the last time.
    func show(_ text: @autoclosure () -> String) {
        let now = Clocks.monotonic()
        guard now - lastShown >= (isTerminal ? Self.terminalPeriod : Self.plainPeriod) else { return }
        lastShown = now
        let line = "\((now - origin) / 1_000_000_000) s  \(text())"
        guard isTerminal else {
            printLine(line)
            return
        }
        let columns = Terminal.size(of: .output)?.columns ?? 80
        Terminal.write("\r\u{1B}[K\(line.prefix(max(1, columns - 1)))", to: .output)
        hasLine = true
    }
}
