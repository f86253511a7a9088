/// Statistics of a run of the workload `lock`.
public struct LockSummary: Hashable, Sendable {
    /// The allowed time in nanoseconds, in addition to the TTL, until the next holder has the lock: the cluster must expire the lease, notify the
    /// waiter, and the waiter must get a processor.
    static let successionAllowance: UInt64 = 1_500_000_000

    public var holds = 0
    /// Holders that were paused until another client had the lock.
    public var outlived = 0
    public var killed = 0
    /// The longest time from the pause or end of a holder's process to the next holder, in nanoseconds.
    public var longestSuccession: UInt64 = 0
    /// The longest time from resuming a process until it was notified of the loss, in nanoseconds.
    public var latestWarning: UInt64 = 0
    /// The number of writes that were rejected or abandoned, by counter and reason.
    public var rejections: [String: Int] = [:]
    /// Whether a lock took too long to pass to the next holder, without a fault of the members.
    var isLate = false

    init(_ history: History) {
        let (holds, stops) = LockPeriod.read(history.holds)
        let windows = FaultWindows(history.faults)
        let timeToLive = UInt64(LockGenerator.timeToLive.components.seconds) * 1_000_000_000
        self.holds = holds.count
        for (hold, next) in zip(holds, holds.dropFirst()) {
            let stop = (stops[hold.client] ?? []).last { $0.lowerBound >= hold.start && $0.lowerBound < hold.end }
            let isOutlived = stop.map { $0.lowerBound < next.start && next.start < $0.upperBound } ?? false
            if isOutlived { outlived += 1 }
            if hold.wasKilled { killed += 1 }
            if let stop, isOutlived {
                latestWarning = max(latestWarning, hold.warning - min(hold.warning, stop.upperBound))
            }
            guard let lost = isOutlived ? stop?.lowerBound : hold.wasKilled ? hold.end : nil else { continue }
            let succession = next.start - min(next.start, lost)
            longestSuccession = max(longestSuccession, succession)
            if succession > timeToLive + Self.successionAllowance, !windows.touch(from: lost, through: next.start) {
                isLate = true
            }
        }
        for event in holds.lazy.flatMap(\.counts) {
            switch event.kind {
            case .rejected(let counter, _, let reason), .unknown(let counter, _, let reason):
                rejections["\(counter.rawValue): \(reason)", default: 0] += 1
            default: break
            }
        }
    }

    /// One line for each statistic.
    public var lines: [String] {
        let reasons = rejections.sorted { $0.key < $1.key }.map { "\($0.value) × \($0.key)" }.joined(separator: ", ")
        return [
            "\(holds) lock acquisitions; \(outlived) holders were paused until another client had the lock, \(killed) were killed",
            "the next client had the lock at most \(Seconds.text(longestSuccession, digits: 3)) after such a pause or kill; a resumed"
                + " holder was told of the loss within \(Seconds.text(latestWarning, digits: 3))",
            "rejected or unknown writes: \(reasons.isEmpty ? "none" : reasons)",
        ]
    }

    /// Reasons why the run proves nothing, or a report that no client could get the lock for too long.
    var problems: [String] {
        var problems: [String] = []
        if outlived == 0 {
            problems.append(
                "\(Verdict.gap)no holder was paused until another client had the lock. Use a longer --time.")
        }
        if isLate {
            problems.append("a paused or killed client kept the lock for longer than its TTL")
        }
        return problems
    }
}
