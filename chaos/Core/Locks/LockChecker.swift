/// Finds anomalies in a history of the workload `lock`.
///
/// - Two clients hold the lock at the same time only while one of them is paused, or directly after it resumes (``grace``).
/// - The counter increases by one each time: no client overwrites another one's number.
/// - Fencing tokens never decrease: no client writes after a later holder has written.
/// - Acknowledged writes exist, and rejected ones do not.
public struct LockChecker {
    /// Nanoseconds that a resumed process has to detect the loss of its lock. On a busy machine it may wait for a processor.
    public static let grace: UInt64 = 250_000_000

    let history: History
    let holds: [LockPeriod]
    let stops: [Int: [Range<UInt64>]]
    var anomalies: [Anomaly] = []

    init(_ history: History) {
        self.history = history
        (holds, stops) = LockPeriod.read(history.holds)
    }

    /// Returns all anomalies in order of time.
    public static func anomalies(in history: History) -> [Anomaly] {
        var checker = LockChecker(history)
        checker.checkOverlaps()
        checker.checkStore()
        checker.checkFile()
        return checker.anomalies.sorted { ($0.events.first?.time ?? 0) < ($1.events.first?.time ?? 0) }
    }

    mutating func report(_ kind: Anomaly.Kind, _ explanation: String, _ events: [LockEvent]) {
        guard anomalies.count < RegisterChecker.anomaliesMax else { return }
        anomalies.append(Anomaly(kind, explanation, events: events))
    }

    // MARK: Mutual exclusion

    private mutating func checkOverlaps() {
        var present: [LockPeriod] = []
        var owners: [Int64: LockPeriod] = [:]
        for hold in holds {
            if let other = owners.updateValue(hold, forKey: hold.token) {
                report(.twoHolders, "two clients got the token \(hold.token)", [other.entry, hold.entry])
                continue
            }
            present.removeAll { $0.end <= hold.start }
            for other in present {
                let (stale, fresh) = hold.token < other.token ? (hold, other) : (other, hold)
                check(stale, beside: fresh)
            }
            present.append(hold)
        }
    }

    /// Checks that the holder with the lower token had been notified of the loss before the other one got the lock, unless it was paused.
    private mutating func check(_ stale: LockPeriod, beside fresh: LockPeriod) {
        let from = max(stale.start, fresh.start)
        let to = min(stale.warning, fresh.end)
        guard to > from else { return }
        let stops = stops[stale.client] ?? []
        let still = stops.reduce(0) { $0 + Self.length(of: $1.clamped(to: from..<to)) }
        let isExcused = stops.contains { $0.lowerBound <= to && $0.upperBound + Self.grace >= from }
        let awake = to - from - still
        guard awake > (isExcused ? Self.grace : 0) else { return }
        let text =
            "clients \(stale.client) and \(fresh.client) both held the lock for \(Seconds.text(awake, digits: 6))"
        report(
            .twoHolders, text, [stale, fresh].map(\.entry) + [LockEvent(client: stale.client, time: to, .cancelled)])
    }

    static func length(of range: Range<UInt64>) -> UInt64 { range.upperBound - range.lowerBound }
}

extension LockPeriod {
    /// The event with which the period started.
    var entry: LockEvent { LockEvent(client: client, time: start, .entered(token: token)) }
}
