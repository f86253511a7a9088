internal import Raft

/// The findings of a start. Nothing on the disk is changed before the whole log was read and its end is proven.
struct Recovery: Sendable {
    enum Step: Sendable {
        case listing
        case readingIdentity
        case verifyingSnapshot
        case readingOlderHeaders
        case scanning
        case rereadingTail
        case rewritingTail
        /// A new directory: its first segment and identity file are written with temporary names.
        case creating
        /// The segment gets its final name first and the identity file last, so a directory with an identity file has a log.
        case namingFirstSegment
        case namingIdentity
        /// The identity file with the raised incarnation is written, then renamed.
        case raisingIncarnation
        case namingRaisedIdentity
        /// The first batch of this start is being written.
        case opening
        case streamingSnapshot
    }

    var step = Step.listing
    var files: [FileInfo] = []
    var isNew = false

    // The file that is being read in pieces.
    var reading = FileInfo(name: .identity, bytes: 0)
    var readOffset = 0

    /// Snapshots that were not checked yet, newest first.
    var candidates: [FileInfo] = []
    var scanner: SnapshotScanner?
    var damaged: [(file: FileName, damage: SnapshotScanner.Damage)] = []
    /// The newest intact snapshot.
    var snapshot: StoredSnapshot?
    /// Older snapshots, of which only the header was read, in ascending order.
    var older: [StoredSnapshot] = []

    /// The segments still to be read, last first.
    var segmentsLeft: [FileInfo] = []
    var scan: LogScan?

    var outcome = LogScan.Outcome.whole([])
    var damage: [LogDamage] = []
    var fragments = EntryPool()
    var hadTornTail = false

    /// The entries that the member can use.
    var entries: [Entry] {
        switch outcome {
        case .whole(let entries), .damaged(prefix: let entries, promised: _): entries
        case .superseded: []
        }
    }

    /// The last entry before the log.
    var base: LogEnd {
        snapshot.map { LogEnd($0.metadata.term, $0.metadata.index) } ?? LogEnd(.zero, .zero)
    }
}
