internal import Arguments

/// The statistics of one or several runs.
public struct Totals: Hashable, Sendable {
    /// Calls of clients, with or without a response.
    public var operations = 0
    public var faults = 0
    /// The number of members killed with SIGKILL while clients were active.
    public var kills = 0
    /// The number of acknowledged writes that were looked up at the end.
    public var writes = 0
    /// The number of these writes that were missing, and of those that existed more than once.
    public var lost = 0
    public var doubled = 0
    /// The number of anomalies, including lost and duplicated writes.
    public var anomalies = 0

    public init() {}

    init(_ history: History, _ counts: OperationCounts, _ anomalies: [Anomaly]) {
        operations = counts.total
        faults = history.faults.count
        kills = history.kills
        writes = history.evidence.isEmpty ? 0 : counts.written
        lost = anomalies.count { $0.kind == .lostWrite }
        doubled = anomalies.count { $0.kind == .duplicatedWrite }
        self.anomalies = anomalies.count
    }

    /// The totals of all runs.
    public init(_ results: [MatrixResult]) { for result in results { self += result.totals } }

    public static func += (sum: inout Self, other: Self) {
        sum.operations += other.operations
        sum.faults += other.faults
        sum.kills += other.kills
        sum.writes += other.writes
        sum.lost += other.lost
        sum.doubled += other.doubled
        sum.anomalies += other.anomalies
    }

    /// Whether every acknowledged write exists exactly once.
    public var promise: String {
        "\(CountText.text(kills, "member")) killed, \(writes) acknowledged writes checked: \(lost) lost, \(doubled) duplicated"
    }
}

extension Totals: CustomStringConvertible {
    public var description: String {
        "\(operations) operations, \(CountText.text(faults, "fault")), \(promise), \(CountText.text(anomalies, "anomaly", "anomalies"))"
    }
}
