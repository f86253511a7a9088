/// Why a disk operation failed.
public struct DiskError: Error, Hashable, Sendable {
    public enum Kind: UInt8, Hashable, Sendable {
        /// ENOSPC, EDQUOT: a retry can succeed once there is space.
        case noSpace
        /// EIO: the unflushed contents of the file are unknown.
        case ioError
        /// ENOENT.
        case notFound
        /// Any other error, such as EACCES or EROFS.
        case other
    }

    public var kind: Kind
    public var errno: Int32
    /// The system call that failed, such as "fdatasync".
    public var call: String

    public init(kind: Kind, errno: Int32, call: String) {
        self.kind = kind
        self.errno = errno
        self.call = call
    }
}
