/// A disk operation that the log requests. A disk thread or the simulator carries it out and reports its ID.
///
/// Every operation completes exactly once. Operations after a failed one are carried out all the same. So the log never submits operations together
/// if a later one must not follow a failure: a rename, for example, waits for the completion of its flush.
public enum DiskOperation: Sendable, Equatable {
    /// Creates an empty file. An existing file with that name is truncated.
    case create(OperationID, file: FileName)
    /// Writes `count` zero bytes at `at` and creates the file if necessary. The bytes are written and not only allocated,
    /// so that later flushes have no extents to convert.
    case zeroFill(OperationID, file: FileName, at: Int, count: Int)
    /// Writes all of `bytes` to an existing file and extends it if necessary. The executor continues short writes.
    case write(OperationID, file: FileName, at: Int, bytes: [UInt8])
    /// Makes the file's contents and length durable (fdatasync).
    case flush(OperationID, file: FileName)
    /// Renames the file and replaces any file that has the new name.
    case rename(OperationID, from: FileName, to: FileName)
    /// Makes the file names in the directory durable (fsync of the directory).
    case flushDirectory(OperationID)
    /// Deletes the file. A missing file is reported as `notFound`.
    case delete(OperationID, file: FileName)
    /// Returns the names and lengths of all files, in any order.
    case list(OperationID)
    /// Returns up to `count` bytes from `at`; fewer only at the end of the file.
    case read(OperationID, file: FileName, at: Int, count: Int)
    /// Like `read`, but reads from the disk itself: the page cache is neither used nor filled.
    case reread(OperationID, file: FileName, at: Int, count: Int)

    public var id: OperationID {
        switch self {
        case .create(let id, _), .zeroFill(let id, _, _, _), .write(let id, _, _, _), .flush(let id, _),
            .rename(let id, _, _), .flushDirectory(let id), .delete(let id, _), .list(let id),
            .read(let id, _, _, _), .reread(let id, _, _, _):
            return id
        }
    }

    /// The file of the operation; nil for operations on the directory.
    public var file: FileName? {
        switch self {
        case .create(_, let file), .zeroFill(_, let file, _, _), .write(_, let file, _, _), .flush(_, let file),
            .rename(_, let file, _), .delete(_, let file), .read(_, let file, _, _), .reread(_, let file, _, _):
            return file
        case .flushDirectory, .list:
            return nil
        }
    }
}
