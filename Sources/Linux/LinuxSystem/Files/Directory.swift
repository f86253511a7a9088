internal import CLinux

/// An open directory. Names are resolved relative to it, so a renamed parent cannot redirect a write.
///
/// Thread-safe, as long as only one thread at a time works on the same file.
public struct Directory: ~Copyable, Sendable {
    private let descriptor: FileDescriptor
    /// The path the directory was opened with, for messages.
    public let path: String

    private init(_ descriptor: consuming FileDescriptor, path: String) {
        self.descriptor = descriptor
        self.path = path
    }

    /// Opens an existing directory.
    public static func open(_ path: String) throws(SystemError) -> Directory {
        try open(path, beneath: clinux_at_working_directory(), shown: path)
    }

    /// Whether there is a directory at the path. Throws if that cannot be found out, or if it cannot be opened.
    public static func exists(_ path: String) throws(SystemError) -> Bool {
        do {
            _ = try open(path)
            return true
        } catch {
            guard error.errno == .noSuchFile || error.errno == .notDirectory else { throw error }
            return false
        }
    }

    /// Opens a directory. Creates it and missing parents with mode 0700, and flushes each new name.
    public static func create(_ path: String) throws(SystemError) -> Directory {
        var made: [String] = []
        var end = path.startIndex
        while end < path.endIndex {
            let next = path[path.index(after: end)...].firstIndex(of: "/") ?? path.endIndex
            let prefix = String(path[..<next])
            if try makeDirectory(prefix, beneath: clinux_at_working_directory(), shown: prefix) { made.append(prefix) }
            end = next
        }
        for prefix in made {
            let parent = prefix.lastIndex(of: "/").map { String(prefix[...$0]) } ?? "."
            let directory = try Directory.open(parent)
            try directory.flush()
        }
        return try open(path)
    }

    /// Opens a subdirectory and creates it if it is missing.
    public borrowing func createDirectory(_ name: String) throws(SystemError) -> Directory {
        let shown = shownPath(name)
        return try descriptor.withRaw { (raw) throws(SystemError) in
            if try Self.makeDirectory(name, beneath: raw, shown: shown) { try flush() }
            return try Self.open(name, beneath: raw, shown: shown)
        }
    }

    /// Opens a file of this directory. `direct` sets O_DIRECT, which needs aligned buffers, offsets and counts.
    public borrowing func open(
        _ name: String, _ mode: OpenMode, direct: Bool = false
    ) throws(SystemError) -> File {
        let shown = shownPath(name)
        return try descriptor.withRaw { (raw) throws(SystemError) in
            let file = try Syscall.perform("open", on: shown) { clinux_open(raw, name, mode.flag, direct ? 1 : 0) }
            return File(FileDescriptor(owning: file), path: shown)
        }
    }

    /// Returns all entries except `.` and `..`, sorted by name.
    public borrowing func items() throws(SystemError) -> [DirectoryItem] {
        guard let stream = descriptor.withRaw({ clinux_directory_open($0) }) else {
            throw SystemError(.current, call: "opendir", subject: path)
        }
        defer { clinux_directory_close(stream) }
        var items: [DirectoryItem] = []
        var name: UnsafePointer<CChar>?
        var kind: Int32 = 0
        var size: Int64 = 0
        while try Syscall.perform("readdir", on: path, { clinux_directory_next(stream, &name, &kind, &size) }) == 1 {
            guard let name else { continue }
            let itemKind: DirectoryItem.Kind =
                switch Int(kind) {
                case CLINUX_KIND_FILE: .file
                case CLINUX_KIND_DIRECTORY: .directory
                default: .other
                }
            items.append(DirectoryItem(name: String(cString: name), kind: itemKind, size: Int(size)))
        }
        return items.sorted { $0.name < $1.name }
    }

    /// Renames a file atomically and replaces an existing file of the new name. Durable after `flush`.
    public borrowing func rename(_ name: String, to newName: String) throws(SystemError) {
        _ = try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.perform("rename", on: shownPath(name)) { clinux_rename(raw, name, newName) }
        }
    }

    /// Removes a file. Durable after `flush`.
    public borrowing func remove(_ name: String) throws(SystemError) {
        _ = try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.perform("unlink", on: shownPath(name)) { clinux_unlink(raw, name, 0) }
        }
    }

    /// Removes an empty directory. Durable after `flush`.
    public borrowing func removeDirectory(_ name: String) throws(SystemError) {
        _ = try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.perform("rmdir", on: shownPath(name)) { clinux_unlink(raw, name, 1) }
        }
    }

    /// Returns the target of a symbolic link, cut at 255 bytes.
    public borrowing func linkTarget(_ name: String) throws(SystemError) -> String {
        var bytes = [UInt8](repeating: 0, count: 255)
        let count = try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.perform("readlink", on: shownPath(name)) { clinux_read_link(raw, name, &bytes, bytes.count) }
        }
        return String(decoding: bytes[..<Int(count)], as: UTF8.self)
    }

    /// Makes created, renamed and removed names durable (fsync of the directory).
    public borrowing func flush() throws(SystemError) {
        _ = try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.perform("fsync", on: path) { clinux_fsync(raw) }
        }
    }

    /// Returns the bytes that this process can still write to the directory's file system.
    public borrowing func freeBytes() throws(SystemError) -> Int {
        try descriptor.withRaw { (raw) throws(SystemError) in
            Int(try Syscall.perform("fstatvfs", on: path) { clinux_file_system_free(raw) })
        }
    }

    /// The permission bits, for example 0o700.
    public borrowing func permissions() throws(SystemError) -> Int {
        try descriptor.withRaw { (raw) throws(SystemError) in
            Int(try Syscall.perform("fstat", on: path) { clinux_file_mode(raw) })
        }
    }

    private borrowing func shownPath(_ name: String) -> String { "\(path)/\(name)" }

    private static func open(_ name: String, beneath raw: Int32, shown: String) throws(SystemError) -> Directory {
        let descriptor = try Syscall.perform("open", on: shown) {
            clinux_open(raw, name, Int32(CLINUX_OPEN_DIRECTORY), 0)
        }
        return Directory(FileDescriptor(owning: descriptor), path: shown)
    }

    /// Creates a directory. Returns false if it already exists.
    private static func makeDirectory(_ name: String, beneath raw: Int32, shown: String) throws(SystemError) -> Bool {
        do {
            _ = try Syscall.perform("mkdir", on: shown) { clinux_make_directory(raw, name) }
            return true
        } catch {
            // Some file systems report that they are read-only before they look for the name.
            if error.errno == .exists
                || error.errno == .readOnly && (try? open(name, beneath: raw, shown: shown)) != nil
            {
                return false
            }
            throw error
        }
    }
}

extension Directory {
    /// Removes a file or a directory tree. Symbolic links are removed, never followed.
    public borrowing func removeTree(_ item: DirectoryItem) throws(SystemError) {
        switch item.kind {
        case .file, .other: try remove(item.name)
        case .directory:
            let inner = try createDirectory(item.name)
            for item in try inner.items() { try inner.removeTree(item) }
            try removeDirectory(item.name)
        }
    }
}

/// An entry of a directory.
public struct DirectoryItem: Hashable, Sendable {
    public enum Kind: Hashable, Sendable { case file, directory, other }

    public var name: String
    public var kind: Kind
    /// The length in bytes that the file system reports; meaningful for files only.
    public var size: Int

    public init(name: String, kind: Kind, size: Int) {
        self.name = name
        self.kind = kind
        self.size = size
    }
}
