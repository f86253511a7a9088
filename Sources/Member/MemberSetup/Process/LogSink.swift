package import LinuxSystem
package import ServerConfiguration
internal import Synchronization

/// An open output of the log. A line that cannot be written is lost.
///
/// Another thread writes, because one stalled collector could otherwise freeze all members.
package final class LogSink: Sendable {
    /// Further lines are dropped.
    private static let waitingBytesMax = 4 << 20

    private let file: File?
    private let stream: Terminal.Stream?
    /// Nil while no thread writes.
    private let waiting = Mutex<[UInt8]?>(nil)

    package init(_ output: LogOutput) throws(SystemError) {
        stream = output == .standardOutput ? .output : output == .standardError ? .error : nil
        if case .file(let path) = output { file = try File.open(path, .append) } else { file = nil }
    }

    package func write(_ line: [UInt8]) {
        let wasIdle = waiting.withLock { waiting in
            guard let count = waiting?.count else {
                waiting = line
                return true
            }
            if count < Self.waitingBytesMax { waiting? += line }
            return false
        }
        guard wasIdle else { return }
        if (try? DetachedThread.start(name: "log") { self.writeWaiting() }) == nil { writeWaiting() }
        // Wait briefly for the write, so that a crash does not usually lose the lines before it.
        flush(milliseconds: 10)
    }

    /// Waits until all lines are written, but no longer than this.
    package func flush(milliseconds: UInt64) {
        let end = Clocks.monotonic() + milliseconds * 1_000_000
        while waiting.withLock({ $0 != nil }), Clocks.monotonic() < end { Clocks.sleep(.microseconds(50)) }
    }

    private func writeWaiting() {
        while case let lines = waiting.withLock({ Self.take(from: &$0) }), !lines.isEmpty {
            // The offset of a file that is open for appending does not matter.
            try? file?.write(lines, at: 0)
            if let stream { _ = lines.withUnsafeBytes { Terminal.write($0, to: stream) } }
        }
    }

    private static func take(from waiting: inout [UInt8]?) -> [UInt8] {
        defer { waiting = waiting?.isEmpty == false ? [] : nil }
        return waiting ?? []
    }
}
