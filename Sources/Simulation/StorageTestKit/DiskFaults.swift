internal import Storage

/// Selects the operation that fails.
public enum FaultTrigger: Hashable, Sendable {
    case never
    case always
    /// One operation fails, after this number of successful ones.
    case once(after: Int)

    public static let next = FaultTrigger.once(after: 0)

    /// Counts an operation; true if it fails.
    mutating func fires() -> Bool {
        switch self {
        case .never: return false
        case .always: return true
        case .once(let others):
            self = others > 0 ? .once(after: others - 1) : .never
            return others <= 0
        }
    }
}

/// The errors that a disk returns.
public struct DiskFaults: Hashable, Sendable {
    /// File flushes fail with EIO. The data that they should have written is dropped, and its pages are marked clean.
    public var flush = FaultTrigger.never
    /// A failed flush writes some of the dirty sectors instead of none.
    public var failedFlushWritesSome = false
    /// Writes and zero-fills fail with EIO and write nothing.
    public var write = FaultTrigger.never
    /// Creating, renaming and deleting files and flushing the directory fail with EIO and change nothing.
    public var metadata = FaultTrigger.never
    /// Reads and listings fail with EIO.
    public var read = FaultTrigger.never
    /// Reads return data with one changed bit. The stored data and the next read are correct.
    public var misread = FaultTrigger.never
    /// Reads return data from another place in the file.
    public var misdirectedRead = FaultTrigger.never
    /// Limits the faults above to operations on these files. Flushing and listing the directory count as ``FileRoles/other``.
    public var roles = FileRoles.all
    /// Operations that would change something fail with EROFS.
    public var isReadOnly = false
    /// Maximum total length of the files, in whole sectors. Beyond it, operations fail with ENOSPC; the part that fits is written.
    public var capacityBytes = Int.max

    public init() {}

    /// Counts the operation and returns its error, if it fails for a reason other than space.
    mutating func rejection(of operation: DiskOperation) -> DiskError? {
        if isReadOnly, let call = Self.changingCall(operation) {
            return DiskError(kind: .other, errno: 30, call: call)
        }
        guard hasTriggers, roles == .all || roles.contains(operation.file.map(FileRoles.init(of:)) ?? .other)
        else { return nil }
        let (fires, call) =
            switch operation {
            case .flush: (flush.fires(), "fdatasync")
            case .write, .zeroFill: (write.fires(), "pwrite")
            case .create: (metadata.fires(), "openat")
            case .rename: (metadata.fires(), "renameat")
            case .delete: (metadata.fires(), "unlinkat")
            case .flushDirectory: (metadata.fires(), "fsync")
            case .list: (read.fires(), "getdents64")
            case .read, .reread: (read.fires(), "pread")
            }
        return fires ? DiskError(kind: .ioError, errno: 5, call: call) : nil
    }

    private var hasTriggers: Bool { flush != .never || write != .never || metadata != .never || read != .never }

    /// How the result of a read can be wrong.
    enum Misreading {
        case bit
        case place
    }

    /// Counts a read of a file and returns how its result is wrong, if it is.
    mutating func misreading(of file: FileName) -> Misreading? {
        guard misread != .never || misdirectedRead != .never,
            roles == .all || roles.contains(FileRoles(of: file))
        else { return nil }
        if misread.fires() { return .bit }
        return misdirectedRead.fires() ? .place : nil
    }

    private static func changingCall(_ operation: DiskOperation) -> String? {
        switch operation {
        case .create: "openat"
        case .zeroFill, .write: "pwrite"
        case .flush: "fdatasync"
        case .rename: "renameat"
        case .flushDirectory: "fsync"
        case .delete: "unlinkat"
        case .list, .read, .reread: nil
        }
    }
}

extension DiskError {
    static let missingFile = DiskError(kind: .notFound, errno: 2, call: "openat")
    static let fullDisk = DiskError(kind: .noSpace, errno: 28, call: "pwrite")
}
