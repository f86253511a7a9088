/// Finds anomalies in a history of the workload `register`.
///
/// Every response of the etcd API contains a revision, and nothing is compacted. So no search for an order is needed: the revisions are the order.
/// The checker compares this order with the members' histories, with the responses to clients, and with real time. Each write creates one revision,
/// and the registers are the only keys.
public struct RegisterChecker {
    /// The maximum number of reported anomalies. More would not help to understand the problem.
    public static let anomaliesMax = 1_000

    let history: History
    let operations: [Operation]
    let floor: RevisionFloor
    /// The history of the first member that was read. The others are compared with it.
    let reference: VersionIndex
    let finalRevision: Int64
    /// Indexes into ``operations`` by the value that the operation writes.
    let writers: [String: Int]
    var anomalies: [Anomaly] = []

    private init(_ history: History) {
        self.history = history
        operations = history.operations
        floor = RevisionFloor(operations.lazy.map { ($0.end, $0.outcome.revision) })
        reference = VersionIndex(history.evidence.first?.versions ?? [])
        finalRevision = history.evidence.first?.finalRevision ?? 0
        var writers: [String: Int] = [:]
        for (position, operation) in operations.enumerated() {
            if let value = operation.request.value { writers[value] = position }
        }
        self.writers = writers
    }

    /// Returns all anomalies. Those that the fewest operations prove come first, then the earliest.
    public static func anomalies(in history: History) -> [Anomaly] {
        var checker = RegisterChecker(history)
        checker.checkRevisionsAreUnique()
        checker.checkRealTime()
        if !history.evidence.isEmpty {
            checker.checkMembers()
            checker.checkAcknowledgedWrites()
            checker.checkStoredVersions()
            checker.checkReadings()
        }
        return checker.anomalies.sorted { a, b in
            let left = (a.operations.count, a.operations.first?.start ?? 0)
            let right = (b.operations.count, b.operations.first?.start ?? 0)
            // An anomaly without operations has no time and is listed last.
            return (left.0 == 0 ? Int.max : left.0, left.1) < (right.0 == 0 ? Int.max : right.0, right.1)
        }
    }

    mutating func report(_ kind: Anomaly.Kind, _ explanation: String, _ operations: [Operation] = []) {
        guard anomalies.count < Self.anomaliesMax else { return }
        anomalies.append(Anomaly(kind, explanation, operations))
    }

    /// Returns the operation that wrote this version, if it is known.
    func writer(of version: StoredVersion) -> Operation? {
        guard let position = writers[version.value], operations[position].request.key == version.key else { return nil }
        return operations[position]
    }
}

/// Compares revisions with each other and with real time.
extension RegisterChecker {
    /// Checks that no two writes were acknowledged with the same revision.
    mutating func checkRevisionsAreUnique() {
        var owners: [Int64: Int] = [:]
        for (position, operation) in operations.enumerated() {
            guard case .written(let revision) = operation.outcome else { continue }
            if let earlier = owners[revision] {
                report(
                    .revisionReuse, "two writes were acknowledged at revision \(revision)",
                    [operations[earlier], operation])
            }
            owners[revision] = position
        }
    }

    /// Checks that no response has a lower revision than a response that was received before its request was sent.
    mutating func checkRealTime() {
        for operation in operations {
            guard let revision = operation.outcome.revision, let mark = floor.before(operation.start) else { continue }
            switch operation.outcome {
            case .written where revision <= mark.revision:
                report(
                    .timeTravel,
                    "a write got revision \(revision), but a client knew revision \(mark.revision) before it began",
                    [operations[mark.operation], operation])
            case .read, .rejected:
                guard revision < mark.revision else { continue }
                report(
                    .timeTravel,
                    "a response has revision \(revision), but a client knew revision \(mark.revision) before the request began",
                    [operations[mark.operation], operation])
            case .written, .failed, .unknown: continue
            }
        }
    }
}

/// Compares the results of reads with the members' histories.
extension RegisterChecker {
    /// Checks that every read returned the latest version of the key at the revision in the response.
    mutating func checkReadings() {
        for operation in operations {
            switch operation.outcome {
            case .read(let reading, let revision): check(reading, at: revision, operation)
            case .rejected(let reading, let revision):
                check(reading, at: revision, operation)
                if case .compareAndSet(let key, let expected, _) = operation.request,
                    reading?.modRevision ?? 0 == expected
                {
                    report(.wrongComparison, "the comparison failed although \(key) was as expected", [operation])
                }
            case .written, .failed, .unknown: continue
            }
        }
    }

    private mutating func check(_ reading: Reading?, at revision: Int64, _ operation: Operation) {
        let key = operation.request.key
        guard revision <= finalRevision else {
            report(
                .timeTravel,
                "a response has revision \(revision), but the final revision of the members is \(finalRevision)",
                [operation])
            return
        }
        let expected = reference.latest(of: key, through: revision)
        guard reading != expected?.reading else { return }
        // The minimum revision: the highest one in any response received before this operation started.
        let floor = floor.before(operation.start)
        let known = floor.flatMap { reference.latest(of: key, through: $0.revision) }
        if let floor, let known, reading?.modRevision ?? 0 < known.revision {
            let isOwnEvidence = operations[floor.operation].outcome.revision == known.revision
            let writer = writer(of: known)
            report(
                .staleRead,
                "it returned \(Operation.text(reading)), but a client knew \(Self.text(known)) before it began",
                [operation, isOwnEvidence ? writer ?? operations[floor.operation] : operations[floor.operation]])
            return
        }
        report(
            .wrongRead,
            "it returned \(Operation.text(reading)), but at revision \(revision) \(key) was"
                + " \(Operation.text(expected?.reading))",
            [operation] + (expected.flatMap { self.writer(of: $0) }.map { [$0] } ?? []))
    }
}
