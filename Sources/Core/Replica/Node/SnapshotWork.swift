internal import Bytes
internal import Coordination
internal import MVCC
internal import Raft
internal import Storage

/// A replica's snapshots: its own while it is written, pieces that are read for other members, and one that is being installed.
struct SnapshotWork: Sendable {
    /// The newest durable snapshot on this member, and the size of its payload in bytes.
    private(set) var latest: SnapshotMetadata?
    private(set) var latestBytes: Int
    /// The index and the format of the last snapshot that was begun or read.
    private var last: (index: LogIndex, format: SnapshotFormat)?
    /// Entries and bytes applied since the latest snapshot was started. Each command of a batch counts as an entry.
    private(set) var entriesSince: UInt64 = 0
    private(set) var bytesSince: UInt64 = 0
    /// The apply budget that the commands of those entries have used.
    var workSince: UInt64 = 0
    /// The maximum size of a snapshot that the disk has room for.
    private(set) var stateBytesMax: Int?
    private var logBytesMaxOnDisk = UInt64.max
    /// Whether the consensus core waits for a snapshot to send.
    var isWanted = false
    /// No snapshot is started before this tick, because there was no space for the last one.
    private(set) var notBeforeTick: UInt64 = 0
    // Behind pointers, because both are large and every step checks whether they are set.
    var writing: Indirect<Writing>?
    var restoring: Indirect<Restoring>?
    /// The first chunk of the next snapshot, if it arrived while one is being installed. Storing it would replace the snapshot that is being read.
    var heldChunk: SnapshotChunk?
    private var reading: [SnapshotRequestID: Purpose] = [:]
    private var nextRequest: UInt64 = 1

    /// The member's own snapshot while it is written to the disk.
    struct Writing: Sendable {
        var metadata: SnapshotMetadata
        /// The rest to encode; nil once everything has been passed to the log.
        var encoder: StateSnapshotEncoder?
        /// The counts since the previous snapshot. They are added again if this snapshot fails.
        let entriesBefore: UInt64
        let bytesBefore: UInt64
        /// The value of `bytesSince` when the last piece was encoded.
        var bytesAtPiece: UInt64 = 0
    }

    /// A received snapshot while it is read from the disk into the state machine.
    struct Restoring: Sendable {
        var metadata: SnapshotMetadata
        var decoder: StateSnapshotDecoder
        var offset: Int
    }

    /// Why a piece of a stored snapshot is being read.
    enum Purpose: Sendable {
        case send(SnapshotChunkRequest)
        case restore(SnapshotMetadata)
    }

    init(latest: SnapshotMetadata?, bytes: Int, format: SnapshotFormat) {
        self.latest = latest
        last = latest.map { ($0.index, format) }
        latestBytes = bytes
    }

    @inline(__always)
    var isRestoring: Bool { restoring != nil }

    mutating func applied(_ entry: Entry, commands: Int) {
        entriesSince += UInt64(commands)
        bytesSince += UInt64(entry.payload.count)
    }

    /// Divides the disk into fifths: three for the two stored snapshots and the one that is being written, one for the log since the oldest
    /// of them, and one for the segments that are partly used. A log that is shorter than a segment would save nothing.
    mutating func fit(disk bytes: Int, segmentBytes: Int) {
        (stateBytesMax, logBytesMaxOnDisk) = (bytes / 5, UInt64(max(bytes / 10, segmentBytes)))
    }

    /// The longest log between two snapshots that memory and disk allow.
    @inline(__always)
    func logBytesMax(_ options: Options) -> UInt64 { min(options.logBytesMax, logBytesMaxOnDisk) }

    /// Whether the log since the latest snapshot is long enough for another one.
    ///
    /// A large number of bytes is sufficient by itself, so that a few large entries cannot fill the disk.
    @inline(__always)
    func isDue(_ options: Options) -> Bool {
        guard writing == nil, restoring == nil else { return false }
        if bytesSince + entriesSince * UInt64(RetainedLog.entryOverheadBytes) >= logBytesMax(options) { return true }
        let bytesWanted = max(options.snapshotBytesMin, UInt64(latestBytes / 2))
        if bytesSince / Self.bytesStretch >= bytesWanted { return true }
        return max(entriesSince, workSince / Self.workOfEntry) >= options.snapshotEntriesMin
            && bytesSince >= bytesWanted
    }

    /// A transaction with many operations takes as long to apply again at a start as many entries do.
    private static let workOfEntry: UInt64 = 16

    /// This many times the required bytes are sufficient, whatever the number of entries.
    private static let bytesStretch: UInt64 = 4

    /// Starts encoding a snapshot. One that replaces a damaged snapshot at the same index gets the same format, and so
    /// the same bytes, because a follower may have received a part of them.
    mutating func began(_ metadata: SnapshotMetadata, of state: CoordinationState) {
        invariant(restoring == nil, "no snapshot is taken of a state that is being replaced")
        invariant(metadata.index.position == state.appliedIndex, "a snapshot has the state of its index")
        let format = last.flatMap { $0.index == metadata.index ? $0.format : nil } ?? state.fastestSnapshotFormat
        last = (metadata.index, format)
        let encoder = StateSnapshotEncoder(state, format: format)
        writing = Indirect(
            Writing(metadata: metadata, encoder: encoder, entriesBefore: entriesSince, bytesBefore: bytesSince))
        (entriesSince, bytesSince, workSince) = (0, 0, 0)
    }

    /// The size of the next piece to encode: small, so that requests hardly wait, but enough for the snapshot to grow faster than the log.
    mutating func takePieceBytes(atMost most: Int) -> Int {
        let logged = Int(clamping: bytesSince - min(bytesSince, writing?.value.bytesAtPiece ?? 0))
        let since = bytesSince
        writing?.value.bytesAtPiece = since
        return min(most, max(Self.pieceBytesMin, Self.pieceBytesPerLogByte * logged))
    }

    private static let pieceBytesMin = 16 << 10
    private static let pieceBytesPerLogByte = 4

    /// The current snapshot failed.
    mutating func gaveUp(until tick: UInt64) {
        notBeforeTick = tick
        guard let writing = writing?.value else { return }
        entriesSince += writing.entriesBefore
        bytesSince += writing.bytesBefore
        self.writing = nil
    }

    /// A stored snapshot cannot be read.
    mutating func forget(_ metadata: SnapshotMetadata) {
        if latest?.index == metadata.index { latest = nil }
    }

    /// The state was replaced by a received snapshot.
    mutating func restored(_ metadata: SnapshotMetadata, bytes: Int) {
        invariant(restoring?.value.metadata == metadata, "the installed snapshot is the last one that was received")
        last = restoring.map { (metadata.index, $0.value.decoder.format) }
        restoring = nil
        (entriesSince, bytesSince, workSince) = (0, 0, 0)
        became(metadata, bytes: bytes)
    }

    mutating func became(_ metadata: SnapshotMetadata, bytes: Int) {
        if let latest, latest.index > metadata.index { return }
        latest = metadata
        latestBytes = bytes
    }

    mutating func read(for purpose: Purpose) -> SnapshotRequestID {
        let id = SnapshotRequestID(nextRequest)
        nextRequest += 1
        reading[id] = purpose
        return id
    }

    mutating func finishRead(_ id: SnapshotRequestID) -> Purpose? {
        reading.removeValue(forKey: id)
    }
}
