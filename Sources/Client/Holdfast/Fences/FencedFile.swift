internal import LinuxSystem

/// A file that a former holder of its lock cannot replace. The highest fencing token so far is stored beside it.
///
/// ```
/// report.csv         the contents, replaced as a whole
/// report.csv.fence   the highest token, raised before the contents change
/// report.csv.lock    locked during a change, so that the check and the change are one step
/// ```
///
/// This does not stop programs that change the file in other ways. On a network file system it is only as reliable as that system's file locks.
public struct FencedFile: Sendable {
    public let path: String
    private let file: ReplacedFile
    private var name: String { file.name }

    public init(_ path: String) {
        self.path = path
        file = ReplacedFile(path)
    }

    /// Returns the contents, to compute new ones from them; nil if the file does not exist.
    ///
    /// Lower tokens are rejected from now on, so no earlier holder of the lock can replace the contents that this call returned.
    ///
    /// - Throws: the same errors as ``replace(with:under:)``.
    public func contents(under token: FencingToken) async throws(HoldfastError) -> Value? {
        try await alone { folder in
            try raise(to: token, in: folder)
            do throws(SystemError) {
                return Value(try folder.open(name, .read).readAll(bytesMax: .max))
            } catch {
                guard error.errno == .noSuchFile else { throw error }
                return nil
            }
        }
    }

    /// Replaces the contents durably. The file keeps its permissions, and also its owner and group if this process is allowed to set them.
    ///
    /// - Throws: ``HoldfastError/Code/staleToken`` if a higher token was used before. ``HoldfastError/current`` contains that token.
    ///   ``HoldfastError/Code/failed`` for an error of the file system.
    ///   With ``HoldfastError/Outcome/notApplied`` the file is unchanged.
    public func replace(with contents: Value, under token: FencingToken) async throws(HoldfastError) {
        try await alone { folder in
            // Store the token first, so that after a crash there are never contents with a higher token than the stored one.
            try raise(to: token, in: folder)
            do throws(SystemError) {
                try file.replace(with: contents.bytes, in: folder, .unchanged)
            } catch {
                throw HoldfastError(.failed, .unknown, "\(error)")
            }
        }
    }

    /// Runs `body` while this process has the file's lock.
    private func alone<Output>(_ body: (borrowing Directory) throws -> Output) async throws(HoldfastError) -> Output {
        guard !file.isLink else {
            throw HoldfastError(.invalidArgument, .notApplied, "\(path) is a symbolic link: use its target")
        }
        do {
            let folder = try Directory.open(file.folder)
            let lock = try await lock(folder)
            let output = try body(folder)
            _ = consume lock
            return output
        } catch let error as HoldfastError {
            throw error
        } catch is CancellationError {
            // Only the wait for the lock can be cancelled.
            throw HoldfastError(
                .cancelled, .notApplied, "the task was cancelled while it waited for another process to write \(path)")
        } catch {
            throw HoldfastError(.failed, .notApplied, "\(error)")
        }
    }

    /// Rejects a token that is lower than the highest one so far, and otherwise stores it.
    private func raise(to token: FencingToken, in folder: borrowing Directory) throws {
        let highest = try highestToken(in: folder)
        guard token.number >= highest else {
            var error = HoldfastError(
                .staleToken, .notApplied,
                """
                stale fencing token \(token.number) for \(path): \(path).fence has \(highest). Nothing was written. Acquire the lock again. \
                If the cluster was set up anew since, its tokens start over: delete \(path).fence.
                """)
            error.current = highest
            throw error
        }
        if token.number > highest {
            try ReplacedFile("\(path).fence").replace(with: Array("\(token.number)".utf8), in: folder, .like(path))
        }
    }

    /// 0 if there is no token file. An unreadable one is an error, because its token may be higher than any other.
    private func highestToken(in folder: borrowing Directory) throws -> Int64 {
        let bytes: [UInt8]
        do throws(SystemError) {
            bytes = try folder.open("\(name).fence", .read).readAll(bytesMax: 32)
        } catch {
            guard error.errno == .noSuchFile else { throw error }
            return 0
        }
        guard let number = Int64(String(decoding: bytes.reversed().drop { $0 <= 0x20 }.reversed(), as: UTF8.self))
        else {
            throw HoldfastError(
                .failed, .notApplied,
                """
                \(path).fence contains no token. Nothing was written. Restore it, or delete it once no former holder of the lock can still write \
                \(path).
                """)
        }
        return number
    }

    private func lock(_ folder: borrowing Directory) async throws -> DirectoryLock {
        ReplacedFile("\(path).lock").create(in: folder, .like(path))
        while true {
            do throws(DirectoryLock.Failure) {
                return try DirectoryLock(folder, name: "\(name).lock")
            } catch {
                guard case .inUse = error else { throw error }
            }
            try await HoldfastClock().sleep(for: .milliseconds(5))
        }
    }
}
