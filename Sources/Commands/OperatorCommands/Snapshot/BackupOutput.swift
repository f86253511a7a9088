internal import Age
internal import Bytes
internal import CommandCore
internal import EtcdFiles
internal import Holdfast
internal import LinuxSystem
internal import MVCC

/// Writes a backup that arrives in pieces to a file.
enum BackupOutput {
    /// An existing file is replaced atomically, once the backup is complete and durable, its SHA-256 is correct, and it is known not to be older than that file.
    /// Otherwise the file is unchanged.
    ///
    /// - Parameter download: passes each piece to its argument. The last piece is the hash of the others.
    static func write(
        to path: String, for recipients: [AgeRecipient] = [], download: (([UInt8]) throws -> Void) async throws -> Void
    ) async throws {
        let start = path.utf8.lastIndex(of: UInt8(ascii: "/")).map(path.utf8.index(after:)) ?? path.startIndex
        let name = String(decoding: path.utf8[start...], as: UTF8.self)
        // Two saves to one path must not write into the same file. A name has at most 255 bytes.
        let stem = String(decoding: name.utf8.prefix(200), as: UTF8.self)
        let temporary = "\(stem).\(String(SystemRandom.seed() | 1 << 63, radix: 16)).part"
        let folder = String(decoding: path.utf8[..<start], as: UTF8.self)
        let parent = try Directory.open(folder.isEmpty ? "." : folder)
        let items = try parent.items()
        guard !["", ".", ".."].contains(name), !items.contains(where: { $0.name == name && $0.kind != .file }) else {
            throw CommandError(
                "\(path.printable) is a directory, link, pipe or device. Name a regular file. Nothing was changed.")
        }
        // Rejects a file that cannot be compared before the download.
        _ = try position(ofFile: path)
        removeAbandoned(of: stem, among: items, in: parent)
        do {
            let opened = try parent.open(temporary, .createNew)
            _ = try? opened.lockShared()
            let file = try AgeWriter(opened, to: recipients)
            var (hash, last) = (SHA256(), [UInt8]())
            try await download { piece in
                hash.add(last)
                last = piece
                try file.append(piece)
            }
            guard SHA256Digest(last) == hash.digest else {
                throw HoldfastError(
                    .failed, .notApplied, "the received backup is damaged: its SHA-256 does not match. Try again")
            }
            try file.finish()
            if !recipients.isEmpty {
                // Later only the holder of the private key can verify it.
                let reader = try file.readBack()
                for offset in stride(from: 0, to: reader.size, by: 1 << 20) { _ = try reader.read(1 << 20, at: offset) }
            }
            if let old = try position(ofFile: path) {
                try requireNewer(position(of: try file.readBack()), than: old, at: path)
            }
            try parent.rename(temporary, to: name)
            withExtendedLifetime(file) {}
        } catch {
            // Ignores errors: the temporary file may not exist.
            try? parent.remove(temporary)
            throw error
        }
        do { try parent.flush() } catch {
            throw CommandError("\(path.printable) has the new backup, but a power failure may undo that: \(error)")
        }
    }

    private static func requireNewer(_ new: BackupPosition?, than old: BackupPosition, at path: String) throws {
        let contents: String
        if let new, !new.mayFollow(old) {
            contents = "another cluster, or of this one before it was rebuilt"
        } else if case let revision = new?.revision ?? .zero, revision < old.revision {
            contents = "revision \(old.revision.number), and the cluster is only at \(revision.number)"
        } else if new?.lacksWrites(of: old) == true {
            contents = "writes that the cluster has lost in a restore, a takeover or a set-back"
        } else {
            return
        }
        throw CommandError(
            "\(path.printable) is a backup of \(contents). It may be the only copy of that data, so it was not replaced. Move it away, or name another file."
        )
    }

    /// Nil if there is no such file, or it is empty. Throws if it cannot be read as a backup.
    private static func position(ofFile path: String) throws -> BackupPosition? {
        do {
            let file = try AgeReader(path, identities: [])
            guard file.size > 0 else { return nil }
            guard let position = try position(of: file) else {
                throw CommandError(
                    "\(path.printable) is not a backup, or is damaged. It may be the only copy of its data, so it was not replaced. Move it away, or name another file."
                )
            }
            return position
        } catch let error as SystemError where error.errno == .noSuchFile {
            return nil
        } catch is AgeError {
            throw CommandError(
                "\(path.printable) is encrypted, so the command cannot check that it is an earlier backup of this cluster. It may be the only copy of its data, so it was not replaced. Give each encrypted backup a new name."
            )
        }
    }

    private static func position(of file: AgeReader) throws -> BackupPosition? {
        var failure: (any Error)?
        let contents = FileContents(size: file.size) { count, offset in
            do { return try file.read(count, at: offset) } catch {
                failure = error
                return []
            }
        }
        let position = BackupPosition(contents)
        if let failure { throw failure }
        return position
    }

    /// Removes the temporary files of saves that were killed. A running save has locked its own.
    private static func removeAbandoned(of name: String, among items: [DirectoryItem], in parent: borrowing Directory) {
        for item in items where item.name.hasPrefix("\(name).") && item.name.hasSuffix(".part") {
            let number = item.name.dropFirst(name.count + 1).dropLast(".part".count)
            guard number.count == 16, UInt64(number, radix: 16) != nil else { continue }
            do {
                _ = try DirectoryLock(parent, name: item.name)
                try parent.remove(item.name)
            } catch {
                continue
            }
        }
    }
}
