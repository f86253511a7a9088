internal import Glibc

/// While this object exists, the terminal of standard input passes on each key at once, and does not show it.
public final class KeyPresses: Sendable {
    /// The flags that were on before.
    private let cleared: tcflag_t

    /// Nil if standard input is not a terminal, or if the process runs in the background.
    public init?() {
        var settings = termios()
        guard tcgetpgrp(0) == getpgrp(), tcgetattr(0, &settings) == 0 else { return nil }
        cleared = settings.c_lflag & tcflag_t(ICANON | ECHO)
        settings.c_lflag &= ~cleared
        guard tcsetattr(0, TCSANOW, &settings) == 0 else { return nil }
    }

    deinit {
        var settings = termios()
        guard tcgetpgrp(0) == getpgrp(), tcgetattr(0, &settings) == 0 else { return }
        settings.c_lflag |= cleared
        tcsetattr(0, TCSANOW, &settings)
    }

    /// The bytes that were typed since the last call. Does not wait.
    public func take() -> [UInt8] {
        var waiting = pollfd(fd: 0, events: Int16(POLLIN), revents: 0)
        var bytes = [UInt8](repeating: 0, count: 256)
        guard tcgetpgrp(0) == getpgrp(), poll(&waiting, 1, 0) > 0 else { return [] }
        let count = read(0, &bytes, bytes.count)
        return Array(bytes.prefix(max(0, count)))
    }
}
