internal import Raft

extension DurableLog {
    mutating func enqueue(
        _ purpose: BackgroundJob.Purpose, _ effects: inout StorageEffects,
        _ make: (inout DiskQueue) -> [DiskOperation]
    ) {
        jobs.append(BackgroundJob(purpose: purpose, operations: make(&backgroundLane)))
        runJobs(&effects)
    }

    /// Adds a job before all waiting ones, because the log may need its result soon.
    mutating func enqueueFirst(
        _ purpose: BackgroundJob.Purpose, _ effects: inout StorageEffects,
        _ make: (inout DiskQueue) -> [DiskOperation]
    ) {
        jobs.insert(BackgroundJob(purpose: purpose, operations: make(&backgroundLane)), at: 0)
        runJobs(&effects)
    }

    private mutating func runJobs(_ effects: inout StorageEffects) {
        guard job == nil, !jobs.isEmpty else { return }
        let next = jobs.removeFirst()
        job = next
        backgroundLane.submit(next.operations, &effects)
    }

    mutating func completeBackground(_ completion: DiskCompletion, _ effects: inout StorageEffects) {
        let outcome = backgroundLane.complete(completion)
        if case .waiting = outcome { return }
        guard let finished = job else { return }
        job = nil
        switch outcome {
        case .waiting: break
        case .done(let result): finish(finished.purpose, result, &effects)
        case .noSpace(let failure):
            backgroundLane.drop()
            recordUndeleted(by: finished)
            giveUp(finished.purpose, failure, &effects)
        case .failed(let failure, let operation):
            switch finished.purpose {
            case .snapshotRead(let read):
                backgroundLane.drop()
                let named = StorageError(.disk(failure), file: read.snapshot.file, remedy: .checkDiskAndRestart)
                effects.events.append(.snapshotNotRead(read.request, named))
            case .rereading:
                backgroundLane.drop()
                pieceNotReread(failure, &effects)
            case .spare, .recycling, .removal, .snapshotWrite, .snapshotWhole, .snapshotNamed, .identityWhole,
                .identityNamed, .rewritten:
                return reject(operation, failure, &effects)
            }
        }
        runJobs(&effects)
    }

    private mutating func finish(
        _ purpose: BackgroundJob.Purpose, _ result: DiskQueue.Reply, _ effects: inout StorageEffects
    ) {
        switch purpose {
        case .spare(let filled): continueSpare(filled: filled, &effects)
        case .recycling: spareIsReady(&effects)
        case .removal: break
        case .snapshotWrite(let role, let serial, let bytes, let isFlush, let nextOffset):
            snapshotWritten(role, serial, bytes, isFlush: isFlush, nextOffset: nextOffset, &effects)
        case .snapshotWhole(let role, let serial): nameSnapshot(role, serial, &effects)
        case .snapshotNamed(let role, let serial): snapshotNamed(role, serial, &effects)
        case .snapshotRead(let read):
            if case .read(let bytes) = result { snapshotRead(read, bytes, &effects) }
        case .rereading:
            if case .read(let bytes) = result { pieceReread(bytes, &effects) }
        case .rewritten: finishRewrite(&effects)
        case .identityWhole: nameIdentity(&effects)
        case .identityNamed: identityWritten(&effects)
        }
    }

    /// Handles a job that failed for lack of space. The log continues in its current segment.
    /// The member degrades only when the log needs the spare one.
    private mutating func giveUp(
        _ purpose: BackgroundJob.Purpose, _ failure: DiskError, _ effects: inout StorageEffects
    ) {
        switch purpose {
        case .spare:
            spare = .noSpace(failure)
            enqueueFirst(.removal, &effects) { lane in [.delete(lane.nextID(), file: .spare)] }
            makeRoom(&effects)
            if !waiting.isEmpty, flight == nil { pump(&effects) }
        case .recycling:
            spare = .noSpace(failure)
            if !waiting.isEmpty, flight == nil { pump(&effects) }
        case .removal, .rewritten: giveUpRewrite(failure, &effects)
        case .snapshotWrite(let role, let serial, _, _, _), .snapshotWhole(let role, let serial),
            .snapshotNamed(let role, let serial):
            snapshotHasNoSpace(role, serial, failure, &effects)
            if rewrite?.stage == .covering { giveUpRewrite(failure, &effects) }
            makeRoom(&effects)
        case .snapshotRead(let read):
            effects.events.append(.snapshotNotRead(read.request, nil))
        case .rereading: pieceNotReread(failure, &effects)
        case .identityWhole, .identityNamed:
            formatUnderWay = nil
            // The next scrub finds the damage again and retries the repair.
            damaged.removeAll { $0.file == .identity }
            enqueue(.removal, &effects) { lane in [.delete(lane.nextID(), file: .identityTemporary)] }
            if isFormatTooOld { degrade(failure, &effects) }
        }
    }
}
