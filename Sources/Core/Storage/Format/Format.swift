/// The constants of the on-disk format. The module's documentation describes the layout byte by byte.
enum Format {
    static let version: UInt32 = 2
    /// The identity file has this version once the log may contain records longer than ``shortPayloadBytesMax``.
    /// Releases that know only version 2 would treat such records as damage, so they must stop at the identity file.
    static let longRecordsVersion: UInt32 = 3
    /// The unit that a disk writes atomically.
    static let sectorBytes = 512
    /// Maximum payload of a record in a directory of version 2.
    static let shortPayloadBytesMax = 16 << 20
    /// Maximum payload of any record. It is a fixed part of the format, so that a reader does not depend on current settings.
    static let payloadBytesMax = 40 << 20
    static let snapshotChunkBytesMax = 16 << 20
    static let snapshotHeaderBytesMax = 16 << 20

    @inline(__always)
    static func sectorEnd(_ offset: Int) -> Int { (offset + sectorBytes - 1) / sectorBytes * sectorBytes }
}

extension DurableLog {
    /// The newest version of a data directory that this release opens.
    public static let newestDirectoryVersion: UInt32 = 4

    /// The identity file of a data directory of version 4, whose log is in a folder below it. Earlier releases stop at its version.
    public static let pointerFile = (
        name: FileName.identity.rawValue, bytes: IdentityFile.versionOnly(newestDirectoryVersion)
    )
}
