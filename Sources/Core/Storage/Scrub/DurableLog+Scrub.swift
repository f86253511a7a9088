internal import Bytes
internal import Raft

// Damage stays undetected until the data is read. A start would find it, perhaps on two members at once. So stored data
// is scrubbed while the log is in use and the same content is still in memory.
extension DurableLog {
    /// Maximum number of pieces that a round reads. Each file has at least one, the identity file included.
    public var storedPieces: Int {
        segments.reduce(1) { $0 + $1.bytes / options.readBytes + 1 }
            + snapshots.reduce(0) { $0 + $1.fileBytes / options.readBytes + 1 }
    }

    mutating func verify(_ effects: inout StorageEffects) {
        guard phase == .running, !isClosing, scrub.requested == nil else { return }
        if scrub.reading == nil {
            scrub.lastSegment = segments.last?.number ?? 0
            scrub.lastSnapshot = snapshots.last?.metadata.index.position ?? 0
        }
        if !isCurrent(scrub.reading) { scrub.reading = reading(after: scrub.reading) }
        guard let reading = scrub.reading else {
            effects.events.append(.reread(bytes: 0, isLast: true))
            return
        }
        var count = options.readBytes
        switch reading {
        case .identity: count = IdentityFile.bytesMax + 1
        case .segment(var segment):
            segment.end = lastDurableSequence(of: segment.segment)
            scrub.reading = .segment(segment)
        case .snapshot: break
        }
        scrub.requested = count
        enqueue(.rereading, &effects) { lane in
            [.reread(lane.nextID(), file: reading.file, at: reading.offset, count: count)]
        }
    }

    mutating func pieceReread(_ bytes: [UInt8], _ effects: inout StorageEffects) {
        guard let requested = scrub.requested.take(), let reading = scrub.reading else { return }
        var finding = DiskScrub.Finding.whole
        // The file was deleted or replaced meanwhile, so its content no longer matters.
        if isCurrent(reading) {
            let isCut = bytes.count < requested
            switch reading {
            case .identity(let written): finding = bytes == written ? .whole : .damaged(at: 0)
            case .segment(var segment):
                finding = segment.take(bytes, isCut: isCut)
                scrub.reading = .segment(segment)
            case .snapshot(var snapshot):
                finding = snapshot.take(bytes, isCut: isCut)
                scrub.reading = .snapshot(snapshot)
            }
        }
        finish(reading, finding, bytes: bytes.count, &effects)
    }

    /// Handles a failed read. Disks usually report an error for a bad sector.
    mutating func pieceNotReread(_ failure: DiskError, _ effects: inout StorageEffects) {
        scrub.requested = nil
        guard let reading = scrub.reading else { return }
        switch failure.kind {
        case .ioError, .notFound: finish(reading, .damaged(at: reading.offset), bytes: 0, &effects)
        // These errors do not indicate that the file is damaged.
        case .noSpace, .other: finish(reading, .whole, bytes: 0, &effects)
        }
    }

    private mutating func finish(
        _ reading: DiskScrub.Reading, _ finding: DiskScrub.Finding, bytes: Int, _ effects: inout StorageEffects
    ) {
        if case .damaged(let offset) = finding, isCurrent(reading) {
            recordDamage(StoredDamage(file: reading.file, offset: offset), &effects)
        }
        if finding != .unfinished { scrub.reading = self.reading(after: reading) }
        effects.events.append(.reread(bytes: bytes, isLast: scrub.reading == nil))
    }

    /// Whether the log still uses this file, unchanged since its reading started.
    private func isCurrent(_ reading: DiskScrub.Reading?) -> Bool {
        switch reading {
        case nil: false
        case .identity(let written): written == identityFile.encoded()
        case .segment(let reading): segments.contains { $0.number == reading.segment.number }
        case .snapshot(let reading): snapshots.contains(reading.snapshot)
        }
    }

    private func reading(after previous: DiskScrub.Reading?) -> DiskScrub.Reading? {
        var number: UInt64 = 0
        var index: UInt64?
        switch previous {
        case nil: return .identity(identityFile.encoded())
        case .identity: break
        case .segment(let reading): number = reading.segment.number
        case .snapshot(let reading): index = reading.snapshot.metadata.index.position
        }
        if index == nil, let segment = segments.first(where: { $0.number > number }),
            segment.number <= scrub.lastSegment
        {
            return .segment(SegmentReading(segment, identity: identity))
        }
        guard let snapshot = snapshots.first(where: { $0.metadata.index.position > index ?? 0 }),
            snapshot.metadata.index.position <= scrub.lastSnapshot
        else { return nil }
        return .snapshot(SnapshotReading(snapshot, identity: identity))
    }

    private func lastDurableSequence(of segment: Segment) -> UInt64 {
        segments.first { $0.number > segment.number }.map { $0.firstSequence - 1 } ?? synced
    }
}
