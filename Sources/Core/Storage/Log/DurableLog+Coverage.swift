internal import Raft

// Determines which segments can be deleted. The log is kept from the oldest stored snapshot on: if a start finds the newest snapshot damaged,
// it uses the older one and the log since then, and loses nothing.
extension DurableLog {
    /// The newest snapshot that is not known to be damaged.
    var newestWhole: SnapshotMetadata? { wholeSnapshots.last }

    private var wholeSnapshots: [SnapshotMetadata] {
        snapshots.filter { snapshot in !damaged.contains { $0.file == snapshot.file } }.map(\.metadata)
    }

    /// The snapshot from which on the log is kept: the oldest one after which no entry is missing.
    private var oldestContinued: SnapshotMetadata? {
        guard let newest = newestWhole else { return nil }
        // A damaged segment is deleted as soon as the newest snapshot covers it. The older snapshot cannot be used without it.
        let hasCoveredDamage = segments.indices.dropFirst().contains { next in
            segments[next].startIndex <= deletableIndex(before: newest.index.position)
                && damaged.contains { $0.file == segments[next - 1].file }
        }
        return hasCoveredDamage ? newest : wholeSnapshots.first { $0.index.position >= head.terms.base } ?? newest
    }

    /// The last entry that can be deleted if a snapshot covers the log up to `index`.
    private func deletableIndex(before index: UInt64) -> UInt64 { index - min(index, options.retainedEntries) }

    /// Removes and returns the first segment, if the log is kept from a later one on.
    mutating func takeCoveredSegment() -> Segment? {
        oldestContinued.flatMap { takeSegment(coveredThrough: $0.index.position) }
    }

    private mutating func takeSegment(coveredThrough index: UInt64) -> Segment? {
        guard segments.count >= 2, segments[1].startIndex <= deletableIndex(before: index) else { return nil }
        return segments.removeFirst()
    }

    /// Drops the terms of entries that are in no remaining segment.
    mutating func compactHead() {
        guard let oldest = oldestContinued, head.terms.contains(index: oldest.index.position, term: oldest.term.number)
        else { return }
        head.compact(to: oldest.index.position)
    }

    /// Called when the disk is full. Deletes all segments that the newest snapshot covers, including those that only an older snapshot needs.
    mutating func makeRoom(_ effects: inout StorageEffects) {
        if let newest = newestWhole { removeCoveredSegments(through: newest.index.position, &effects) }
    }

    /// Deletes the segments that are no longer needed. The first one is reused as the spare segment.
    mutating func removeCoveredSegments(_ effects: inout StorageEffects) {
        guard let oldest = oldestContinued?.index.position else { return }
        removeCoveredSegments(through: oldest, &effects)
    }

    mutating func removeCoveredSegments(through index: UInt64, _ effects: inout StorageEffects) {
        // A new segment is being created, and the one before it must still be closed. This method is called again afterwards.
        guard flight?.beginning == nil else { return }
        while let segment = takeSegment(coveredThrough: index) {
            if spare.isMissing, segment.isWhole, segment.bytes == options.segmentBytes, mayRecycle {
                spare = .underWay
                spareBytes = segment.bytes
                enqueue(.recycling, &effects) { lane in
                    [.rename(lane.nextID(), from: segment.file, to: .spare), .flushDirectory(lane.nextID())]
                }
            } else {
                enqueue(.removal, &effects) { lane in [.delete(lane.nextID(), file: segment.file)] }
            }
        }
    }
}
