/// Checks which revisions were rejected as compacted or as future ones.
extension StoreCheck {
    mutating func checkCompaction() {
        var called: [MomentMarks.Mark] = []
        var done: [MomentMarks.Mark] = []
        for (position, operation) in history.operations.enumerated() {
            guard case .compact(let revision) = operation.request else { continue }
            if case .rejected = operation.outcome { continue }
            called.append(MomentMarks.Mark(moment: operation.call, number: revision, operation: position))
            if case .completed(_, _, let moment) = operation.outcome {
                done.append(MomentMarks.Mark(moment: moment, number: revision, operation: position))
            }
        }
        let (calledFloor, floor) = (MomentMarks(called), MomentMarks(done))
        for (position, operation) in history.operations.enumerated() where !isOver {
            switch operation.outcome {
            case .unknown, .rejected(.notApplied, _): continue
            case .completed(_, let revision, _): checkCompleted(position, revision, floor)
            case .rejected(.compacted, let moment): checkRejected(position, calledFloor.highest(through: moment))
            case .rejected(.futureRevision, _): checkFuture(position)
            }
        }
    }

    /// A successful read must use a revision that was not compacted before its call and is not in the future.
    private mutating func checkCompleted(_ position: Int, _ revision: Int64, _ floor: MomentMarks) {
        let operation = history.operations[position]
        switch operation.request {
        case .command, .read(_, nil, _): return
        case .read(_, let wanted?, let mode):
            if wanted > revision {
                report(
                    .compaction, "a read at revision \(wanted) was served by a store at revision \(revision)",
                    [position])
            }
            // A lagging member may not have applied the compaction yet.
            guard mode == .linearizable, let mark = floor.highest(before: operation.call), wanted < mark.number else {
                return
            }
            report(
                .compaction, "a read at revision \(wanted) was served after compaction through \(mark.number)",
                [mark.operation, position])
        case .compact(let through):
            if through > revision {
                report(.compaction, "a store at revision \(revision) was compacted through \(through)", [position])
            }
            guard let mark = floor.highest(before: operation.call), through <= mark.number else { return }
            report(
                .compaction, "compaction through \(through) was served after compaction through \(mark.number)",
                [mark.operation, position])
        }
    }

    /// A request may be rejected as compacted only if a client had requested a compaction that covers its revision by then.
    private mutating func checkRejected(_ position: Int, _ mark: MomentMarks.Mark?) {
        let floor = mark?.number ?? .min
        switch history.operations[position].request {
        case .read(_, let wanted?, _) where wanted >= floor:
            report(
                .compaction, "revision \(wanted) was rejected as compacted, but no client had requested that",
                [position])
        case .compact(let through) where through > floor:
            report(
                .compaction, "compaction through \(through) was rejected as done, but no client had requested it",
                [position]
            )
        case .command, .read(_, nil, _):
            report(.compaction, "a request of the latest state was rejected as compacted", [position])
        case .read, .compact: return
        }
    }

    /// A revision that was rejected as a future one must not appear in any earlier response.
    private mutating func checkFuture(_ position: Int) {
        let operation = history.operations[position]
        let mark = reported.highest(before: operation.call)
        switch operation.request {
        case .read(_, let revision?, .linearizable), .compact(let revision):
            guard let mark, revision <= mark.number else { return }
            report(
                .compaction,
                "revision \(revision) was rejected as of the future, but \(mark.number) had been returned before",
                [mark.operation, position])
        case .read(_, .some, .serializable): return
        case .command, .read(_, nil, _):
            report(.compaction, "a request of the latest state was rejected as of the future", [position])
        }
    }
}
