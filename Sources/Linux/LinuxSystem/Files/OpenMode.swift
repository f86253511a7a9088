internal import CLinux

/// How to open a file. New files get mode 0600. Opening a symbolic link fails.
public enum OpenMode: Sendable {
    case read
    case readWrite
    /// Fails with `exists` if the name is taken.
    case createNew
    /// Opens for reading and writing; creates the file if it is missing.
    case create
    /// Opens for appending (O_APPEND); creates the file if it is missing.
    case append

    var flag: Int32 {
        switch self {
        case .read: Int32(CLINUX_OPEN_READ)
        case .readWrite: Int32(CLINUX_OPEN_READ_WRITE)
        case .createNew: Int32(CLINUX_OPEN_CREATE_NEW)
        case .create: Int32(CLINUX_OPEN_CREATE)
        case .append: Int32(CLINUX_OPEN_APPEND)
        }
    }
}
