internal import MVCC

/// Receives the output of ``WatchStreams`` and collects it for the simulated network.
final class SimulatedWatchSink: WatchEventSink {
    private struct Place {
        let connection: Int
        /// Number of responses that the client has not read.
        var untaken = 0
        var isFull = false
        var lagReasons = 0
    }

    private var places: [Place?] = []
    private let windowResponses: Int
    /// Responses to send, in order.
    private var outbox: [(connection: Int, response: WatchResponse)] = []
    private var revision: Int64 = 0
    private var compacted: Int64 = 0

    init(windowResponses: Int) { self.windowResponses = windowResponses }

    func open(_ stream: WatchStreamID, _ connection: Int) {
        while places.count <= stream.place { places.append(nil) }
        places[stream.place] = Place(connection: connection)
    }

    func close(_ stream: WatchStreamID) { places[stream.place] = nil }

    /// Sets the revisions that the headers of the next responses contain.
    func begin(_ view: StoreView) {
        revision = view.revision.number
        compacted = view.compacted.number
    }

    /// A response to a request. It is sent even if the stream is full.
    func respond(_ body: WatchResponse.Body, at revision: Int64? = nil, on stream: WatchStreamID) {
        guard let place = places[stream.place] else { return }
        var lagReasons = place.lagReasons
        // A watch that is created on a full stream may be behind for a reason that is older than the watch.
        if case .created = body, place.isFull { lagReasons -= 1 }
        let response = WatchResponse(
            body: body, revision: revision ?? self.revision, compacted: compacted, lagReasons: lagReasons)
        outbox.append((place.connection, response))
        places[stream.place]?.untaken += 1
        if place.untaken + 1 >= windowResponses, !place.isFull {
            places[stream.place]?.isFull = true
            places[stream.place]?.lagReasons += 1
        }
    }

    func takeOutbox() -> [(connection: Int, response: WatchResponse)] {
        defer { outbox = [] }
        return outbox
    }

    /// The client has read some responses. Returns whether to notify the member that there is room.
    func taken(_ count: Int, of stream: WatchStreamID) -> Bool {
        guard let place = places[stream.place] else { return false }
        places[stream.place]?.untaken -= count
        return place.isFull && place.untaken - count <= windowResponses / 2
    }

    /// The member is notified that there is room.
    func resume(_ stream: WatchStreamID) {
        guard let place = places[stream.place] else { return }
        places[stream.place]?.isFull = place.untaken >= windowResponses
    }

    /// The member installed a snapshot, so the changes in between may be compacted.
    func didInstallSnapshot() {
        for place in places.indices { places[place]?.lagReasons += 1 }
    }

    // MARK: WatchEventSink

    func isFull(_ stream: WatchStreamID) -> Bool { places[stream.place]?.isFull ?? true }

    func mayReadOn(_ stream: WatchStreamID) -> Bool { !isFull(stream) }

    func take(_ changes: [Change], at places: [Int], of revision: Revision, for watchers: [WatchAddress])
        -> [UndeliveredEvents]
    {
        takeOneByOne(watchers) { take(changes, at: places, of: revision, for: $0) }
    }

    private func take(_ changes: [Change], at places: [Int], of revision: Revision, for watcher: WatchAddress) -> Bool {
        send(places.map { changes[$0] }, revision, watcher)
        return true
    }

    func take(_ pieces: [WatchHub.Piece], readAt revision: Revision, for watcher: WatchAddress) -> Bool {
        send(pieces.flatMap(\.changes), revision, watcher)
        return true
    }

    func takeCompacted(_ floor: Revision, for watcher: WatchAddress) {
        respond(.compacted(number: watcher.number, floor: floor.number), on: watcher.stream)
    }

    func takeProgress(through revision: Revision, for watcher: WatchAddress) {
        respond(.progress(number: watcher.number), at: revision.number, on: watcher.stream)
    }

    /// Sends events as the client sees them: without previous versions if it did not request these.
    private func send(_ changes: [Change], _ revision: Revision, _ watcher: WatchAddress) {
        let seen =
            watcher.wantsPrevious ? changes : changes.map { Change(kind: $0.kind, current: $0.current, previous: nil) }
        respond(.changes(number: watcher.number, seen), at: revision.number, on: watcher.stream)
    }
}
