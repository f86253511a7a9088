package import LinuxSystem
internal import Observability
package import Storage
internal import Synchronization

/// Executes disk operations in one directory. Each is complete before the next of its lane begins. Can be used from several threads.
package final class DiskExecutor: Sendable {
    private let directory: Directory
    private let files = Mutex<[FileName: OpenFile]>([:])
    /// Locked once for each write and flush, by the thread that has just waited for the disk.
    private let times = Mutex(LogTimes())

    private final class OpenFile: Sendable {
        let file: File
        init(_ file: consuming File) { self.file = file }
    }

    package init(_ directory: consuming Directory) { self.directory = directory }

    /// `handedOverAt` is the monotonic time since which the operations have waited.
    package func perform(_ operations: [DiskOperation], handedOverAt: UInt64 = Clocks.monotonic()) -> [DiskCompletion] {
        operations.map { operation in
            do throws(SystemError) {
                return try perform(operation, handedOverAt)
            } catch {
                return .failed(operation.id, DiskError(error))
            }
        }
    }

    private func perform(_ operation: DiskOperation, _ handedOverAt: UInt64) throws(SystemError) -> DiskCompletion {
        switch operation {
        case .create(_, let name):
            forget(name)
            let file = try directory.open(name.rawValue, .create)
            try file.truncate(to: 0)
            remember(OpenFile(file), as: name)
        case .zeroFill(_, let name, let offset, let count):
            try open(name, .create).file.zeroFill(count, at: offset)
        case .write(let id, let name, let offset, let bytes):
            let open = try open(name, .readWrite)
            let began = Clocks.monotonic()
            try open.file.write(bytes, at: offset)
            if id.lane == .log { times.withLock { $0.wrote(bytes.count, from: began, to: Clocks.monotonic()) } }
        case .flush(let id, let name):
            let open = try open(name, .readWrite)
            let began = Clocks.monotonic()
            try open.file.flushData()
            if id.lane == .log {
                times.withLock { $0.flushed(from: began, to: Clocks.monotonic(), handedOverAt: handedOverAt) }
            }
        case .rename(_, let from, let to):
            forget(from)
            forget(to)
            // Close the earlier segments, which are flushed by the time a new one gets its name. A long log would
            // otherwise keep many files open.
            if to.isSegment { files.withLock { $0 = $0.filter { !$0.key.isSegment } } }
            try directory.rename(from.rawValue, to: to.rawValue)
        case .flushDirectory:
            try directory.flush()
        case .delete(_, let name):
            forget(name)
            try directory.remove(name.rawValue)
        case .list(let id):
            let files = try directory.items().filter { $0.kind == .file && $0.name != Self.lockName }
            return .listed(id, files.map { FileInfo(name: FileName($0.name), bytes: $0.size) })
        case .read(let id, let name, let offset, let count):
            return .read(id, try open(name, .read).file.read(count, at: offset))
        case .reread(let id, let name, let offset, let count):
            return .read(id, try open(name, .read).file.reread(count, at: offset))
        }
        return .done(operation.id)
    }

    var logTimes: LogTimes { times.withLock { $0 } }

    /// The file that shows which process uses the directory. It does not belong to the log.
    package static let lockName = "lock"

    private func open(_ name: FileName, _ mode: OpenMode) throws(SystemError) -> OpenFile {
        if case .read = mode {} else if let known = files.withLock({ $0[name] }) { return known }
        let file = OpenFile(try directory.open(name.rawValue, mode))
        if case .read = mode {} else { remember(file, as: name) }
        return file
    }

    private func remember(_ file: OpenFile, as name: FileName) { files.withLock { $0[name] = file } }

    private func forget(_ name: FileName) { files.withLock { $0[name] = nil } }
}

extension DiskError {
    init(_ error: SystemError) {
        let kind: Kind =
            switch error.errno {
            case .noSpace, .quotaExceeded: .noSpace
            case .inputOutput: .ioError
            case .noSuchFile: .notFound
            default: .other
            }
        self.init(kind: kind, errno: error.errno.rawValue, call: String(describing: error.call))
    }
}
