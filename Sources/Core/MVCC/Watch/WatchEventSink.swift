/// Identifies an open stream of a ``WatchStreams``. Its place is reused after the stream is closed.
public struct WatchStreamID: Hashable, Sendable {
    /// A small index, so that data about streams can be stored in an array.
    public let place: Int

    init(_ place: Int) { self.place = place }
}

/// The recipient of watch responses, and their options.
public struct WatchAddress: Hashable, Sendable {
    public let stream: WatchStreamID
    /// The watch ID that the client uses.
    public let number: Int64
    public let wantsPrevious: Bool
    /// Whether the events of one revision may be split into several responses.
    public let wantsFragments: Bool
}

/// Why the watcher at an index of a list did not get its events.
public enum UndeliveredEvents: Sendable {
    /// Its stream is full, or there is no memory now. It reads them later.
    case full(Int)
    /// No client could receive them. Its stream must be closed.
    case tooLarge(Int)
}

/// Receives the responses of a ``WatchStreams``, to write them to clients or for tests.
///
/// Everything that was passed to the sink is delivered in order, however long that takes. ``isFull(_:)`` only stops further responses.
public protocol WatchEventSink: AnyObject {
    /// Whether the stream's client has not yet received what was sent. Its watchers get no events until then.
    func isFull(_ stream: WatchStreamID) -> Bool

    /// Whether the stream can be sent more history now. If not, it gets no turn until ``WatchStreams/resume(_:)`` is called.
    func mayReadOn(_ stream: WatchStreamID) -> Bool

    /// Delivers some changes of one revision, selected by their indexes in the list.
    func take(_ changes: [Change], at places: [Int], of revision: Revision, for watchers: [WatchAddress])
        -> [UndeliveredEvents]

    /// Delivers complete revisions of history, read when the store was at `revision`.
    /// Returns false if no client could receive them; the stream must then be closed.
    func take(_ pieces: [WatchHub.Piece], readAt revision: Revision, for watcher: WatchAddress) -> Bool

    /// Whether there could be memory for these events. If not, the watcher ends as if they were compacted.
    func canEverHold(_ pieces: [WatchHub.Piece], for watcher: WatchAddress) -> Bool

    /// A watcher ends because the events of this revision do not fit into memory.
    func noteTooLarge(_ revision: Revision)

    /// The events that the watcher needs next were compacted. The watcher has ended.
    func takeCompacted(_ floor: Revision, for watcher: WatchAddress)

    /// The watcher has received all events through this revision.
    func takeProgress(through revision: Revision, for watcher: WatchAddress)
}

extension WatchEventSink {
    public func canEverHold(_ pieces: [WatchHub.Piece], for watcher: WatchAddress) -> Bool { true }

    public func noteTooLarge(_ revision: Revision) {}

    /// For a sink that shares no work between watchers. `take` returns false if the events are too large.
    public func takeOneByOne(_ watchers: [WatchAddress], _ take: (WatchAddress) -> Bool) -> [UndeliveredEvents] {
        watchers.enumerated().compactMap { isFull($1.stream) ? .full($0) : take($1) ? nil : .tooLarge($0) }
    }
}
