internal import Bytes

/// The progress of watchers, for progress requests and notifications.
extension WatchStreams {
    /// The revision through which a stream's watchers have received all events.
    public enum Progress: Hashable, Sendable {
        /// All watchers have the same progress.
        case ofAll(through: Revision)
        /// The progress of each watcher, if they differ. Watchers that are behind or start later are not included.
        case ofEach([Own])

        public struct Own: Hashable, Sendable {
            /// The watch ID that the client uses.
            public let number: Int64
            public let through: Revision

            public init(_ number: Int64, through: Revision) {
                self.number = number
                self.through = through
            }
        }
    }

    /// The number of watchers that are behind, and the largest number of revisions that one of them has not received.
    public func lag(on view: StoreView) -> (behind: Int, revisions: Int64) {
        var (count, lag) = (0, Int64(0))
        for stream in streams where stream?.behind.isEmpty == false {
            for number in stream?.behind.all ?? [] {
                guard let watcher = stream?.watchers[number] else { continue }
                count += 1
                lag = max(lag, hub.lag(of: watcher, on: view))
            }
        }
        return (count, lag)
    }

    public func progress(of stream: WatchStreamID) -> Progress {
        var through: Revision?
        var isSame = true
        streams[stream.place]?.watchers.forEach { watcher in
            let own = hub.syncedThrough(watcher)
            if own == nil || own != through ?? own { isSame = false }
            through = own
        }
        if isSame { return .ofAll(through: through ?? Revision(hub.next.number - 1)) }
        return .ofEach(
            numbers(of: stream).compactMap { number in
                streams[stream.place]?.watchers[number].flatMap { hub.syncedThrough($0) }.map {
                    Progress.Own(number, through: $0)
                }
            })
    }

    /// Sends a progress notification to each watcher that requested them and has received nothing recently. Call it at regular intervals.
    public mutating func reportProgressOfIdle(to receiver: some WatchEventSink) {
        reportProgress(ofIdleOnly: true, to: receiver)
    }

    /// Call this after a compaction. A client whose last revision is older could not resume its watch on another member.
    public mutating func reportProgressOfAll(to receiver: some WatchEventSink) {
        reportProgress(ofIdleOnly: false, to: receiver)
    }

    private mutating func reportProgress(ofIdleOnly: Bool, to receiver: some WatchEventSink) {
        for place in streams.indices where streams[place] != nil {
            let stream = WatchStreamID(place)
            guard receiver.mayReadOn(stream) else { continue }
            for number in numbers(of: stream) {
                guard let watcher = streams[place]?.watchers[number], let own = watchers[watcher], own.wantsProgress
                else { continue }
                if !(ofIdleOnly && own.wasReportedLately), let through = hub.syncedThrough(watcher) {
                    receiver.takeProgress(through: through, for: own.address)
                }
                if ofIdleOnly { watchers[watcher]?.wasReportedLately = false }
            }
        }
    }
}
