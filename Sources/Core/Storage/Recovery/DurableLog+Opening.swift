internal import Bytes
internal import Raft

// Recovered data may exist only in the page cache, because an earlier process may have stopped after a failed flush.
// So the end of the log, as far as no record states that it was synced, is written again unchanged and flushed before it is reported.
// The same write clears the remains of a torn batch, so that no later start can read them as a part of the log.
extension DurableLog {
    mutating func rereadTail(_ recovery: inout Recovery, _ scan: LogScan, _ effects: inout StorageEffects) {
        guard let segment = scan.segments.last else { return }
        recovery.step = .rereadingTail
        let tail = scan.tail
        submitLog(&effects) { lane in
            [.read(lane.nextID(), file: segment.file, at: tail.unproven, count: tail.end - tail.unproven)]
        }
    }

    mutating func tailRead(_ bytes: [UInt8], _ recovery: inout Recovery, _ effects: inout StorageEffects) {
        guard let scan = recovery.scan, let segment = scan.segments.last else { return }
        let tail = scan.tail
        guard scan.endsAsBefore(bytes) else {
            let failure = StorageError(
                .recordsDamaged, file: segment.file, offset: tail.unproven,
                firstLostIndex: LogIndex(scan.head.terms.last + 1), remedy: .checkDiskAndRestart)
            return fail(failure, &effects)
        }
        let fileBytes = recovery.files.first { $0.name == segment.file }?.bytes ?? 0
        let end = Format.sectorEnd(tail.end)
        let limit = max(end, min(fileBytes / Format.sectorBytes * Format.sectorBytes, segment.recordsEnd))
        let cleared = min(limit, max(tail.strayEnd, Format.sectorEnd(end + options.batchBytesMax)))
        var rewritten = bytes
        // These are megabytes, and `repeatElement` would take seconds for them in an unoptimised build.
        rewritten += [UInt8](repeating: 0, count: cleared - tail.end)
        recovery.step = .rewritingTail
        // A torn long entry may have left more bytes than that.
        let isLongTorn = format == Format.longRecordsVersion && scan.hasTornTail
        let torn = isLongTorn ? min(limit, Format.sectorEnd(cleared + Format.payloadBytesMax)) - cleared : 0
        submitLog(&effects) { lane in
            let rewriting = DiskOperation.write(
                lane.nextID(), file: segment.file, at: tail.unproven, bytes: rewritten)
            let clearing =
                torn > 0 ? [DiskOperation.zeroFill(lane.nextID(), file: segment.file, at: cleared, count: torn)] : []
            return [rewriting] + clearing + [
                .flush(lane.nextID(), file: segment.file),
                // The file names may exist only in the cache too.
                .flushDirectory(lane.nextID()),
            ]
        }
    }

    /// The log is correct and durable now. Deletes unnecessary files and raises the incarnation durably.
    /// Peers use it to detect messages from a process that has ended.
    mutating func raiseIncarnation(_ recovery: inout Recovery, _ effects: inout StorageEffects) {
        guard let scan = recovery.scan else { return }
        head = scan.head
        synced = head.sequence
        segments = scan.segments
        writeOffset = Format.sectorEnd(scan.tail.end)
        recovery.fragments = scan.everything
        recovery.scan = nil
        if let segment = segments.last { seed = SegmentSeed(identity: identity, segment: segment.number) }
        snapshots = recovery.snapshot.map { recovery.older + [$0] } ?? []
        while takeCoveredSegment() != nil {}
        damagedSnapshots = recovery.damaged.map(\.file)
        if !options.keepsIncarnation || incarnation == 0 { incarnation += 1 }
        recovery.step = .raisingIncarnation
        let superfluous = superfluousFiles(recovery)
        let file = identityFile.encoded()
        submitLog(&effects) { lane in
            superfluous.map { .delete(lane.nextID(), file: $0) } + [
                .create(lane.nextID(), file: .identityTemporary),
                .write(lane.nextID(), file: .identityTemporary, at: 0, bytes: file),
                .flush(lane.nextID(), file: .identityTemporary),
            ]
        }
    }

