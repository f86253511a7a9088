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
        switch history.options.workload {
        case .watch: checker.checkWatchers()
        case .bank: checker.checkSums()
        case .append: checker.anomalies += ListAppendChecker.anomalies(in: history)
        case .set: checker.checkSets()
        case .lease: checker.checkLeases()
        case .topic: checker.checkTopic()
        case .unique, .partition, .election: checker.checkOwnerships()
        case .mirror: checker.checkCopies()
        case .features: checker.reportViolations()
        case .register, .lock, .program: break
        }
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
        for member in history.evidence.dropFirst() where member.versions != versions {
            report(.divergence, "m\(member.member) and m\(history.evidence[0].member) have different histories")
        }
    }

    // MARK: Writes

    /// Checks that every acknowledged write exists once, at the revision in its response, that rejected ones do not exist, and that none exists
    /// twice.
    private mutating func checkWrites() {
        let homes = Dictionary(grouping: versions) { Place(key: $0.key, value: $0.value) }
        for event in history.workloadEvents {
            switch event.kind {
            case .wrote(let key, let value, let revision):
                let found = homes[Place(key: key, value: value)] ?? []
                if !found.contains(where: { $0.revision == revision }) {
                    report(.lostWrite, "no member has \(key) = \(value) at revision \(revision)", [event])
                }
                if found.count > 1 { reportTwice(found, event) }
            case .rejected(let key, let value, _):
                if let version = homes[Place(key: key, value: value)]?.first {
                    report(.appliedFailure, "it took effect at revision \(version.revision)", [event])
                }
            case .writeUnknown(let key, let value, _):
                let found = homes[Place(key: key, value: value)] ?? []
                if found.count > 1 { reportTwice(found, event) }
            case .reported, .summed, .transacted, .listed, .held, .found, .renewed, .published, .deleted, .copied,
                .checked, .violated:
                break
            }
        }
    }

    private mutating func reportTwice(_ found: [StoredVersion], _ event: WorkloadEvent) {
        let revisions = found.map { "\($0.revision)" }.joined(separator: " and ")
        report(.duplicatedWrite, "it took effect at revisions \(revisions)", [event])
    }

    // MARK: Watchers

    /// Checks that each watcher received every version from the first to the last, in the order of the store.
    private mutating func checkWatchers() {
        let expected = versions.map { WorkloadEvent.Kind.reported(key: $0.key, value: $0.value, revision: $0.revision) }
        for client in WatchGenerator.watchers(among: history.options.clients) {
            let deliveries = history.workloadEvents.filter {
                if case .reported = $0.kind { $0.client == client } else { false }
            }
            guard !deliveries.lazy.map(\.kind).elementsEqual(expected) else { continue }
            let position = zip(deliveries, expected).prefix { $0.kind == $1 }.count
            let due = position < versions.count ? RegisterChecker.text(versions[position]) : "nothing more"
            report(
                .skippedChange, "client \(client) should have received \(due) next",
                Array(deliveries[max(0, position - 1)..<min(deliveries.count, position + 1)]))
        }
    }

    // MARK: Account balances

    /// Checks that the sum of all accounts never changes: neither in the members' histories, at any revision, nor in the results of reads.
    private mutating func checkSums() {
        var accounts: [String: Int] = [:]
        for (position, version) in versions.enumerated() {
            guard let balance = BankGenerator.balance(version.value) else {
                report(.inventedValue, "\(RegisterChecker.text(version)) is not a balance")
                continue
            }
            accounts[version.key] = balance
            // Both accounts of a transfer change in the same revision.
            let isWhole = position + 1 == versions.count || versions[position + 1].revision != version.revision
            let sum = accounts.values.reduce(0, +)
            if isWhole, sum != BankGenerator.total {
                report(.wrongSum, "the total is \(sum) at revision \(version.revision), not \(BankGenerator.total)")
            }
        }
        for event in history.workloadEvents {
            if case .summed(let sum, _) = event.kind, sum != BankGenerator.total {
                report(.wrongSum, "the total must be \(BankGenerator.total)", [event])
            }
        }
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

/// Checks leases against real time.
extension WorkloadChecker {
    /// Checks that no lease expires within its TTL after the start of the last successful renewal, and that none exists for long after that.
    mutating func checkLeases() {
        var deliveries: [String: [WorkloadEvent]] = [:]
        for event in history.workloadEvents {
            switch event.kind {
            case .renewed(let lease, _), .found(let lease, _): deliveries[lease, default: []].append(event)
            default: break
            }
        }
        let disturbances = disturbances
        for (_, logSummary) in deliveries.sorted(by: { $0.key < $1.key }) { check(logSummary, disturbances) }
    }

    /// - Parameter logSummary: all events of one lease, in order.
    private mutating func check(_ logSummary: [WorkloadEvent], _ disturbances: [Range<UInt64>]) {
        var last: (event: WorkloadEvent, lifetime: UInt64)?
        for event in logSummary {
            if case .renewed(_, let milliseconds) = event.kind { last = (event, UInt64(milliseconds) * 1_000_000) }
            guard case .found(let lease, let token) = event.kind, let (renewal, lifetime) = last else { continue }
            if token == 0 {
                let due = renewal.start + lifetime
                guard event.end < due else { continue }
                report(
                    .earlyEnd, "\(lease) expired \(Seconds.text(due - event.end, digits: 3)) before the end of its TTL",
                    [renewal, event])
            } else {
                let count = disturbances.partitioningIndex { $0.lowerBound >= event.start }
                let calm = max(renewal.end, disturbances[..<count].last?.upperBound ?? 0)
                guard event.start > calm + lifetime + LeaseGenerator.latenessMax else { continue }
                report(.lateEnd, "\(lease) still exists long after its TTL", [renewal, event])
            }
            return
        }
    }

    /// The times in which leases may last longer, including those granted before: from each fault until some time after it, and whenever no client
    /// received a response for a while. A new leader may extend all leases by their full TTL, like etcd.
    private var disturbances: [Range<UInt64>] {
        let faults = history.faults.map { $0.start..<max($0.start, $0.end) + FaultWindows.recovery }
        let responses = history.workloadEvents.filter { $0.ending == .responded }.map(\.end).sorted()
        let silences = zip(responses, responses.dropFirst()).filter { $1 - $0 > LeaseGenerator.silence }.map { $0..<$1 }
        var end: UInt64 = 0
        return (faults + silences).sorted { $0.lowerBound < $1.lowerBound }.map { disturbance in
            end = max(end, disturbance.upperBound)
            return disturbance.lowerBound..<end
        }
    }
}
