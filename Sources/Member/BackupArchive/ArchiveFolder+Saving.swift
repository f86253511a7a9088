internal import Age
internal import Bytes
public import Coordination
internal import LinuxSystem

extension ArchiveFolder {
    private static let temporaryName = "unverified.tmp"
    private static let pieceBytes = 1 << 20

    /// Writes a backup, reads it from the disk into a second state, compares both, and only then gives the file its name.
    ///
    /// If `copy` is given up, the file is compared with what a second pass writes instead.
    ///
    /// - Parameter isCancelled: asked between the pieces.
    public func save(
        _ state: CoordinationState, clusterID: UInt64, as backup: Backup, _ space: SpaceGuard,
        copy: SecondCopy = SecondCopy(), isCancelled: () -> Bool
    ) throws(ArchiveError) {
        defer { copy.end() }
        func checkCancelled() throws { if isCancelled() { throw ArchiveError("the member is stopping") } }
        try ArchiveError.translating {
            let directory = try Directory.create(path)
            try? directory.remove(Self.temporaryName)
            do {
                let output = try AgeWriter(directory.open(Self.temporaryName, .createNew), to: recipients)
                var (writer, offset) = (BackupWriter(state, clusterID: clusterID), 0)
                while case let step = writer.next(bytesMax: Self.pieceBytes), step != .ended {
                    try checkCancelled()
                    guard case .piece(let bytes, let remaining) = step else { continue }
                    if offset == 0 { try space.check(writing: bytes.count + remaining, to: self) }
                    try output.append(bytes)
                    offset += bytes.count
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