    private func superfluousFiles(_ recovery: Recovery) -> [FileName] {
        let firstSegment = segments.first?.number ?? 0
        return recovery.files.map(\.name).filter { name in
            if let number = name.segmentNumber { return number < firstSegment }
            if name.snapshotIdentity != nil {
                return !snapshots.contains { $0.file == name } && !damagedSnapshots.contains(name)
            }
            return [.spare, .snapshotTemporary, .incomingTemporary].contains(name)
        }
    }

    /// Writes the first batch of this start. It ends with a seal, which states that the recovered log is synced.
    mutating func open(_ recovery: inout Recovery, _ effects: inout StorageEffects) {
        recovery.step = .opening
        switch recovery.outcome {
        case .whole(let entries):
            if head.terms.base > recovery.base.index.position {
                // The last intact part of the log starts later than the log.
                head.cut(to: IntactPrefix(after: recovery.base, entries))
            }
            compactHead()
        case .superseded:
            if let metadata = recovery.snapshot?.metadata { waiting.append(.base(metadata)) }
        case .damaged(let prefix, let promised):
            // The batch starts with the hard state, so a torn batch cannot truncate the log without the promised end.
            head.hardState.promisedEnd = promised
            waiting.append(.cut(IntactPrefix(after: recovery.base, prefix)))
        }
        waiting.append(.seal(.opening))
        pump(&effects)
    }

    /// Continues recovery after the first batch is durable.
    mutating func recoveryOpened(_ effects: inout StorageEffects) {
        guard var recovery else { return }
        if let snapshot = recovery.snapshot {
            recovery.step = .streamingSnapshot
            recovery.scanner = SnapshotScanner(identity: identity)
            let bytes = recovery.files.first { $0.name == snapshot.file }?.bytes ?? 0
            startReading(FileInfo(name: snapshot.file, bytes: bytes), &recovery, &effects)
            self.recovery = recovery
        } else {
            finishRecovery(recovery, &effects)
        }
    }

    mutating func snapshotPieceStreamed(
        _ bytes: [UInt8], _ recovery: inout Recovery, _ effects: inout StorageEffects
    ) {
        recovery.readOffset += bytes.count
        let isLast = bytes.isEmpty || recovery.readOffset >= recovery.reading.bytes
        do throws(SnapshotScanner.Damage) {
            let chunks = try recovery.scanner?.feed(bytes, collecting: true) ?? []
            effects.events += chunks.map { .recoveredSnapshotBytes($0) }
            guard isLast else { return readOn(recovery, &effects) }
            try recovery.scanner?.end()
        } catch {
            let failure = StorageError(
                .snapshotDamaged, file: recovery.reading.name, offset: error.offset, remedy: .checkDiskAndRestart)
            return fail(failure, &effects)
        }
        finishRecovery(recovery, &effects)
    }

    private mutating func finishRecovery(_ recovery: Recovery, _ effects: inout StorageEffects) {
        phase = .running
        self.recovery = nil
        var hardState = head.hardState
        // The commit index may have been written just before entries that a crash has lost, so limit it to the existing ones.
        let lowest = recovery.snapshot?.metadata.index ?? .zero
        hardState.commit = max(lowest, min(hardState.commit, LogIndex(head.terms.last)))
        effects.events.append(
            .recovered(
                RecoveredLog(
                    hardState: hardState, snapshot: recovery.snapshot?.metadata, entries: recovery.entries,
                    storeID: identity.storeID, incarnation: incarnation, isNew: recovery.isNew,
                    hadTornTail: recovery.hadTornTail, damagedSnapshots: damagedSnapshots, damage: recovery.damage,
                    fragments: hardState.promisedEnd == nil ? EntryPool() : recovery.fragments)))
    }
}
