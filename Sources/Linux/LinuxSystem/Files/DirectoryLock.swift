internal import Bytes

/// Locks a directory for one process. The kernel releases the lock when the process ends, for any reason.
public struct DirectoryLock: ~Copyable, Sendable {
    /// Why a lock was not taken.
    public enum Failure: Error, Hashable, Sendable, CustomStringConvertible {
        /// Another process, or another part of this one, holds the lock. `pid` is nil if the lock file does not contain it.
        case inUse(path: String, pid: Int32?)
        case system(SystemError)

        public var description: String {
            switch self {
            case .inUse(let path, let pid?): "\(path) is in use by process \(pid)"
            case .inUse(let path, nil): "\(path) is in use by another process"
            case .system(let error): error.description
            }
        }
    }

    private let file: File

    /// Locks the file `name` in the directory, creates it if needed, and writes the process ID into it if the disk has space. Never waits.
    ///
    /// The file is never removed: if one process removed it while another had it open, two processes could hold the lock.
    public init(_ directory: borrowing Directory, name: String = "lock") throws(Failure) {
        do {
            let file = try directory.open(name, .create)
            guard try file.lockExclusively() else {
                throw Failure.inUse(path: directory.path, pid: Self.holder(of: file))
            }
            // The process ID only informs operators. The lock works without it, for example on a full disk.
            try? file.truncate(to: 0)
            try? file.write(Array("\(ThisProcess.id)\n".utf8), at: 0)
            self.file = file
        } catch let error as SystemError {
            throw .system(error)
        } catch let error as Failure {
            throw error
        } catch {
            unreachable("locking a directory fails only with an expected error")
        }
    }

    /// Closing the file is not enough: a child process that another thread is starting has a copy of the descriptor until it calls exec.
    deinit { file.unlock() }

    private static func holder(of file: borrowing File) -> Int32? {
        guard let bytes = try? file.readAll(bytesMax: 32) else { return nil }
        return Int32(String(decoding: bytes.prefix { $0 != 10 }, as: UTF8.self))
    }
}
