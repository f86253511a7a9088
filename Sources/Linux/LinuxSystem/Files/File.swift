internal import Bytes
internal import CLinux
internal import Glibc

/// An open file. Reads and writes take offsets in bytes. Thread-safe.
public struct File: ~Copyable, Sendable {
    private let descriptor: FileDescriptor
    /// The path the file was opened with, for messages.
    public let path: String

    init(_ descriptor: consuming FileDescriptor, path: String) {
        self.descriptor = descriptor
        self.path = path
    }

    /// Opens a file by its path. To open a file in an open directory, use `Directory.open`.
    public static func open(_ path: String, _ mode: OpenMode) throws(SystemError) -> File {
        let raw = try Syscall.perform("open", on: path) {
            clinux_open(clinux_at_working_directory(), path, mode.flag, 0)
        }
        return File(FileDescriptor(owning: raw), path: path)
    }

    /// Writes all bytes. If it throws, some of them may have been written.
    public borrowing func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(SystemError) {
        try descriptor.withRaw { (raw) throws(SystemError) in
            var written = 0
            while written < bytes.count {
                let rest = UnsafeRawBufferPointer(rebasing: bytes[written...])
                let count = try Syscall.perform("pwrite", on: path) {
                    clinux_pwrite(raw, rest.baseAddress, rest.count, Int64(offset + written))
                }
                // A regular file that accepts no bytes and reports no error would cause an endless loop here.
                guard count > 0 else { throw SystemError(.inputOutput, call: "pwrite", subject: path) }
                written += Int(count)
            }
        }
    }

    /// Writes all bytes. If it throws, some of them may have been written.
    public borrowing func write(_ bytes: [UInt8], at offset: Int) throws(SystemError) {
        try write(bytes[...], at: offset)
    }

    /// Writes all bytes. If it throws, some of them may have been written.
    public borrowing func write(_ bytes: ArraySlice<UInt8>, at offset: Int) throws(SystemError) {
        var failure: SystemError?
        bytes.withUnsafeBytes { buffer in
            do throws(SystemError) { try write(buffer, at: offset) } catch { failure = error }
        }
        if let failure { throw failure }
    }

    /// Reads until the buffer is full or the file ends, and returns the number of bytes read.
    public borrowing func read(into bytes: UnsafeMutableRawBufferPointer, at offset: Int) throws(SystemError) -> Int {
        try descriptor.withRaw { (raw) throws(SystemError) in
            var filled = 0
            while filled < bytes.count {
                let rest = UnsafeMutableRawBufferPointer(rebasing: bytes[filled...])
                let count = try Syscall.perform("pread", on: path) {
                    clinux_pread(raw, rest.baseAddress, rest.count, Int64(offset + filled))
                }
                if count == 0 { break }
                filled += Int(count)
            }
            return filled
        }
    }

    /// Reads up to `count` bytes; fewer only at the end of the file.
    public borrowing func read(_ count: Int, at offset: Int) throws(SystemError) -> [UInt8] {
        var failure: SystemError?
        let bytes = [UInt8](unsafeUninitializedCapacity: count) { buffer, initialized in
            do throws(SystemError) {
                initialized = try read(into: UnsafeMutableRawBufferPointer(buffer), at: offset)
            } catch {
                failure = error
            }
        }
        if let failure { throw failure }
        return bytes
    }

    /// Like `read`, but reads from the disk instead of the page cache, to detect corruption. Drops the cached pages before the read, except those not
    /// yet written back, and again after it, so that the scan does not fill the cache.
    public borrowing func reread(_ count: Int, at offset: Int) throws(SystemError) -> [UInt8] {
        try forget(count, at: offset)
        let bytes = try read(count, at: offset)
        try forget(count, at: offset)
        return bytes
    }

    /// Drops cached pages. The range is extended to whole pages, because the kernel drops only those.
    private borrowing func forget(_ count: Int, at offset: Int) throws(SystemError) {
        let start = offset / Self.pageBytesMax * Self.pageBytesMax
        let end = (offset + count + Self.pageBytesMax - 1) / Self.pageBytesMax * Self.pageBytesMax
        try descriptor.withRaw { (raw) throws(SystemError) in
            _ = try Syscall.perform("posix_fadvise", on: path) {
                clinux_forget(raw, Int64(start), Int64(end - start))
            }
        }
    }

    /// The largest default page size of Linux on any architecture.
    private static let pageBytesMax = 65_536

    /// Reads from the start to the end of the file, or to `bytesMax`. Ignores the reported size, because files in /proc report 0.
    public borrowing func readAll(bytesMax: Int) throws(SystemError) -> [UInt8] {
        var bytes: [UInt8] = []
        while bytes.count < bytesMax {
            let wanted = min(65_536, bytesMax - bytes.count)
            let chunk = try read(wanted, at: bytes.count)
            bytes += chunk
            if chunk.count < wanted { break }
        }
        return bytes
    }

