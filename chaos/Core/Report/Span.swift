/// An operation of a client from start to end, for charts.
struct Span: Hashable, Sendable {
    enum Ending: String, Hashable, Sendable, CaseIterable { case responded, failed, unknown }

    var start: UInt64
    var end: UInt64
    var ending: Ending

    var nanoseconds: UInt64 { end - min(start, end) }
}

extension History {
    /// The run's operations on registers, or its periods with the lock.
    var spans: [Span] {
        switch options.workload {
        case .register:
            operations.map { operation in
                let ending: Span.Ending =
                    switch operation.outcome {
                    case .written, .rejected, .read: .responded
                    case .failed: .failed
                    case .unknown: .unknown
                    }
                return Span(start: operation.start, end: operation.end, ending: ending)
            }
        case .watch, .bank, .append, .set, .lease, .topic, .unique, .partition, .election, .mirror, .features:
            workloadEvents.compactMap { event in
                event.ending.map { Span(start: event.start, end: event.end, ending: $0) }
            }
        case .program:
            ProgramTimeline(programEvents).periods.map { Span(start: $0.start, end: $0.end, ending: .responded) }
        case .lock:
            LockPeriod.read(holds).holds.map { hold in
                let counts = OperationCounts(hold.counts)
                let ending: Span.Ending =
                    counts.unknown > 0 || hold.wasKilled ? .unknown : counts.failed > 0 ? .failed : .responded
                return Span(start: hold.start, end: hold.end, ending: ending)
            }
        }
    }

    /// The faults of members and clients, by kind.
    var faultPeriods: [(name: String, times: [(range: Range<UInt64>, text: String)])] {
        var faultPeriods = options.nemeses.map { nemesis in
            let times = faults.filter { $0.nemesis == nemesis }.map { fault in
                let members = fault.members.map { "m\($0)" }.joined(separator: " ")
                return (fault.start..<max(fault.start, fault.end), "\(nemesis.rawValue) \(members)")
            }
            return (nemesis.rawValue, times)
        }
        if options.workload == .lock {
            let course = LockPeriod.read(holds)
            let stops = course.stops.sorted { $0.key < $1.key }
            faultPeriods.append(
                ("client paused", stops.flatMap { client, times in times.map { ($0, "client \(client)") } }))
            faultPeriods.append(
                ("client killed", course.holds.filter(\.wasKilled).map { ($0.end..<$0.end + 1, "client \($0.client)") })
            )
        }
        return faultPeriods
    }
}
