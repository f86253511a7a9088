internal import Bytes

/// The limits of the log on disk, with their units.
public struct StorageOptions: Hashable, Sendable {
    /// The length of a segment file, a multiple of 512. A directory may contain segments of other lengths from earlier settings.
    public var segmentBytes = 64 << 20
    /// Maximum payload of an ordinary entry. Every segment has room for it.
    public var entryBytesMax = 4 << 20
    /// Maximum payload of any entry, if that is more than `entryBytesMax`.
    /// An entry that does not fit in a segment of `segmentBytes` gets a longer one.
    public var longEntryBytesMax = 0
    /// Maximum size of a batch. The rest goes into the next one. A single entry may be longer.
    public var batchBytesMax = 4 << 20
    /// The number of bytes that recovery reads at once.
    public var readBytes = 1 << 20
    /// The part of a spare segment that is zero-filled and flushed at once, so that a commit never waits long for it.
    public var fillBytes = 4 << 20
    /// Payload bytes per chunk of a snapshot file. Each chunk has its own checksum, and a read returns at most one chunk.
    public var snapshotChunkBytes = 256 << 10
    /// A snapshot that is being written is flushed each time this many bytes were written.
    public var snapshotFlushBytes = 8 << 20
    /// Above this many unwritten bytes, the caller should wait for ``StorageEvent/snapshotWantsBytes``.
    public var snapshotBytesPendingMax = 4 << 20
    /// The number of stored snapshots, the newest included. The log is kept from the oldest one on. With 2, a follower that is receiving the older
    /// snapshot has until the next one to finish, and a start that finds the newest one damaged uses the older one.
    public var snapshotsKept = 2
    /// Whether this start repeats the last one because the other members rejected it. The incarnation is then not raised.
    public var keepsIncarnation = false
    /// A segment is deleted only if all of its entries are at least this far below the oldest of these snapshots.
    public var retainedEntries: UInt64 = 0

    public init() {}

    /// Maximum payload of an entry. Callers must not exceed it.
    public var payloadBytesMax: Int { max(entryBytesMax, longEntryBytesMax) }

    func check() {
        invariant(segmentBytes % Format.sectorBytes == 0, "a segment is a whole number of sectors")
        invariant(entryBytesMax > 0 && entryBytesMax <= Format.shortPayloadBytesMax / 2, "an entry fits a record")
        invariant(longEntryBytesMax <= Format.payloadBytesMax, "a long entry fits a record")
        invariant(
            segmentBytes >= 2 * entryBytesMax + 8 * Format.sectorBytes,
            "a segment has room for its header, a copy of a configuration and the longest entry")
        invariant(
            batchBytesMax > 0 && readBytes >= Format.sectorBytes && fillBytes > 0, "batches and reads make progress")
        invariant(batchBytesMax <= Format.shortPayloadBytesMax, "a long entry begins a batch")
        invariant(
            snapshotChunkBytes > 0 && snapshotChunkBytes <= Format.snapshotChunkBytesMax, "a snapshot chunk is bounded")
        invariant(
            snapshotFlushBytes > 0 && snapshotBytesPendingMax > 0 && snapshotsKept >= 1, "snapshots make progress")
    }
}
