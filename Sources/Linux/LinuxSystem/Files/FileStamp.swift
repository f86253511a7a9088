internal import CLinux

/// Identifies a version of a file: the stamp changes when the file is replaced or modified.
public struct FileStamp: Hashable, Sendable {
    /// The file system.
    public let device: UInt64
    private let inode: UInt64
    private let bytes: UInt64
    /// The last change of the contents or the metadata, since 1970.
    private let nanoseconds: UInt64

    /// Also true for a pipe.
    public var isEmpty: Bool { bytes == 0 }

    /// Reads the stamp of the file at `path`; follows symbolic links.
    public init(of path: String) throws(SystemError) {
        var stamp = clinux_stamp()
        _ = try Syscall.perform("stat", on: path) { clinux_file_stamp(path, &stamp) }
        (device, inode, bytes, nanoseconds) = (stamp.device, stamp.file, stamp.bytes, stamp.nanoseconds)
    }
}
