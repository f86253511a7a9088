internal import Bytes
public import Coordination
internal import LinuxSystem

extension ArchiveFolder {
    private static let temporaryName = "unverified.tmp"
    private static let pieceBytes = 1 << 20

    /// Writes a backup, reads it from the disk into a second state, compares both, and only then gives the file its name.
    ///
    /// - Parameter isCancelled: asked between the pieces.
    public func save(
        _ state: CoordinationState, clusterID: UInt64, as backup: Backup, _ space: SpaceGuard, isCancelled: () -> Bool
    ) throws(ArchiveError) {
        func checkCancelled() throws { if isCancelled() { throw ArchiveError("the member is stopping") } }
        try ArchiveError.translating {
            let directory = try Directory.create(path)
            try? directory.remove(Self.temporaryName)
            do {
                let file = try directory.open(Self.temporaryName, .createNew)
                var (writer, offset) = (BackupWriter(state, clusterID: clusterID), 0)
                while case let step = writer.next(bytesMax: Self.pieceBytes), step != .ended {
                    try checkCancelled()
                    guard case .piece(let bytes, let remaining) = step else { continue }
                    if offset == 0 { try space.check(writing: bytes.count + remaining, to: self) }
                    try file.write(bytes, at: offset)
                    offset += bytes.count
                    // One flush of everything at the end would delay the flushes of the member's log, if both share a disk.
                    if offset % (8 * Self.pieceBytes) == 0 { try file.flushData() }
                }
                try file.flush()
                let copy = try Self.read(file, between: checkCancelled).state
                guard
                    try Self.digest(of: copy, between: checkCancelled)
                        == Self.digest(of: state, between: checkCancelled)
                else { throw ArchiveError("the state that was read back differs from the member's") }
                try directory.rename(Self.temporaryName, to: backup.name)
                try directory.flush()
            } catch {
                try? directory.remove(Self.temporaryName)
                throw error
            }
        }
    }

    static func read(_ file: borrowing File, between check: () throws -> Void = {}) throws -> Coordination.Backup {
        var reader = BackupReader()
        for offset in stride(from: 0, to: try file.size(), by: pieceBytes) where !reader.hasFailed {
            try check()
            reader.add(try file.reread(pieceBytes, at: offset))
        }
        do throws(BackupError) {
            return try reader.finish()
        } catch {
            throw ArchiveError("\(file.path): \(error.message)")
        }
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
