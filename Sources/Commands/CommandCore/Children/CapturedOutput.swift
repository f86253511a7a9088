internal import Glibc
internal import Holdfast
internal import LinuxSystem
internal import Synchronization

/// Collects the standard output of a program through a pipe.
///
/// A file would be truncated when the program opens `/dev/stdout`, and would not show whether a process still writes.
final class CapturedOutput: Sendable {
    /// More than any cluster accepts in one request.
    private static let bytesMax = 64 << 20
    /// How long a process that the command does not wait for, such as a daemon, may keep the pipe open.
    private static let closingTime = Duration.seconds(1)

    private struct State {
        var bytes: [UInt8] = []
        var size = 0
        var hasEnded = false
        var isUnreadable = false
    }

    private let pipe: Mutex<Pipe>
    private let state = Mutex(State())
    private let readEnd: Int32
    /// Valid until ``closeWriteEnd()``.
    let writeEnd: Int32

    init() throws(SystemError) {
        let pipe = try Pipe()
        readEnd = pipe.withRaw { $0 }
        writeEnd = pipe.withWriteEnd { $0 }
        self.pipe = Mutex(pipe)
        try DetachedThread.start(name: "program-output") { [self] in
            while !readAvailable() {
                var source = pollfd(fd: readEnd, events: Int16(POLLIN), revents: 0)
                _ = poll(&source, 1, -1)
            }
        }
    }

    /// Call it when the program has the write end, or could not be started.
    func closeWriteEnd() { pipe.withLock { $0.closeWriteEnd() } }

    /// Call it when the processes of the program have ended or were released.
    func whole() async throws -> [UInt8] {
        let clock = HoldfastClock()
        let deadline = clock.now + Self.closingTime
        while !readAvailable() {
            guard clock.now < deadline else {
                throw Self.notStored(
                    "a process that it has left running still has that output open. "
                        + "Let the program wait for that process, or redirect the output of the process")
            }
            try await clock.sleep(for: .milliseconds(10))
        }
        let state = state.withLock { $0 }
        guard !state.isUnreadable else { throw Self.notStored("it cannot be read") }
        guard state.size <= Self.bytesMax else { throw Self.notStored("it has \(state.size) bytes") }
        return state.bytes
    }

    private static func notStored(_ reason: String) -> CommandError {
        CommandError("the output of the program is not stored, because \(reason)")
    }

    /// Does not wait. Returns whether the output has ended.
    private func readAvailable() -> Bool {
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        return state.withLock { state in
            // The second read finds the end that follows the last bytes.
            for _ in 0..<2 where !state.hasEnded {
                let count = read(readEnd, &buffer, 1 << 16)
                if count < 0, errno != EAGAIN, errno != EINTR { state.isUnreadable = true }
                state.hasEnded = count == 0 || state.isUnreadable
                state.size += max(count, 0)
                if count > 0, state.size <= Self.bytesMax { state.bytes += buffer[..<count] }
            }
            return state.hasEnded
        }
    }
}
