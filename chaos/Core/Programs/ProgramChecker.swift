/// Finds anomalies in a history of the workload `program`.
///
/// - No two copies are inside one resource at the same time.
/// - The tokens of a resource never fall, and no two copies have the same.
/// - The program of `--check` exits with 0.
///
/// No program can know that it was paused. So the first two do not apply to a paused copy, until ``grace`` after it has resumed.
public struct ProgramChecker {
    private typealias Period = ProgramTimeline.Period

    /// How long a resumed copy has to notice that it has lost its resource, in nanoseconds.
    public static let grace: UInt64 = 3_000_000_000

    /// A fault that has ended this long before a copy entered may still have cost it its session.
    private static let aftermath: UInt64 = 10_000_000_000

    private let faults: [ProgramTimeline.Fault]
    private let memberFaults: [FaultRecord]
    private var anomalies: [Anomaly] = []

    static func anomalies(in history: History, _ timeline: ProgramTimeline) -> [Anomaly] {
        var checker = ProgramChecker(faults: timeline.faults, memberFaults: history.faults)
        for (_, periods) in timeline.byResource {
            checker.checkOverlaps(periods)
            checker.checkTokens(periods)
        }
        let found = checker.anomalies.sorted { $0.programEvents[0].latest < $1.programEvents[0].latest }
        guard let check = history.programCheck, check.exitCode != 0 else { return found }
        let output = check.lines.isEmpty ? "" : ": " + check.lines.joined(separator: "\n    ")
        return [Anomaly(.failedCheck, "--check exited with code \(check.exitCode)\(output)")] + found
    }

    private mutating func checkOverlaps(_ periods: [Period]) {
        var present: [Period] = []
        var reported: Set<Period> = []
        for period in periods where period.start < period.end {
            present.removeAll { $0.end <= period.start }
            for other in present where other.copy != period.copy && !reported.contains(other) {
                // Without tokens, either of the two may be the one that has lost the resource.
                let suspects = [period, other].filter {
                    $0.token ?? 0 <= min(period.token ?? .max, other.token ?? .max)
                }
                let time = awake(suspects.map(\.copy), in: period.start..<min(period.end, other.end))
                guard time > 0 else { continue }
                reported.insert(other)
                let text =
                    "copies \(other.copy) and \(period.copy) were both inside \(period.resource) for \(Seconds.text(time, digits: 3))"
                report(.twoHolders, text, [other, period])
            }
            present.append(period)
        }
    }

    private mutating func checkTokens(_ periods: [Period]) {
        var highest: Period?
        var ownHighest: [Int: Period] = [:]
        var owners: [UInt64: Period] = [:]
        var reported: Set<UInt64> = []
        // Lines of different copies that were read at about the same time may have been printed in any order.
        var unsettled = periods[...]
        for period in periods {
            while let earlier = unsettled.first, earlier.entry.latest < period.entry.earliest {
                unsettled.removeFirst()
                if earlier.token ?? 0 > highest?.token ?? 0 { highest = earlier }
            }
            guard let token = period.token, !reported.contains(token) else { continue }
            let higher = [highest, ownHighest[period.copy]].compactMap(\.self).first { $0.token ?? 0 > token }
            if token >= ownHighest[period.copy]?.token ?? 0 { ownHighest[period.copy] = period }
            if let owner = owners.updateValue(period, forKey: token), owner.copy != period.copy {
                reported.insert(token)
                let text = "copies \(owner.copy) and \(period.copy) both had the token \(token) of \(period.resource)"
                report(.fallingToken, text, [owner, period])
            } else if let higher, awake([period.copy], in: period.entry.earliest..<period.entry.earliest + 1) > 0 {
                reported.insert(token)
                let text =
                    "copy \(period.copy) entered \(period.resource) with token \(token) after \(higher.token ?? 0)"
                report(.fallingToken, text, [higher, period])
            }
        }
    }

    /// The nanoseconds of this time in which none of the copies was paused, or had just resumed.
    private func awake(_ copies: [Int], in time: Range<UInt64>) -> UInt64 {
        var (position, total) = (time.lowerBound, UInt64(0))
        for fault in faults where fault.nemesis == .pause && copies.contains(fault.began.copy) {
            total += max(position, min(fault.began.earliest, time.upperBound)) - position
            position = max(position, min(min(fault.end, .max - Self.grace) + Self.grace, time.upperBound))
        }
        return total + time.upperBound - position
    }

    /// The proof also has the faults that may have caused the anomaly: those that began before the later of the two copies entered.
    private mutating func report(_ kind: Anomaly.Kind, _ text: String, _ periods: [Period]) {
        guard anomalies.count < RegisterChecker.anomaliesMax else { return }
        let moment = periods.map(\.start).max() ?? 0
        func mayCause(_ start: UInt64, _ end: UInt64, _ period: Period) -> Bool {
            start <= moment && end >= period.start - min(period.start, Self.aftermath)
        }
        let events = periods.flatMap { period in
            let own = faults.filter { $0.began.copy == period.copy && mayCause($0.began.earliest, $0.end, period) }
            return [period.entry] + own.suffix(Self.causesMax).map(\.began) + (kind == .twoHolders ? [period.last] : [])
        }
        var anomaly = Anomaly(kind, text, programEvents: events)
        anomaly.faults = memberFaults.filter { fault in periods.contains { mayCause(fault.start, fault.end, $0) } }
            .suffix(Self.causesMax)
        anomalies.append(anomaly)
    }

    /// The maximum number of faults in a proof, for each copy and for the members. The latest ones are kept.
    private static let causesMax = 3
}
