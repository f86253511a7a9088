internal import Bytes
internal import Raft
internal import Storage
internal import StorageTestKit

/// The expected contents of one member's disk, computed only from the operations that the disk executed.
///
/// A record is durable when the flush of its segment has succeeded and the segment's name is durable. Later records may or may not survive a
/// crash: a start must find everything durable, followed by some prefix of the rest.
struct DiskOracle {
    private struct Pending {
        var record: WrittenRecord.Content
        var segment: UInt64
        /// The offset of the record in the segment.
        var offset: Int
        var isFlushed = false
        /// A flush failed after the record was written: the kernel marks the page clean and never writes it.
        var isDropped = false
    }

    /// The log up to the last durable record.
    private(set) var durable = LogImage()
    /// The last entry of the newest durable snapshot.
    private var snapshot = LogEnd(.zero, .zero)
    /// The last entry that a durable snapshot covers.
    var snapshotIndex: UInt64 { snapshot.index.position }
    private var pending: [Pending] = []
    /// The last record that became durable.
    private var newestRecord: (segment: UInt64, offset: Int) = (0, -1)
    /// The start of the last batch in the log.
    private(set) var lastBatch: (segment: UInt64, offset: Int) = (0, 0)
    /// The start of the last batch in the preallocated segment, which has no number yet.
    private var spareBatch = 0
    private var lastWriteBytes = 0
    /// The start of the last flushed batch. A later batch confirms it only if that later batch has survived.
    private(set) var flushedBatch: (segment: UInt64, offset: Int) = (0, 0)
    /// The start of the last batch in the previous segment, which records that the log continues in the next one.
    private(set) var closingBatch: (segment: UInt64, offset: Int) = (0, 0)
    /// Damage to the disk since the last start.
    var damages: [DiskDamage] = []
    private var flushedTemporaries: Set<FileName> = []
    /// Segments that were named since the last flush of the directory.
    private var newlyNamedSegments: [UInt64] = []
    private var unflushedSnapshot = LogEnd(.zero, .zero)
    /// The log up to the promised end, before some of its entries were lost.
    private var promisedLog: LogImage?
    /// Describes a promise that the member removed from the disk without having fulfilled it; nil if there is none.
    private(set) var forgottenPromise: String?
    /// The logs that the disk may contain since a power loss, until a start shows which one it is; otherwise empty.
    private var candidates: [LogImage] = []
    /// The earliest end of a log that the current start may find. Its own writes change `durable` before it reports.
    private(set) var endBeforeStart: LogEnd?

    /// Whether the entry is on the disk, covered by a snapshot, or lost but still promised.
    func holds(index: UInt64, term: UInt64) -> Bool {
        index <= snapshotIndex || index <= durable.baseIndex || durable.term(at: index) == term
            || (index <= durable.promisedIndex && term <= durable.promisedTerm)
    }

    /// Whether the durable vote is this one.
    func hasVote(for candidate: MemberID, in term: Term) -> Bool {
        durable.term == term.number && durable.vote == candidate.rawValue
    }

    /// Whether the last write to the log can be torn. Sectors are atomic.
    var isTearable: Bool { lastWriteBytes > SimulatedDisk.sectorBytes }

    /// Whether an unflushed write changes the durable term or vote.
    var isPromiseUnderWay: Bool {
        pending.contains { item in
            guard !item.isFlushed, case .hardState(let term, let vote, _, _) = item.record else { return false }
            return term != durable.term || vote != durable.vote
        }
    }

    // MARK: Completed operations

