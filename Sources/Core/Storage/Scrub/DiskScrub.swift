/// The progress of the scrub, which re-reads stored data to find corruption.
///
///     identity ──► segments, oldest first ──► snapshots, oldest first ──► repeat
struct DiskScrub: Sendable {
    /// A file that is being read.
    indirect enum Reading: Sendable {
        /// With the expected content.
        case identity([UInt8])
        case segment(SegmentReading)
        case snapshot(SnapshotReading)

        var file: FileName {
            switch self {
            case .identity: .identity
            case .segment(let reading): reading.segment.file
            case .snapshot(let reading): reading.snapshot.file
            }
        }

        /// The offset of the next piece in the file, in bytes.
        var offset: Int {
            switch self {
            case .identity: 0
            case .segment(let reading): reading.offset
            case .snapshot(let reading): reading.offset
            }
        }
    }

    /// The result of checking one piece of a file.
    enum Finding: Equatable, Sendable {
        case unfinished
        case whole
        case damaged(at: Int)
    }

    /// Nil between two rounds.
    var reading: Reading?
    /// The last segment and the index of the last snapshot when the round started. Later files belong to the next round.
    /// Otherwise a round might never end if files are created faster than they are read.
    var lastSegment: UInt64 = 0
    var lastSnapshot: UInt64 = 0
    /// The number of bytes that were requested; nil if no read is in progress.
    var requested: Int?
}
