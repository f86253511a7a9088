internal import CLinux
internal import Glibc

/// The standard streams. Writes are unbuffered, so a crash loses no output.
public enum Terminal {
    public enum Stream: Int32, Sendable { case output = 1, error = 2 }

    /// Writes everything, even if another process made the stream non-blocking. Returns false if the reader has closed the stream.
    @discardableResult
    public static func write(_ text: String, to stream: Stream) -> Bool {
        var text = text
        return text.withUTF8 { write(UnsafeRawBufferPointer($0), to: stream) }
    }

    @discardableResult
    public static func write(_ bytes: UnsafeRawBufferPointer, to stream: Stream) -> Bool {
        var written = 0
        while written < bytes.count {
            let rest = UnsafeRawBufferPointer(rebasing: bytes[written...])
            let count = Glibc.write(stream.rawValue, rest.baseAddress, rest.count)
            if count >= 0 {
                written += count
                continue
            }
            switch Errno.current {
            case .interrupted: continue
            case .wouldBlock:
                var waiting = pollfd(fd: stream.rawValue, events: Int16(POLLOUT), revents: 0)
                _ = poll(&waiting, 1, 100)
            default: return false
            }
        }
        return true
    }

    /// Reads standard input to its end, or until it has more than `count` bytes. Blocks until then.
    public static func readInput(beyond count: Int) throws(SystemError) -> [UInt8] {
        var bytes: [UInt8] = []
        while bytes.count <= count, case let part = try readArrivedInput(), !part.isEmpty { bytes += part }
        return bytes
    }

    /// Blocks until standard input has bytes, and returns up to 256 KiB of them. At its end it returns none.
    public static func readArrivedInput() throws(SystemError) -> [UInt8] {
        var chunk = [UInt8](repeating: 0, count: 1 << 18)
        while true {
            // Another process may have made a shared pipe or terminal non-blocking.
            var waiting = pollfd(fd: 0, events: Int16(POLLIN), revents: 0)
            guard poll(&waiting, 1, -1) > 0 || errno != EINTR else { continue }
            let count = try Syscall.perform("read", on: "standard input") { read(0, &chunk, chunk.count) }
            return Array(chunk[..<count])
        }
    }

    /// Whether standard input has bytes, or ends, within this time.
    public static func hasInput(withinMilliseconds time: Int32) -> Bool {
        var waiting = pollfd(fd: 0, events: Int16(POLLIN), revents: 0)
        return poll(&waiting, 1, time) > 0
    }

    public static func isTerminal(_ stream: Stream) -> Bool { clinux_is_terminal(stream.rawValue) == 1 }

    /// Returns the columns and rows; nil if the stream is not a terminal.
    public static func size(of stream: Stream) -> (columns: Int, rows: Int)? {
        var columns: Int32 = 0
        var rows: Int32 = 0
        guard clinux_terminal_size(stream.rawValue, &columns, &rows) == 0, columns > 0, rows > 0 else { return nil }
        return (Int(columns), Int(rows))
    }
}

extension Terminal {
    /// Whether standard input is a terminal.
    public static var isInputTyped: Bool { isatty(0) == 1 }

    /// Prints a prompt and reads a line without showing the typed characters.
    ///
    /// - Parameters:
    ///   - device: the terminal to use; by default the process's own terminal, even if the standard streams are redirected.
    ///   - isWanted: called ten times a second. When it returns false, input is shown again and the result is nil.
    /// - Returns: the line without its newline; nil if the input ends first, as after Ctrl-D.
    public static func readSecret(
        _ query: String, from device: String = "/dev/tty", while isWanted: () -> Bool
    ) throws(SystemError) -> [UInt8]? {
        let raw = try Syscall.perform("open", on: device) { open(device, O_RDWR | O_NOCTTY | O_CLOEXEC) }
        return try FileDescriptor(owning: raw).withRaw { (terminal) throws(SystemError) in
            var shown = termios()
            _ = try Syscall.perform("tcgetattr", on: device) { tcgetattr(terminal, &shown) }
            var hidden = shown
            hidden.c_lflag &= ~tcflag_t(ECHO)
            // Input typed before the prompt is kept (TCSADRAIN), because scripts do not wait for the prompt.
            _ = try Syscall.perform("tcsetattr", on: device) { tcsetattr(terminal, TCSADRAIN, &hidden) }
            defer {
                tcsetattr(terminal, TCSADRAIN, &shown)
                emit("\n", on: terminal)
            }
            emit(query, on: terminal)
            return try readLine(terminal, device, while: isWanted)
        }
    }

    /// Reads the first line of standard input, and nothing after it. Returns nil if there is none, or when `isWanted` returns false.
    public static func readFirstLine(while isWanted: () -> Bool) throws(SystemError) -> [UInt8]? {
        try readLine(0, "standard input", while: isWanted)
    }

    private static let lineBytesMax = 1 << 16

    private static func readLine(
        _ terminal: Int32, _ device: String, while isWanted: () -> Bool
    ) throws(SystemError) -> [UInt8]? {
        var line: [UInt8] = []
        var chunk: [UInt8] = [0]
        while isWanted(), line.count < lineBytesMax {
            var waiting = pollfd(fd: terminal, events: Int16(POLLIN), revents: 0)
            guard poll(&waiting, 1, 100) > 0 else { continue }
            let count = try Syscall.perform("read", on: device) { read(terminal, &chunk, chunk.count) }
            guard count > 0 else { return line.isEmpty ? nil : line }
            line += chunk[..<count]
            if line.last == UInt8(ascii: "\n") {
                return Array(line.dropLast(line.dropLast().last == UInt8(ascii: "\r") ? 2 : 1))
            }
        }
        return nil
    }

    private static func emit(_ text: String, on terminal: Int32) {
        _ = text.utf8CString.withUnsafeBytes { Glibc.write(terminal, $0.baseAddress, text.utf8.count) }
    }
}
