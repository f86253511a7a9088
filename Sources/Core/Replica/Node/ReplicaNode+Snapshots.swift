internal import Bytes
internal import Coordination
internal import Raft
internal import Storage

/// Snapshots: taken from a view without blocking writes, sent in pieces to lagging members, and installed from a leader.
extension ReplicaNode {
    // MARK: Taking snapshots

    mutating func takeSnapshotIfDue(_ effects: inout Effects) {
        let makesUpForDamage = storage.repairIndex.map { $0.position <= state.appliedIndex } ?? false
        let rewrites = storage.rewriteIndex.map { $0.position <= state.appliedIndex } ?? false
        guard mode != .closing, makesUpForDamage || rewrites || snapshots.isDue(options),
            ticks >= snapshots.notBeforeTick,
            !isSendingOldest || snapshots.bytesSince / 4 > snapshots.logBytesMax(options)
        else { return }
        beginSnapshot(&effects)
    }

    /// Whether a member is still receiving a snapshot that would be deleted if a new one were taken. The new snapshot
    /// is then delayed, but only until the log reaches a limit.
    @inline(__always)
    private var isSendingOldest: Bool {
        guard raft.facts.isLeader, let latest = snapshots.latest else { return false }
        return raft.memberStatuses.contains { status in
            guard case .snapshot(let index, offset: _) = status.flow else { return false }
            return index < latest.index && isMoving(status.member)
        }
    }

    mutating func beginSnapshot(_ effects: inout Effects) {
        guard snapshots.writing == nil, !snapshots.isRestoring, !isApplyUnfinished,
            state.appliedIndex == raft.appliedIndex.position,
            let metadata = raft.snapshotMetadata(at: raft.appliedIndex)
        else { return }
        snapshots.began(metadata, of: state)
        effects.events.append(.snapshotStarted(metadata))
        record(storage.step(.beginSnapshot(metadata)), &effects)
    }

    /// Whether the current snapshot has another piece to encode, and the disk has kept up with the previous ones.
    ///
    /// It changes nothing, and is `mutating` only to avoid a copy of the log in every step.
    mutating func maySnapshotGoOn() -> Bool {
        guard let writing = snapshots.writing else { return false }
        return mode != .closing && writing.value.encoder != nil
            && storage.snapshotBytesUnwritten < storage.options.snapshotBytesPendingMax
    }

    /// Encodes the next piece of the snapshot, one per step, so that a large state does not delay other work.
    mutating func writeSnapshot(_ effects: inout Effects) {
        guard maySnapshotGoOn() else { return }
        let bytesMax = snapshots.takePieceBytes(atMost: options.snapshotChunkBytes)
        if let bytes = snapshots.writing?.value.encoder?.next(bytesMax: bytesMax) {
            record(storage.step(.snapshotBytes(bytes)), &effects)
        } else {
            snapshots.writing?.value.encoder = nil
            record(storage.step(.finishSnapshot), &effects)
        }
    }

    mutating func snapshotBecameDurable(_ metadata: SnapshotMetadata, bytes: Int, _ effects: inout Effects) {
        invariant(
            snapshots.writing?.value.metadata.index == metadata.index, "the durable snapshot is the one that was begun")
        snapshots.writing = nil
        snapshots.became(metadata, bytes: bytes)
        effects.events.append(.snapshotTaken(metadata, bytes: bytes))
        if snapshots.isWanted { offerSnapshot(&effects) }
    }

    mutating func snapshotFailed(_ metadata: SnapshotMetadata, _ failure: DiskError, _ effects: inout Effects) {
        snapshots.gaveUp(until: ticks + UInt64(options.electionTicks))
        effects.events.append(.snapshotFailed(metadata, failure))
    }

    // MARK: Sending snapshots

    mutating func snapshotWanted(_ effects: inout Effects) {
        snapshots.isWanted = true
        offerSnapshot(&effects)
    }

    /// Offers the latest snapshot if the log in memory continues it. Otherwise takes a new one.
    private mutating func offerSnapshot(_ effects: inout Effects) {
        if let latest = snapshots.latest, latest.index.next >= raft.firstIndex {
            snapshots.isWanted = false
            consensus(.snapshotAvailable(latest, bytes: UInt64(snapshots.latestBytes)), &effects)
            // The members that waited for it count as making progress from now on, so that the log after the snapshot is kept.
            recordFollowerProgress()
        } else if ticks >= snapshots.notBeforeTick {
            beginSnapshot(&effects)
        }
    }

