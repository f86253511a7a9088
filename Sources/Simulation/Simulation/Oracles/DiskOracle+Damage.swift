internal import Storage
internal import StorageTestKit

/// Decides which damage a log can detect.
extension DiskOracle {
    mutating func suffered(_ damage: DiskDamage) { damages.append(damage) }

    /// Whether no log could distinguish the damage from a torn tail. That is the case if it hits the last batch, which nothing confirms yet,
    /// or removes the whole last segment before the previous one is closed, or after the batch that closed it was lost.
    /// It is also the case if the last segment is replaced by a file that has received one of its batches: that batch then looks like the last one.
    func isBeyondModel(_ damage: DiskDamage) -> Bool {
        if takesLastSegment(damage) {
            return lastBatch.offset < 1_024
                || damages.contains { hits(closingBatch, $0) || copiesFromLastSegment($0, to: damage.file) }
        }
        if hits(closingBatch, damage), damages.contains(where: takesLastSegment) { return true }
        return hits(lastBatch, damage) || hits(flushedBatch, damage)
    }

    private func takesLastSegment(_ damage: DiskDamage) -> Bool {
        switch damage.kind {
        case .removed, .renamed, .copied:
            [damage.file, damage.target].contains { $0.flatMap(Self.segment) == lastBatch.segment }
        case .truncated, .garbageAppended, .bitFlipped, .sectorZeroed, .sectorStale, .sectorMisdirected,
            .batchMisdirected:
            false
        }
    }

    private func copiesFromLastSegment(_ damage: DiskDamage, to file: FileName) -> Bool {
        Self.segment(damage.file) == lastBatch.segment && damage.target == file
    }

    /// Whether damage within files reaches a batch or data behind it.
    private func hits(_ batch: (segment: UInt64, offset: Int), _ damage: DiskDamage) -> Bool {
        func touches(_ file: FileName, _ end: Int) -> Bool { Self.segment(file) == batch.segment && end > batch.offset }
        switch damage.kind {
        case .removed, .renamed, .copied, .truncated, .garbageAppended: return false
        case .bitFlipped, .sectorZeroed, .sectorStale, .sectorMisdirected, .batchMisdirected:
            return touches(damage.file, damage.offset + damage.count)
                || damage.target.map { touches($0, damage.targetOffset + damage.count) } ?? false
        }
    }
}
