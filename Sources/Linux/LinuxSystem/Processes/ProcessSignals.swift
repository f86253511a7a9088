/// What a process does with signals (proc_pid_status(5)). A child that has ended has this state until it is reaped.
public struct ProcessSignals: Sendable {
    private let pending: UInt64
    private let handled: UInt64

    /// Nil if the process is gone, or `/proc` does not show it.
    public init?(pid: Int32) {
        guard let bytes = try? File.open("/proc/\(pid)/status", .read).readAll(bytesMax: 1 << 20) else { return nil }
        let lines = bytes.split(separator: UInt8(ascii: "\n"))
        func mask(_ name: String) -> UInt64? {
            lines.first { $0.starts(with: "\(name):\t".utf8) }.flatMap {
                UInt64(String(decoding: $0.suffix(16), as: UTF8.self), radix: 16)
            }
        }
        guard let pending = mask("ShdPnd"), let caught = mask("SigCgt"), let blocked = mask("SigBlk") else {
            return nil
        }
        (self.pending, handled) = (pending, caught | blocked)
    }

    /// Whether the signal was sent to the process, which has not accepted it yet.
    public func isPending(_ signal: Signal) -> Bool { pending >> (signal.rawValue - 1) & 1 != 0 }

    /// Whether the process has a handler for the signal, or blocks it in order to wait for it.
    public func handles(_ signal: Signal) -> Bool { handled >> (signal.rawValue - 1) & 1 != 0 }
}
