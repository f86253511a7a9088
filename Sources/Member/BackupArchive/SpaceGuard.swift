internal import LinuxSystem

/// Keeps backups from filling the file system of the data directory.
public struct SpaceGuard: Sendable {
    private let dataDirectory: String
    private let reservedBytes: Int

    /// The member needs room for two snapshots and a few segments of its log.
    public init(dataDirectory: String, storeBytes: Int) {
        (self.dataDirectory, reservedBytes) = (dataDirectory, (512 << 20) + 2 * storeBytes)
    }

    func check(writing bytes: Int, to folder: ArchiveFolder) throws {
        guard try FileStamp(of: folder.path).device == FileStamp(of: dataDirectory).device,
            try Directory.open(folder.path).freeBytes() < reservedBytes + bytes
        else { return }
        throw ArchiveError(
            "\(folder.path) is on the disk of the data directory, which needs the last \(reservedBytes >> 20) MiB of free space"
        )
    }
}
