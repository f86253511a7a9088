/// What the copies of a program have held, and which faults they have had.
struct ProgramTimeline {
    /// A time in which a copy was certainly inside a resource. It may be empty.
    struct Period: Hashable {
        var resource: String
        var token: UInt64?
        var entry: ProgramEvent
        /// The event that has ended it.
        var last: ProgramEvent
        /// Without an `exit` line: until when the copy may have been inside, although one of its processes has ended before.
        var possibleEnd: UInt64?

        var copy: Int { entry.copy }
        var start: UInt64 { entry.latest }
        var end: UInt64 { max(start, last.earliest) }
    }

    struct Fault {
        var nemesis: Nemesis
        var began: ProgramEvent
        var end: UInt64
    }

    /// In the order of their starts.
    private(set) var periods: [Period] = []
    private(set) var faults: [Fault] = []

    /// - Parameter events: in the order in which they were noticed.
    init(_ events: [ProgramEvent]) {
        // For each copy its open periods, and whether a process has ended in them.
        var open: [Int: [String: (index: Int, hasLostProcess: Bool)]] = [:]
        for event in events {
            switch event.kind {
            case .entered(let resource, let token):
                if let earlier = open[event.copy]?[resource] {
                    periods[earlier.index].possibleEnd = event.earliest
                    if !earlier.hasLostProcess { periods[earlier.index].last = event }
                }
                open[event.copy, default: [:]][resource] = (periods.count, false)
                periods.append(Period(resource: resource, token: token, entry: event, last: event))
            case .exited(let resource):
                if let period = open[event.copy]?.removeValue(forKey: resource) { periods[period.index].last = event }
            // A process that is killed prints no `exit`. If that line comes after all, it counts.
            case .processEnded, .ended:
                for (resource, period) in open[event.copy] ?? [:] where !period.hasLostProcess {
                    periods[period.index].last = event
                    open[event.copy]?[resource]?.hasLostProcess = true
                }
                guard event.kind != .processEnded else { continue }
                for (_, period) in open.removeValue(forKey: event.copy) ?? [:] {
                    periods[period.index].possibleEnd = event.earliest
                }
            case .faultBegan(let nemesis): faults.append(Fault(nemesis: nemesis, began: event, end: event.latest))
            case .faultEnded:
                if let index = faults.lastIndex(where: { $0.began.copy == event.copy }) {
                    faults[index].end = event.latest
                }
            }
        }
    }

    /// Whether another copy has entered, during the fault, a resource that the victim had. Nil if it had none.
    func hasTakeover(during fault: Fault) -> Bool? {
        let (victim, start) = (fault.began.copy, fault.began.earliest)
        let (first, end) = (
            periods.partitioningIndex { $0.start > start }, periods.partitioningIndex { $0.start > fault.end }
        )
        let held = Set(periods[..<first].lazy.filter { $0.copy == victim && $0.last.latest > start }.map(\.resource))
        return held.isEmpty
            ? nil : periods[first..<max(first, end)].contains { $0.copy != victim && held.contains($0.resource) }
    }

    /// The periods of each resource, in the order of their starts. The resources are sorted by name.
    var byResource: [(resource: String, periods: [Period])] {
        Dictionary(grouping: periods, by: \.resource).sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }
}
