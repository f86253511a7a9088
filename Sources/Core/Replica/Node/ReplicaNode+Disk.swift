internal import Bytes
internal import Determinism
internal import Raft
internal import Storage

/// Connects the node with its log: disk operations and storage events.
extension ReplicaNode {
    mutating func completed(_ completions: [DiskCompletion], _ effects: inout Effects) {
        for completion in completions { record(storage.step(.completed(completion)), &effects) }
    }

    /// Collects the log's disk operations and handles its events.
    mutating func record(_ news: StorageEffects, _ effects: inout Effects) {
        effects.disk += news.operations
        if !news.persisted.isEmpty, let requested = gate.oldestRequested {
            health.monitor.flushed(nanoseconds: now.nanosecondsSince(requested))
        }
        for id in news.persisted {
            let released = gate.persisted(id)
            for envelope in released {
                effects.send.append(PeerEnvelope(to: envelope.to, message: .raft(envelope.message)))
            }
            consensus(.persisted(id), &effects)
            invariant(
                released.last?.message.term ?? .zero <= raft.facts.durableTerm,
                "the term of a released promise is durable")
        }
        for event in news.events { handle(event, &effects) }
    }

    private mutating func handle(_ event: StorageEvent, _ effects: inout Effects) {
        switch event {
        case .snapshotDurable(let metadata, let bytes): snapshotBecameDurable(metadata, bytes: bytes, &effects)
        case .snapshotFailed(let metadata, let failure): snapshotFailed(metadata, failure, &effects)
        case .snapshotWantsBytes: break  // Each step continues while the disk keeps up.
        case .snapshotChunkStored(let metadata, let next):
            consensus(.snapshotChunkStored(metadata, next: UInt64(next)), &effects)
        case .snapshotInstalled(let metadata): consensus(.snapshotReceived(metadata), &effects)
        case .snapshotNotInstalled(let metadata, stored: _): consensus(.snapshotRejected(metadata), &effects)
        case .snapshotRead(let id, let offset, let bytes, let isLast):
            snapshotRead(id, offset: offset, bytes: bytes, isLast: isLast, &effects)
        case .snapshotNotRead(let id, let failure): snapshotNotRead(id, failure, &effects)
        case .reread(let bytes, let isLast):
            scrub.recordRead(bytes: bytes)
            if isLast { scrub.endRound(after: options.scrubTicks) }
        case .damageFound(let damage): effects.events.append(.damageFound(damage))
        case .damageRepaired(let damage): effects.events.append(.damageRepaired(damage))
        case .rewritten(let index): effects.events.append(.filesRewritten(through: index))
        case .rewriteFailed(let failure): effects.events.append(.rewriteFailed(failure))
        case .degraded(let failure): diskFilled(failure, &effects)
        case .restored:
            isDiskFull = false
            effects.events.append(.diskRecovered)
        case .failed(let failure): fail(.storage(failure), &effects)
        case .closed: closed(&effects)
        case .recoveredSnapshotBytes, .recovered: break  // Only before the node exists: see ReplicaRecovery.
        }
    }

    mutating func verifyIfDue(_ effects: inout Effects) {
        guard options.scrubTicks > 0, ticks >= scrub.nextTick else { return }
        guard scrub.isUnderWay else {
            let pieces = UInt64(storage.storedPieces)
            return scrub.beginRound(at: ticks, pieces: pieces, within: options.scrubTicks)
        }
        scrub.readPiece(at: ticks)
        record(storage.step(.verify), &effects)
    }

    /// Nothing can be acknowledged until there is free space, so another member should lead.
    private mutating func diskFilled(_ failure: DiskError, _ effects: inout Effects) {
        isDiskFull = true
        effects.events.append(.diskFull(failure))
        for request in pending.held.removeAll(where: \.isWrite) { effects.reject(request.id, .diskFull) }
        if !leadsWithFullDisk { giveUpLeadership(because: .diskFull, &effects) }
    }
}
