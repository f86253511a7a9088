public import Raft

/// Why a log cannot be opened or cannot continue.
public struct StorageError: Error, Hashable, Sendable {
    public enum Reason: Hashable, Sendable {
        /// The directory belongs to another cluster, member or group.
        case foreignDirectory(clusterID: UInt64, memberID: MemberID, group: UInt32)
        /// A newer release wrote this format version.
        case newerFormat(UInt32)
        /// An older release wrote this format version, which this release cannot read.
        case olderFormat(UInt32)
        /// There are segments or snapshots, but no identity file.
        case identityMissing
        case identityDamaged
        /// Durable records at the end of the log are unreadable. Neither the hard state nor the end of the log can be proven.
        case recordsDamaged
        /// The last segment has no readable record, or its intended length is unknown. The consequences are those of `recordsDamaged`.
        case segmentHeaderDamaged
        /// The last segment is missing. The consequences are those of `recordsDamaged`.
        case segmentMissing
        /// There is an identity file but no segment. The consequences are those of `recordsDamaged`. It is unknown which files are missing.
        case logMissing
        /// A snapshot was damaged after it was verified or written.
        case snapshotDamaged
        /// Records with valid checksums contradict each other. The cause is a bug or faulty memory.
        case contradiction(String)
        /// A disk operation failed.
        case disk(DiskError)
    }

    /// What the operator should do.
    public enum Remedy: Hashable, Sendable {
        /// Start with the right directory, address or release.
        case useTheRightDirectory
        case useANewerRelease
        case useTheOlderRelease
        /// The member cannot prove its votes and acknowledgements, so it counts as wiped.
        /// Remove it from the cluster and add it again with an empty directory.
        case replaceMember
        /// Check the disk, then start again. The next start verifies and rewrites the end of the log.
        case checkDiskAndRestart
    }

    public var reason: Reason
    public var file: FileName?
    /// The offset in the file, in bytes.
    public var offset: Int?
    /// The first entry that may be lost.
    public var firstLostIndex: LogIndex?
    public var remedy: Remedy

    public init(
        _ reason: Reason, file: FileName? = nil, offset: Int? = nil, firstLostIndex: LogIndex? = nil, remedy: Remedy
    ) {
        self.reason = reason
        self.file = file
        self.offset = offset
        self.firstLostIndex = firstLostIndex
        self.remedy = remedy
    }
}
