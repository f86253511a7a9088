public import Observability

/// Counts events sent to watchers, and watchers that this member canceled.
public struct WatchMetrics {
    enum Cancel: String, CaseIterable {
        /// The next revision that the watcher needed has been compacted.
        case compacted
        /// The request to create the watcher was rejected.
        case rejected = "refused"
        /// This member has ended the whole stream.
        case streamEnded = "stream_ended"
    }

    var events: UInt64 = 0
    private var cancels = [UInt64](repeating: 0, count: Cancel.allCases.count)

    mutating func cancelled(_ reason: Cancel, count: Int = 1) {
        guard let place = Cancel.allCases.firstIndex(of: reason) else { return }
        cancels[place] &+= UInt64(count)
    }

    public func write(_ text: inout MetricsText) {
        text.single("etcd_debugging_mvcc_events_total", .counter, "Events sent to watchers.", events)
        text.begin("holdfast_watch_cancels_total", .counter, "Watchers that this member canceled, by reason.")
        for (place, reason) in Cancel.allCases.enumerated() {
            text.sample(cancels[place], [.init("reason", reason.rawValue)])
        }
    }
}
