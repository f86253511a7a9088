/// A system call failed for a reason outside this program.
public struct SystemError: Error, Hashable, Sendable, CustomStringConvertible {
    public var errno: Errno
    /// The name of the call, for example `fdatasync`.
    public var call: String
    /// What the call was applied to, for example a path or an address; empty if that adds no information.
    public var subject: String

    public init(_ errno: Errno, call: String, subject: String = "") {
        self.errno = errno
        self.call = call
        self.subject = subject
    }

    /// For example `open /var/lib/holdfast/wal: Permission denied (13)`.
    public var description: String {
        subject.isEmpty ? "\(call): \(errno)" : "\(call) \(subject): \(errno)"
    }

    /// Whether the disk is full or a quota is exhausted. The member then rejects writes and retries; it does not exit.
    public var isOutOfSpace: Bool { errno == .noSpace || errno == .quotaExceeded }
}