    mutating func readChunk(_ request: SnapshotChunkRequest, _ effects: inout Effects) {
        guard mode != .closing else { return }
        let id = snapshots.read(for: .send(request))
        let offset = Int(clamping: request.offset)
        record(
            storage.step(
                .readSnapshot(id, index: request.metadata.index, offset: offset, bytesMax: request.bytesMax)),
            &effects)
    }

    mutating func snapshotRead(
        _ id: SnapshotRequestID, offset: Int, bytes: [UInt8], isLast: Bool, _ effects: inout Effects
    ) {
        switch snapshots.finishRead(id) {
        case .send(let request):
            let chunk = SnapshotChunk(
                metadata: request.metadata, offset: UInt64(offset), bytes: bytes, isLast: isLast)
            consensus(.snapshotChunkRead(chunk, for: request.member), &effects)
        case .restore(let metadata):
            restored(metadata, offset: offset, bytes: bytes, isLast: isLast, &effects)
        case nil: break
        }
    }

    mutating func snapshotNotRead(_ id: SnapshotRequestID, _ failure: StorageError?, _ effects: inout Effects) {
        switch snapshots.finishRead(id) {
        case .send(let request):
            // Do not offer this snapshot again: the consensus core requests another one at once.
            snapshots.forget(request.metadata)
            consensus(.snapshotUnreadable(request.metadata), &effects)
        case .restore(let metadata):
            guard mode != .closing, snapshots.restoring?.value.metadata == metadata else { return }
            fail(failure.map(ReplicaError.storage) ?? .snapshotNotUnderstood(metadata), &effects)
        case nil: break
        }
    }

    // MARK: Installing snapshots

    /// Whether a second state is being built from a received snapshot.
    @inline(__always)
    public var isInstallingSnapshot: Bool { snapshots.isRestoring }

    mutating func storeChunk(_ chunk: SnapshotChunk, _ effects: inout Effects) {
        // The core passes one chunk at a time, and the next after this one is reported.
        guard snapshots.restoring == nil else { return snapshots.heldChunk = chunk }
        record(
            storage.step(
                .receiveSnapshotChunk(
                    chunk.metadata, offset: Int(clamping: chunk.offset), bytes: chunk.bytes, done: chunk.isLast)),
            &effects)
    }

    /// The log now starts with a received snapshot, which includes all entries that were waiting to be applied.
    ///
    /// Requests whose entries are in the snapshot are not applied here one by one. Their outcome stays unknown until their deadline.
    mutating func restore(_ metadata: SnapshotMetadata, _ effects: inout Effects) {
        invariant(metadata.index > appliedIndex, "a received snapshot is newer than the state")
        applying.removeAll()
        pending.forgetJointChange()
        retained.removeAll()
        snapshots.restoring = Indirect(
            SnapshotWork.Restoring(metadata: metadata, decoder: StateSnapshotDecoder(), offset: 0))
        holdVote()
        readForRestore(metadata, offset: 0, &effects)
    }

    private mutating func readForRestore(_ metadata: SnapshotMetadata, offset: Int, _ effects: inout Effects) {
        let id = snapshots.read(for: .restore(metadata))
        record(
            storage.step(
                .readSnapshot(id, index: metadata.index, offset: offset, bytesMax: options.snapshotChunkBytes)),
            &effects)
    }

    private mutating func restored(
        _ metadata: SnapshotMetadata, offset: Int, bytes: [UInt8], isLast: Bool, _ effects: inout Effects
    ) {
        guard snapshots.restoring?.value.metadata == metadata, snapshots.restoring?.value.offset == offset else {
            return
        }
        snapshots.restoring?.value.offset = offset + bytes.count
        _ = snapshots.restoring?.value.decoder.add(bytes)
        guard isLast else {
            readForRestore(metadata, offset: offset + bytes.count, &effects)
            return
        }
        guard let state = snapshots.restoring?.value.decoder.state, state.appliedIndex == metadata.index.position,
            state.appliedTerm == metadata.term.number
        else {
            fail(.snapshotNotUnderstood(metadata), &effects)
            return
        }
        guard state.featureLevel <= options.commandSet.level else {
            fail(.releaseTooOld(clusterLevel: state.featureLevel), &effects)
            return
        }
        self.state = state
        options.configure(&self.state)
        snapshots.restored(metadata, bytes: offset + bytes.count)
        pledgesApplied(through: metadata.index)
        effects.events.append(.restoredFromLeader(metadata))
        consensus(.applied(through: metadata.index), &effects)
        if let held = snapshots.heldChunk.take(), mode != .closing { storeChunk(held, &effects) }
    }
}
