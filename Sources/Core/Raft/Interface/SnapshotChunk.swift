/// A piece of a snapshot, sent to a member that is too far behind for the log. Dissertation figure 5.3.
public struct SnapshotChunk: Hashable, Sendable {
    public var metadata: SnapshotMetadata
    /// The position of the bytes in the snapshot.
    public var offset: UInt64
    public var bytes: [UInt8]
    /// Whether these are the last bytes of the snapshot.
    public var isLast: Bool

    public init(metadata: SnapshotMetadata, offset: UInt64, bytes: [UInt8], isLast: Bool) {
        self.metadata = metadata
        self.offset = offset
        self.bytes = bytes
        self.isLast = isLast
    }
}

/// Requests a piece of the caller's snapshot. The caller returns it with ``Input/snapshotChunkRead(_:for:)``.
public struct SnapshotChunkRequest: Hashable, Sendable {
    public var member: MemberID
    public var metadata: SnapshotMetadata
    public var offset: UInt64
    /// Maximum number of bytes to read. Only the last chunk may be shorter.
    public var bytesMax: Int

    public init(member: MemberID, metadata: SnapshotMetadata, offset: UInt64, bytesMax: Int) {
        self.member = member
        self.metadata = metadata
        self.offset = offset
        self.bytesMax = bytesMax
    }
}