    /// Makes the written bytes durable, and the size if the file grew (fdatasync).
    public borrowing func flushData() throws(SystemError) {
        _ = try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.perform("fdatasync", on: path) { clinux_fdatasync(raw) }
        }
    }

    /// Waits for the write-back that the previous call started, and starts that of the bytes written since. That does
    /// not make them durable.
    public borrowing func writeBack() throws(SystemError) {
        do throws(SystemError) {
            _ = try descriptor.withRaw { (raw) throws(SystemError) in
                try Syscall.perform("sync_file_range", on: path) { clinux_write_back(raw) }
            }
        } catch {
            // Some sandboxes lack the call. But an error of the disk is reported only once, so a later flush would succeed.
            guard [ENOSYS, EPERM, EINVAL, EOPNOTSUPP].contains(error.errno.rawValue) else { throw error }
            try flushData()
        }
    }

    /// Makes the written bytes and all metadata durable (fsync).
    public borrowing func flush() throws(SystemError) {
        _ = try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.perform("fsync", on: path) { clinux_fsync(raw) }
        }
    }

    /// Reserves space and extends the file; the new bytes read as zeros.
    public borrowing func allocate(_ count: Int, at offset: Int = 0) throws(SystemError) {
        _ = try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.perform("fallocate", on: path) { clinux_allocate(raw, Int64(offset), Int64(count)) }
        }
    }

    /// Reserves space and writes zeros to it. Later writes then change no metadata, and a flush costs one disk write.
    public borrowing func zeroFill(_ count: Int, at offset: Int = 0) throws(SystemError) {
        do {
            try allocate(count, at: offset)
        } catch {
            // Some file systems cannot reserve space. Writing the zeros allocates it as well.
            guard error.errno == .notSupported else { throw error }
        }
        let zeros = [UInt8](repeating: 0, count: min(count, 1 << 20))
        var at = 0
        while at < count {
            let chunk = min(zeros.count, count - at)
            try write(zeros[..<chunk], at: offset + at)
            at += chunk
        }
    }

    /// Shortens the file, or extends it with zeros that use no disk space.
    public borrowing func truncate(to size: Int) throws(SystemError) {
        _ = try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.perform("ftruncate", on: path) { clinux_truncate(raw, Int64(size)) }
        }
    }

    public borrowing func size() throws(SystemError) -> Int {
        try descriptor.withRaw { (raw) throws(SystemError) in
            Int(try Syscall.perform("fstat", on: path) { clinux_file_size(raw) })
        }
    }

    /// The permission bits, for example 0o600.
    public borrowing func permissions() throws(SystemError) -> Int {
        try descriptor.withRaw { (raw) throws(SystemError) in
            Int(try Syscall.perform("fstat", on: path) { clinux_file_mode(raw) })
        }
    }

    /// Passes the descriptor's number to `body`, for example to hand the file to a child process.
    public borrowing func withRaw<Result: ~Copyable, Failure: Error>(
        _ body: (Int32) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try descriptor.withRaw(body)
    }

    /// Takes a shared lock of flock(2) until the file is closed. Returns false if another open file description holds the exclusive lock.
    public borrowing func lockShared() throws(SystemError) -> Bool {
        try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.attempt("flock", on: path) { clinux_lock_shared(raw) } != .wouldBlock
        }
    }

    /// Releases a lock of flock(2), also for all copies of the descriptor.
    borrowing func unlock() { descriptor.withRaw { _ = clinux_unlock($0) } }

    /// Takes the exclusive lock of flock(2). Returns false if another open file description holds it.
    borrowing func lockExclusively() throws(SystemError) -> Bool {
        try descriptor.withRaw { (raw) throws(SystemError) in
            try Syscall.attempt("flock", on: path) { clinux_lock_exclusive(raw) } != .wouldBlock
        }
    }
}

extension File {
    /// Opens a file that a user has named, for reading. Follows symbolic links, and does not wait for the writer of a pipe.
    public static func openFollowingLinks(_ path: String) throws(SystemError) -> File {
        let raw = try Syscall.perform("open", on: path) {
            clinux_open(clinux_at_working_directory(), path, Int32(CLINUX_OPEN_FOLLOWING_AT_ONCE), 0)
        }
        return File(FileDescriptor(owning: raw), path: path)
    }

    /// Reads a file that another program maintains, to its end. Follows symbolic links, because Kubernetes mounts secrets behind them, and reads
    /// pipes, because shells create them for `<(command)`.
    ///
    /// - Returns: nil if the file has more than `bytesMax` bytes.
    public static func contents(of path: String, bytesMax: Int) throws(SystemError) -> [UInt8]? {
        let raw = try Syscall.perform("open", on: path) {
            clinux_open(clinux_at_working_directory(), path, Int32(CLINUX_OPEN_FOLLOWING), 0)
        }
        let descriptor = FileDescriptor(owning: raw)
        return try descriptor.withRaw { (raw) throws(SystemError) -> [UInt8]? in
            var bytes: [UInt8] = []
            var piece = [UInt8](repeating: 0, count: 64 << 10)
            while bytes.count <= bytesMax {
                let count = Int(try Syscall.perform("read", on: path) { clinux_read(raw, &piece, piece.count) })
                if count == 0 { return bytes }
                bytes += piece[..<count]
            }
            return nil
        }
    }
}
