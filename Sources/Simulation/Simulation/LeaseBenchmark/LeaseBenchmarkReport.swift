/// The result of `simulate leases`.
public struct LeaseBenchmarkReport: Sendable {
    /// For each lease, the nanoseconds between the end of its TTL and its expiry, in ascending order. The TTL starts when the last acknowledged
    /// renewal was sent.
    public internal(set) var lateness: [UInt64] = []
    /// For each lease that expired before the end of its TTL, how much too early.
    public internal(set) var early: [UInt64] = []
    /// For each lease that expired after the latest allowed moment, how much too late. Allowed are two election timeouts or a tenth of the TTL,
    /// whichever is more, plus the time without a leader.
    public internal(set) var tooLate: [UInt64] = []
    /// Number of holders whose lease was reported as expired before the end of its TTL.
    public internal(set) var lost = 0
    public internal(set) var renewals = 0
    public internal(set) var kills = 0
    public internal(set) var elections = 0
    public internal(set) var entries: UInt64 = 0
    public internal(set) var violations: [Violation] = []

    public var isGood: Bool { early.isEmpty && tooLate.isEmpty && lost == 0 && violations.isEmpty && !lateness.isEmpty }

    /// The report as text.
    public var lines: [String] {
        func milliseconds(_ nanoseconds: UInt64) -> String { "\(nanoseconds / 1_000_000) ms" }
        var lines = [
            "\(kills) leaders killed, \(elections) elections, \(renewals) acknowledged renewals, \(entries) log entries",
            "\(lateness.count + early.count) leases expired: \(early.count) too early, \(tooLate.count) too late; \(lost) clients were notified of a loss too early",
        ]
        if !lateness.isEmpty {
            let shares: [(String, Int)] = [
                ("minimum", 0), ("median", lateness.count / 2), ("p90", lateness.count * 9 / 10),
                ("p99", lateness.count * 99 / 100), ("p99.9", lateness.count * 999 / 1_000),
                ("maximum", lateness.count - 1),
            ]
            let parts = shares.map { "\($0.0) \(milliseconds(lateness[$0.1]))" }
            lines.append("time from the end of the TTL to the expiry: \(parts.joined(separator: ", "))")
        }
        if let worst = early.max() {
            lines.append("the earliest expired \(milliseconds(worst)) before the end of its TTL")
        }
        if let worst = tooLate.max() {
            lines.append("the latest expired \(milliseconds(worst)) after the latest allowed moment")
        }
        lines += violations.map { "violated: \($0)" }
        return lines
    }
}
