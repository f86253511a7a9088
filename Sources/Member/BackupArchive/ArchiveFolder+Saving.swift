internal import Age
internal import Bytes
public import Coordination
internal import LinuxSystem

extension ArchiveFolder {
    static let temporaryName = "unverified.tmp"
    static let pieceBytes = 1 << 20

    /// Writes a backup, reads it from the disk into a second state, compares both, and only then gives the file its name.
    ///
    /// If `copy` is given up, the file is compared with what a second pass writes instead.
    ///
    /// - Parameters:
    ///   - isCancelled: asked between the pieces.
    ///   - deletedLog: called for each log file that had to make room.
    public func save(
        _ state: CoordinationState, clusterID: UInt64, as backup: Backup, _ space: SpaceGuard,
        copy: SecondCopy = SecondCopy(), isCancelled: () -> Bool, deletedLog: () -> Void = {}
    ) throws(ArchiveError) {
        defer { copy.end() }
        func checkCancelled() throws { if isCancelled() { throw ArchiveError("the member is stopping") } }
        try ArchiveError.translating {
            let directory = try Directory.create(path)
            try? directory.remove(Self.temporaryName)
            do {
                var (writer, step) = (BackupWriter(state, clusterID: clusterID), BackupWriter.Step.counting)
                while step == .counting {
                    try checkCancelled()
                    step = writer.next(bytesMax: Self.pieceBytes)
                }
                if case .piece(let bytes, let remaining) = step {
                    try makeRoom(for: bytes.count + remaining, of: backup, space, deletedLog)
                    try space.check(writing: bytes.count + remaining, to: self)
                }
                let output = try AgeWriter(directory.open(Self.temporaryName, .createNew), to: recipients)
                while case .piece(let bytes, _) = step {
                    try checkCancelled()
                    try output.append(bytes)
                    step = writer.next(bytesMax: Self.pieceBytes)
                }
                try output.finish()
                let file = try output.readBack()
                let loaded = try Self.digest(ofLoading: file, into: copy, between: checkCancelled)
                copy.end()
                let isEqual =
                    if let loaded { try loaded == Self.digest(of: state, between: checkCancelled) } else {
                        try Self.has(file, BackupWriter(state, clusterID: clusterID), between: checkCancelled)
                    }
                guard isEqual else { throw ArchiveError("the state that was read back differs from the member's") }
                try publish(Self.temporaryName, as: backup.name)
            } catch {
                try? directory.remove(Self.temporaryName)
                throw error
            }
        }
    }

    /// For the blocks of the file system and the header of an encrypted file.
    private static let fileOverheadBytes = 64 << 10

    /// Deletes the oldest log files if the backup fits only then. Otherwise the log of one busy hour could fill the
    /// disk permanently, because only a new backup releases it. A further quarter of the log is deleted, so that there
    /// is room for the next entries.
    private func makeRoom(for bytes: Int, of backup: Backup, _ space: SpaceGuard, _ deletedLog: () -> Void) throws {
        // Encryption adds 16 bytes to each 64 KiB.
        var missing = try bytes + bytes / 4_096 + Self.fileOverheadBytes - space.room(in: self)
        guard missing > 0 else { return }
        let sizes = Dictionary(try items().map { ($0.name, $0.size) }, uniquingKeysWith: max)
        let old = try logs().filter { $0.first <= backup.index }.map { (name: $0.name, bytes: sizes[$0.name] ?? 0) }
        let total = old.reduce(0) { $0 + $1.bytes }
        // Network file systems that do not know their size report no free space.
        guard total >= missing, try space.room(in: self) != 0 || !acceptsBlock() else { return }
        missing += total / 4
        for log in old where missing > 0 {
            try Directory.open(path).remove(log.name)
            if marksPending { removeMarker(of: log.name) }
            missing -= log.bytes
            deletedLog()
        }
    }

    private func acceptsBlock() throws -> Bool {
        let directory = try Directory.open(path)
        let block = [UInt8](repeating: 1, count: Self.fileOverheadBytes)
        defer { try? directory.remove(Self.temporaryName) }
        guard let file = try? directory.open(Self.temporaryName, .createNew) else { return false }
        return (try? file.write(block, at: 0)) != nil && (try? file.flushData()) != nil
    }

    /// Nil if the copy was given up.
    private static func digest(ofLoading file: AgeReader, into copy: SecondCopy, between check: () throws -> Void)
        throws -> SHA256Digest?
    {
        struct GivenUp: Error {}
        func checkBoth() throws {
            try check()
            if copy.isGivenUp { throw GivenUp() }
        }
        do {
            return try digest(of: read(file, between: checkBoth).state, between: checkBoth)
        } catch is GivenUp {
            return nil
        }
    }

    private static func has(_ file: AgeReader, _ expected: BackupWriter, between check: () throws -> Void) throws
        -> Bool
    {
        var (writer, offset) = (expected, 0)
        while case let step = writer.next(bytesMax: pieceBytes), step != .ended {
            try check()
            guard case .piece(let bytes, _) = step else { continue }
            guard try file.read(bytes.count, at: offset) == bytes else { return false }
            offset += bytes.count
        }
        return file.size == offset
    }

    static func read(_ file: AgeReader, between check: () throws -> Void = {}) throws -> Coordination.Backup {
        var reader = BackupReader()
        for offset in stride(from: 0, to: file.size, by: pieceBytes) where !reader.hasFailed {
            try check()
            reader.add(try file.read(pieceBytes, at: offset))
        }
        do throws(BackupError) {
            return try reader.finish()
        } catch {
            throw ArchiveError("\(file.path): \(error.message)")
        }
    }

    /// Reads only what precedes the keys. Nil if the file is damaged.
    static func historyID(in file: AgeReader) throws -> UInt64? {
        var reader = BackupReader()
        for offset in stride(from: 0, to: file.size, by: pieceBytes) where !reader.hasFailed {
            reader.add(try file.read(pieceBytes, at: offset))
            if let id = reader.historyID { return id }
        }
        return nil
    }

    /// Covers everything in the state: keys with their history, leases, users and the rolling hash.
    private static func digest(of state: CoordinationState, between check: () throws -> Void) throws -> SHA256Digest {
        var (encoder, hash) = (StateSnapshotEncoder(state), SHA256())
        while let bytes = encoder.next(bytesMax: pieceBytes) {
            try check()
            hash.add(bytes)
        }
        return hash.digest
    }
}
