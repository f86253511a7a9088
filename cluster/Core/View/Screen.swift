internal import LinuxSystem

/// The standard output of a long-running program: permanent lines and, on a terminal, a table below them that is redrawn.
final class Screen {
    private let isTerminal: Bool
    private let start: UInt64
    /// The number of table lines currently at the bottom of the screen.
    private var tableLines = 0
    private var shown: [String] = []

    init() {
        isTerminal = Terminal.isTerminal(.output)
        start = Clocks.monotonic()
    }

    /// The width of the terminal; nil if the output is not a terminal, so that lines may have any length.
    var columns: Int? { isTerminal ? Terminal.size(of: .output)?.columns : nil }

    /// Prints permanent lines.
    func emit(_ text: String) {
        Terminal.write(wipe() + text + "\n" + shown.map { $0 + "\n" }.joined(), to: .output)
        tableLines = shown.count
    }

    /// Prints a permanent line after the number of seconds since the start.
    func note(_ text: String) { emit("\(Self.stamp(Clocks.monotonic() - start))  \(text)") }

    /// Replaces the table on the terminal. Does nothing if the output is not a terminal.
    func show(_ lines: [String]) {
        guard isTerminal, lines != shown else { return }
        Terminal.write(wipe() + lines.map { $0 + "\n" }.joined(), to: .output)
        shown = lines
        tableLines = lines.count
    }

    /// Removes the table.
    func clear() { show([]) }

    /// The control sequence that moves the cursor to the first line of the table and deletes everything from there.
    private func wipe() -> String {
        guard tableLines > 0 else { return "" }
        return "\u{1B}[\(tableLines)A\r\u{1B}[J"
    }

    /// Seconds with one decimal place, rounded down.
    static func seconds(_ nanoseconds: UInt64) -> String {
        let tenths = nanoseconds / 100_000_000
        return "\(tenths / 10).\(tenths % 10) s"
    }

    private static func stamp(_ nanoseconds: UInt64) -> String {
        let text = seconds(nanoseconds)
        return String(repeating: " ", count: max(0, 9 - text.count)) + text
    }
}