    /// Records a successful operation. Returns a violation, if there is one.
    ///
    /// Calls `written` with each written entry: its index, term, kind, stamp and payload.
    mutating func done(
        _ operation: DiskOperation,
        written: (_ index: UInt64, _ term: UInt64, _ kind: UInt8, _ stamp: UInt64, _ payload: UnsafeRawBufferPointer)
            -> Void
    ) -> String? {
        switch operation {
        case .write(_, let file, let at, let bytes):
            if let segment = Self.segment(file) {
                lastWriteBytes = bytes.count
                if segment == Self.spare {
                    spareBatch = at
                } else if segment >= lastBatch.segment {
                    lastBatch = (segment, at)
                } else {
                    closingBatch = (segment, at)
                }
                bytes.withUnsafeBytes { record($0, in: segment, at: at, written) }
            } else {
                flushedTemporaries.remove(file)
            }
        case .create(_, let file), .zeroFill(_, let file, _, _): flushedTemporaries.remove(file)
        case .flush(_, let file):
            if let segment = Self.segment(file) {
                for place in pending.indices where pending[place].segment == segment && !pending[place].isDropped {
                    pending[place].isFlushed = true
                }
                if segment == lastBatch.segment { flushedBatch = lastBatch }
                promote()
            } else {
                flushedTemporaries.insert(file)
            }
        case .rename(_, let from, let to):
            if let segment = Self.segment(to) {
                // The first batch of a segment is written before the segment gets its name.
                for place in pending.indices where pending[place].segment == Self.spare {
                    pending[place].segment = segment
                }
                if segment != Self.spare, segment >= lastBatch.segment {
                    lastBatch = (segment, spareBatch)
                    // The batch is flushed before the segment gets its name.
                    flushedBatch = lastBatch
                }
                newlyNamedSegments.append(segment)
            } else if let fault = removed(from) {
                return fault
            }
            if let snapshot = Self.snapshot(to), flushedTemporaries.contains(from) {
                unflushedSnapshot = max(unflushedSnapshot, snapshot)
            }
            flushedTemporaries.remove(from)
        case .flushDirectory:
            newlyNamedSegments.removeAll(keepingCapacity: true)
            snapshot = max(snapshot, unflushedSnapshot)
            promote()
        case .delete(_, let file): return removed(file)
        case .list, .read, .reread: break
        }
        return nil
    }

    /// Records a failed operation.
    mutating func failed(_ operation: DiskOperation) {
        guard case .flush(_, let file) = operation, let segment = Self.segment(file) else { return }
        for place in pending.indices where pending[place].segment == segment { pending[place].isDropped = true }
    }

    private mutating func record(
        _ bytes: UnsafeRawBufferPointer, in segment: UInt64, at offset: Int,
        _ written: (UInt64, UInt64, UInt8, UInt64, UnsafeRawBufferPointer) -> Void
    ) {
        // A start writes the last batch of the log again, followed by zeros.
        pending.removeAll { $0.segment == segment && (offset..<offset + bytes.count).contains($0.offset) }
        WrittenRecord.forEach(in: bytes) { record in
            switch record.content {
            case .entry(let index, let term, let kind, let stamp, let payload):
                written(index, term, kind, stamp, UnsafeRawBufferPointer(rebasing: bytes[payload]))
            case .other: return
            case .hardState, .base, .cut: break
            }
            pending.append(Pending(record: record.content, segment: segment, offset: offset + record.offset))
        }
    }

    /// Marks records as durable, in order, if they are flushed and the name of their segment is durable.
    private mutating func promote() {
        var count = 0
        while count < pending.count, pending[count].isFlushed, !isNameUnflushed(pending[count].segment) {
            let place = (pending[count].segment, pending[count].offset)
            // A start writes the last batch again. Its records are not new, and the batch's next record may replace them.
            if place > newestRecord {
                recordForgottenPromise(pending[count].record)
                newestRecord = place
            }
            Self.apply(pending[count], to: &durable)
            count += 1
        }
        pending.removeFirst(count)
    }

    /// A new hard state ends a promise. The disk must then have the promised entries, or the log must be committed that far,
    /// or it must contradict the promised one, which only a leader can cause.
    private mutating func recordForgottenPromise(_ record: WrittenRecord.Content) {
        guard case .hardState(_, _, let commit, let next) = record, next < durable.promised,
            (durable.lastTerm, durable.lastIndex) < durable.promised
        else { return }
        let index = durable.promised.index
        if min(commit, durable.lastIndex) >= index { return }
        // Without a log, the promise came from other members, and this oracle does not know the promised entries.
        guard let promisedLog, !promisedLog.contradicts(durable) else { return }
        forgottenPromise =
            "takes back its promise of entry \(index)/\(durable.promised.term) with \(durable.lastIndex)/\(durable.lastTerm) on its disk"
    }

    private func isNameUnflushed(_ segment: UInt64) -> Bool {
        segment == Self.spare || newlyNamedSegments.contains(segment)
    }

    private static func apply(_ pending: Pending, to image: inout LogImage) {
        switch pending.record {
        case .entry(let index, let term, _, _, _): image.put(index: index, term: term, segment: pending.segment)
        case .hardState(let term, let vote, _, let promised):
            image.setHardState(term: term, vote: vote, promised: promised)
        case .cut(let index): image.cut(after: index)
        case .base(let index, let term): image.replace(index: index, term: term)
        case .other: break
        }
    }

