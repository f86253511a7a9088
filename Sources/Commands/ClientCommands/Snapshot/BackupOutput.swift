internal import Bytes
internal import Holdfast
internal import LinuxSystem

/// Writes a backup that arrives in pieces to a file.
enum BackupOutput {
    /// An existing file is replaced atomically, once the backup is complete and durable and its SHA-256 is correct. Otherwise it is unchanged.
    ///
    /// - Parameter download: passes each piece to its argument. The last piece is the hash of the others.
    static func write(to path: String, download: (([UInt8]) throws -> Void) async throws -> Void) async throws {
        let slash = path.lastIndex(of: "/")
        let name = slash.map { String(path[path.index(after: $0)...]) } ?? path
        let temporary = name + ".part"
        let parent = try Directory.open(slash.map { String(path[...$0]) } ?? ".")
        do {
            let file = try parent.open(temporary, .create)
            var (hash, last, written) = (SHA256(), [UInt8](), 0)
            try await download { piece in
                hash.add(last)
                last = piece
                try file.write(piece, at: written)
                written += piece.count
            }
            guard SHA256Digest(last) == hash.digest else {
                throw HoldfastError(
                    .failed, .notApplied, "the received backup is damaged: its SHA-256 does not match. Try again")
            }
            try file.truncate(to: written)
            try file.flush()
            try parent.rename(temporary, to: name)
            try parent.flush()
        } catch {
            // Ignores errors: the temporary file may not exist.
            try? parent.remove(temporary)
            throw error
        }
    }
}
