internal import LinuxSystem

/// Keeps backups from filling the file system of the data directory.
public struct SpaceGuard: Sendable {
    private let dataDirectory: String
    private let reservedBytes: Int

    /// The member needs room for two snapshots and a few segments of its log.
    public init(dataDirectory: String, storeBytes: Int) {
        (self.dataDirectory, reservedBytes) = (dataDirectory, (512 << 20) + 2 * storeBytes)
    }

    private func sharesDisk(_ folder: ArchiveFolder) throws -> Bool {
        try FileStamp(of: folder.path).device == FileStamp(of: dataDirectory).device
    }

    /// The bytes that may still be written. Negative if the member's reserve is in use.
    func room(in folder: ArchiveFolder) throws -> Int {
        try Directory.open(folder.path).freeBytes() - (sharesDisk(folder) ? reservedBytes : 0)
    }

    func check(writing bytes: Int, to folder: ArchiveFolder) throws {
        guard try sharesDisk(folder), try room(in: folder) < bytes else { return }
        throw ArchiveError(
            "\(folder.path) is on the disk of the data directory, which needs the last \(reservedBytes >> 20) MiB of free space"
        )
    }
}
