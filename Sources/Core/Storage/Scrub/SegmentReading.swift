internal import Bytes

/// Checks the records of a segment that is in use or closed. Keeps only the record that a piece has cut off.
///
/// A log in use has no torn tail: all records up to the last flushed one are consecutive, and anything else is damage.
struct SegmentReading: Sendable {
    let segment: Segment
    private let seed: SegmentSeed
    /// The offset of the next record.
    private var next = 0
    /// The part of that record in the last piece.
    private var begun: [UInt8] = []
    private var last: (sequence: UInt64, crc: UInt32)?
    /// The offset of a missing record in the middle of a batch. The end of the batch was torn off before a start,
    /// and the log continued in the next sector.
    private var torn: Int?
    /// The last sequence number that was durable when the piece was requested.
    var end: UInt64 = 0

    init(_ segment: Segment, identity: Identity) {
        self.segment = segment
        seed = SegmentSeed(identity: identity, segment: segment.number)
    }

    /// The offset of the next piece in the file.
    var offset: Int { next + begun.count }

    /// Checks the file's next bytes. `isCut`: there are fewer than requested, because the file ends there.
    mutating func take(_ piece: [UInt8], isCut: Bool) -> DiskScrub.Finding {
        let start = next
        // A single array grows with a record that spans several pieces.
        var bytes: [UInt8] = []
        swap(&bytes, &begun)
        if bytes.isEmpty { bytes = piece } else { bytes += piece }
        let finding = follow(bytes, isCut: isCut)
        if next > start { bytes = Array(bytes.dropFirst(next - start)) }
        begun = bytes
        return finding
    }

    private mutating func follow(_ bytes: [UInt8], isCut: Bool) -> DiskScrub.Finding {
        let start = next
        return bytes.withUnsafeBytes { buffer in
            while next - start + RecordHeader.bytes <= buffer.count {
                let at = next - start
                guard let header = RecordHeader(buffer, at: at), follows(header),
                    next + header.recordBytes <= segment.recordsEnd
                else {
                    guard torn == nil, Format.sectorEnd(next) > next else { return .damaged(at: torn ?? next) }
                    torn = next
                    next = Format.sectorEnd(next)
                    continue
                }
                guard at + header.recordBytes <= buffer.count else { break }
                guard seed.verifies(header, in: buffer, at: at) else { return .damaged(at: next) }
                torn = nil
                last = (header.sequence, header.crc)
                guard header.sequence < end else { return .whole }
                next += header.recordBytes
                if header.isLastInBatch { next = Format.sectorEnd(next) }
            }
            return isCut ? .damaged(at: torn ?? next) : .unfinished
        }
    }

    private func follows(_ header: RecordHeader) -> Bool {
        guard let last else { return header.kind == .segmentHeader }
        return header.sequence == last.sequence + 1 && header.predecessorCRC == last.crc
    }
}
