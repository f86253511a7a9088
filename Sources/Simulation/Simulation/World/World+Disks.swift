internal import Determinism
internal import Replica
internal import Storage
internal import StorageTestKit

/// Disks: each operation takes some time, and the operations of a lane run one after the other.
extension World {
    func submit(_ operations: [DiskOperation], of member: SimulatedMember) {
        for operation in operations { submit(operation, of: member) }
    }

    func submit(_ operation: DiskOperation, of member: SimulatedMember) {
        let lane = Int(operation.id.lane.rawValue)
        let wasIdle = member.lanes[lane].first == nil
        member.lanes[lane].operations.append(operation)
        if wasIdle { awaitDisk(member, lane, operation) }
    }

    private func awaitDisk(_ member: SimulatedMember, _ lane: Int, _ operation: DiskOperation) {
        let nanoseconds = member.latency.draw(for: operation, at: Instant(nanoseconds: now), using: &random.disk)
        if nanoseconds > Int(options.electionNanoseconds) { member.stallEnds = now + UInt64(nanoseconds) }
        member.lanes[lane].ticket &+= 1
        events.insert(
            .disk(member: member.index, lane: lane, incarnation: member.incarnation, ticket: member.lanes[lane].ticket),
            due: later(UInt64(nanoseconds)))
    }

    /// Restores the disk's normal speed, also for the current operations.
    func speedUpDisk(of member: SimulatedMember) {
        member.latency = options.baseline.disk
        for (lane, queue) in member.lanes.enumerated() {
            if let operation = queue.first { awaitDisk(member, lane, operation) }
        }
    }

    /// Executes the next operation of a lane and reports its completion.
    func operate(_ member: SimulatedMember, _ lane: Int) {
        guard let operation = member.lanes[lane].first else { return }
        if operation.isFlushOfLog, member.oracle.isPromiseUnderWay, options.profile != .light {
            consensus.disks.checkTornWrites(of: member)
        }
        if member.crashPoint?.isReached(before: operation, promises: member.oracle.isPromiseUnderWay) == true {
            return losePower(member, isBetweenOperations: true)
        }
        member.lanes[lane].removeFirst()
        let completion = perform(operation, of: member)
        let next = member.lanes[lane].first
        if let next { awaitDisk(member, lane, next) }
        trace.happened(now, .disk, member.index)
        member.lanes[lane].unreported.append(completion)
        if options.reportsWritesWithFlush, case .write = operation, case .flush = next { return }
        let completions = member.lanes[lane].unreported
        member.lanes[lane].unreported = []
        if let progress = member.recovery?.completed(completions, now: member.reading(at: now)) {
            go(on: progress, member)
        } else {
            step(member, .disk(completions))
        }
    }

    @discardableResult
    func perform(_ operation: DiskOperation, of member: SimulatedMember) -> DiskCompletion {
        counters[.diskOperations] += 1
        log("m\(member.index + 1) disk \(operation.summary)")
        let completion = member.disk.perform(operation)
        if case .failed(_, let failure) = completion {
            if failure.kind == .noSpace { member.hadFullDisk = true }
            counters[.diskFailures] += 1
            member.incarnationRejectedByDisk = member.incarnation
            if case .flush = operation { marks.hit(.flushFailed) }
            member.oracle.failed(operation)
            return completion
        }
        consensus.disks.recordOperation(operation, by: member)
        return completion
    }
}

extension DiskOperation {
    /// A short form for traces.
    var summary: String {
        switch self {
        case .create(_, let file): "create \(file)"
        case .zeroFill(_, let file, let at, let count): "zero-fill \(file) at \(at), \(count) bytes"
        case .write(_, let file, let at, let bytes): "write \(file) at \(at), \(bytes.count) bytes"
        case .flush(_, let file): "flush \(file)"
        case .rename(_, let from, let to): "rename \(from) to \(to)"
        case .flushDirectory: "flush the directory"
        case .delete(_, let file): "delete \(file)"
        case .list: "list"
        case .read(_, let file, let at, let count): "read \(file) at \(at), \(count) bytes"
        case .reread(_, let file, let at, let count): "read \(file) again at \(at), \(count) bytes"
        }
    }
}
