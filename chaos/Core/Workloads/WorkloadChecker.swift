/// Finds anomalies in a history of the workloads that use the client library. Compares it with the members' final histories, which contain every
/// version ever written.
public struct WorkloadChecker {
    private struct Place: Hashable {
        var key: String
        var value: String
    }

    let history: History
    let versions: [StoredVersion]
    private var anomalies: [Anomaly] = []

    private init(_ history: History) {
        self.history = history
        versions = history.evidence.first?.versions ?? []
    }

    /// Returns all anomalies in order of time.
    public static func anomalies(in history: History) -> [Anomaly] {
        guard !history.evidence.isEmpty else { return [] }
        var checker = WorkloadChecker(history)
        checker.checkMembers()
        checker.checkWrites()
        checker.checkRealTime()
        checker.reportViolations()
        if history.options.workload == .append { checker.anomalies += ListAppendChecker.anomalies(in: history) }
        if history.options.workload == .set { checker.checkSets() }
        return checker.anomalies.sorted {
            ($0.workloadEvents.first?.start ?? 0) < ($1.workloadEvents.first?.start ?? 0)
        }
    }

    mutating func report(_ kind: Anomaly.Kind, _ explanation: String, _ workloadEvents: [WorkloadEvent] = []) {
        guard anomalies.count < RegisterChecker.anomaliesMax else { return }
        anomalies.append(Anomaly(kind, explanation, workloadEvents: workloadEvents))
    }

    private mutating func reportViolations() {
        for event in history.workloadEvents {
            if case .violated(let invariant, let finding) = event.kind {
                report(.invariant, "\(invariant): \(finding)", [event])
            }
        }
    }

    private mutating func checkMembers() {
        let first = history.evidence[0]
        // Deletions leave no version, so they show only in the final state.
        for member in history.evidence.dropFirst() where member.versions != versions || member.state != first.state {
            report(.divergence, "m\(member.member) and m\(first.member) have different histories")
        }
    }

    // MARK: Writes

    /// Checks that every acknowledged write exists once, at the revision in its response, that rejected ones do not exist, and that none exists
    /// twice. Shared workloads repeat values, and check the last point themselves.
    private mutating func checkWrites() {
        let homes = Dictionary(grouping: versions) { Place(key: $0.key, value: $0.value) }
        for event in history.workloadEvents {
            switch event.kind {
            case .wrote(let key, let value, let revision):
                let found = homes[Place(key: key, value: value)] ?? []
                if !found.contains(where: { $0.revision == revision }) {
                    report(.lostWrite, "no member has \(key) = \(value) at revision \(revision)", [event])
                }
                if found.count > 1, history.options.workload.sharedNames == nil { reportTwice(found, event) }
            case .rejected(let key, let value, _):
                if let version = homes[Place(key: key, value: value)]?.first {
                    report(.appliedFailure, "it took effect at revision \(version.revision)", [event])
                }
            case .writeUnknown(let key, let value, _):
                let found = homes[Place(key: key, value: value)] ?? []
                if found.count > 1 { reportTwice(found, event) }
            case .transacted, .listed, .responded, .failed, .noted, .violated: break
            }
        }
    }

    private mutating func reportTwice(_ found: [StoredVersion], _ event: WorkloadEvent) {
        let revisions = found.map { "\($0.revision)" }.joined(separator: " and ")
        report(.duplicatedWrite, "it took effect at revisions \(revisions)", [event])
    }
}

/// Compares revisions with real time.
extension WorkloadChecker {
    /// Checks that no response has a lower revision than one that was received before its request was sent. The revision of a write must be higher.
    mutating func checkRealTime() {
        let workloadEvents = history.workloadEvents
        let floor = RevisionFloor(workloadEvents.lazy.map { ($0.end, $0.revision) })
        for event in workloadEvents {
            guard let revision = event.revision, let mark = floor.before(event.start) else { continue }
            guard event.isWrite ? revision <= mark.revision : revision < mark.revision else { continue }
            report(
                .timeTravel,
                "a response has revision \(revision), but a client knew revision \(mark.revision) before the request began",
                [workloadEvents[mark.operation], event])
        }
    }
}