    /// Records that a segment lost its name. A durable snapshot must cover its entries.
    private mutating func removed(_ file: FileName) -> String? {
        // Drops the records that a failed flush left in a segment that never got its name.
        if Self.segment(file) == Self.spare { pending.removeAll { $0.segment == Self.spare } }
        guard let segment = Self.segment(file), let last = durable.lastIndex(in: segment) else { return nil }
        guard last <= snapshotIndex else {
            return "\(file) is given up with entry \(last), and no durable snapshot covers more than \(snapshotIndex)"
        }
        durable.forget(through: last)
        return nil
    }

    // MARK: Crashes and starts

    /// The machine loses power. The disk may now have one of several contents, and the next start shows which.
    mutating func losePower() {
        // A crash during a start adds no candidates: the start has not reported its result yet, and does not change it.
        if candidates.isEmpty { candidates = images }
        pending = []
        newlyNamedSegments = []
        // The new name of a snapshot may have survived. A start makes it durable before it relies on it.
        flushedTemporaries = []
    }

    /// A start that follows an interrupted one has to find as much as that one.
    mutating func beginStart() {
        guard endBeforeStart == nil else { return }
        endBeforeStart = (candidates.isEmpty ? images : candidates)
            .map { LogEnd(Term($0.lastTerm), LogIndex($0.lastIndex)) }.min()
    }

    /// Whether a start may find this log. After a power loss, the log that it finds becomes the expected one.
    mutating func recovered(lastIndex: UInt64, lastTerm: UInt64, term: UInt64, vote: UInt64) -> Bool {
        let found = (candidates.isEmpty ? images : candidates).last { image in
            image.lastIndex == lastIndex && image.lastTerm == lastTerm && image.term == term && image.vote == vote
        }
        guard let found else { return false }
        endBeforeStart = nil
        damages = []
        if !candidates.isEmpty {
            durable = found
            candidates = []
        }
        return true
    }

    /// Takes over the contents that a start found on a damaged disk. The caller has already compared them with the expected ones.
    mutating func adopt(_ image: LogImage) {
        if image.promised != durable.promised { promisedLog = durable }
        durable = image
        endBeforeStart = nil
        candidates = []
        pending = []
        damages = []
    }

    /// The logs that a start may find, for error messages.
    var possibilities: String {
        (candidates.isEmpty ? images : candidates).map(Self.text).joined(separator: " or ")
    }

    /// The log up to the last durable record, and up to each later record.
    private var images: [LogImage] {
        var images = [durable]
        for item in pending {
            var next = images[images.count - 1]
            Self.apply(item, to: &next)
            images.append(next)
        }
        // A received snapshot counts as soon as it has its name, although the record that restarts the log with it follows later.
        for snapshot in [snapshot, unflushedSnapshot] {
            let (index, term) = (snapshot.index.position, snapshot.term.number)
            for var image in images where image.baseIndex < index && image.term(at: index) != term {
                image.replace(index: index, term: term)
                images.append(image)
            }
        }
        return images
    }

    private static func text(_ image: LogImage) -> String {
        "last \(image.lastIndex)/\(image.lastTerm) term \(image.term) vote \(image.vote)"
    }

    // MARK: File names

    /// The number of a segment. A preallocated one has none yet and counts as `spare`.
    static func segment(_ file: FileName) -> UInt64? {
        guard file.rawValue.hasPrefix("wal-") else { return file.rawValue == "spare" ? spare : nil }
        var number: UInt64 = 0
        for (place, digit) in file.rawValue.utf8.enumerated() where place >= 4 {
            switch digit {
            case 0x30...0x39: number = number << 4 | UInt64(digit - 0x30)
            case 0x61...0x66: number = number << 4 | UInt64(digit - 0x57)
            default: return nil
            }
        }
        return number
    }

    private static let spare = UInt64.max

    /// The last entry that a snapshot covers.
    static func snapshot(_ file: FileName) -> LogEnd? {
        guard file.rawValue.hasPrefix("snapshot-"),
            let index = UInt64(file.rawValue.dropFirst(9).prefix(16), radix: 16),
            let term = UInt64(file.rawValue.suffix(16), radix: 16)
        else { return nil }
        return LogEnd(Term(term), LogIndex(index))
    }
}
