/// A period in which one client held the lock.
struct LockPeriod: Hashable, Sendable {
    var client: Int
    var token: Int64
    var start: UInt64
    /// When the client stopped working under the lock.
    var end: UInt64
    /// When the client was notified that its session may have expired; equal to `end` if it never was.
    var warning: UInt64
    var wasKilled = false
    /// The results of its counter writes.
    var counts: [LockEvent] = []

    /// Returns all periods sorted by their start, and the times in which each client was paused.
    static func read(_ events: [LockEvent]) -> (holds: [LockPeriod], stops: [Int: [Range<UInt64>]]) {
        var holds: [LockPeriod] = []
        var stops: [Int: [Range<UInt64>]] = [:]
        for (client, events) in Dictionary(grouping: events, by: \.client) {
            var logSummary = Timeline(client: client)
            for event in events { logSummary.take(event) }
            logSummary.end(at: events.last?.time ?? 0)
            holds += logSummary.holds
            stops[client] = logSummary.stops
        }
        return (holds.sorted { ($0.start, $0.token) < ($1.start, $1.token) }, stops)
    }

    /// The state of one client while its events are read in order.
    private struct Timeline {
        let client: Int
        var holds: [LockPeriod] = []
        var stops: [Range<UInt64>] = []
        private var open: LockPeriod?
        private var stopStart: UInt64?

        init(client: Int) { self.client = client }

        mutating func take(_ event: LockEvent) {
            switch event.kind {
            case .entered(let token):
                close(at: event.time)
                open = LockPeriod(client: client, token: token, start: event.time, end: .max, warning: .max)
            case .cancelled: open?.warning = event.time
            case .left: close(at: event.time)
            case .counted, .rejected, .unknown: open?.counts.append(event)
            case .stopped: stopStart = event.time
            case .resumed: resume(at: event.time)
            case .died:
                open?.wasKilled = true
                end(at: event.time)
            case .failed: break
            }
        }

        mutating func end(at time: UInt64) {
            close(at: time)
            resume(at: time)
        }

        private mutating func resume(at time: UInt64) {
            if let start = stopStart.take() { stops.append(start..<max(start, time)) }
        }

        private mutating func close(at time: UInt64) {
            guard var hold = open.take() else { return }
            hold.end = max(hold.start, time)
            hold.warning = min(hold.warning, hold.end)
            holds.append(hold)
        }
    }
}
