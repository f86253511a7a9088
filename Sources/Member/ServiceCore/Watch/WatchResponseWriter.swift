internal import EtcdAPI
internal import GRPC
internal import MVCC
internal import Observability
internal import Protobuf
internal import Replica

/// Writes the events of ``MVCC/WatchStreams`` to the clients' streams. Each change is encoded once for all watchers that want it in the same form.
final class WatchResponseWriter: WatchEventSink {
    /// Streams by the indexes in their IDs.
    private var places: [WatchStream?] = []
    private var streams: [RequestID: WatchStream] = [:]
    /// Half-closed streams that have lost a watcher, which may have been the last one.
    private var streamsWithCancels: [WatchStream] = []
    /// Streams with responses to send at the end of the turn, and some that no longer have any.
    private var gathering: [WatchStream] = []
    private var encoded = EncodedChanges()
    /// Whether `encoded` is too large to stay until the next revision.
    private var hasLargeEvents = false
    /// The header of the turn's responses. Each response has its own revision in it.
    private var header = ResponseHeader()
    /// The encoded header, which is the same for all watchers of a revision.
    private var encodedHeader: (revision: Revision, bytes: [UInt8])?
    /// The encoded header with its cursor, once a stream has needed that.
    private var headerWithCursor: [UInt8]?
    var metrics = WatchMetrics()
    /// Whether more events of the same changes follow in the next turns.
    var isInTheMiddle = false
    private var turnsWaited = 0
    private var lastTooLarge = Revision.zero
    /// For how many turns responses may wait for others.
    private static let turnsWaitedMax = 8
    private let fragmentBytesMax: Int
    private let messageBytesMax: Int

    private unowned let member: ServiceHost
    /// How many copies of an event exist on its way: the event itself, the joined events, and the stream's batch, whose
    /// arrays grow.
    private static let copies = 4

    init(_ member: ServiceHost, fragmentBytesMax: Int, messageBytesMax: Int) {
        self.member = member
        self.fragmentBytesMax = fragmentBytesMax
        self.messageBytesMax = messageBytesMax
    }

    // MARK: Streams

    func stream(_ call: Call) -> WatchStream? {
        streams[call.requestID]
    }

    func stream(_ id: WatchStreamID) -> WatchStream? { places[id.place] }

    func open(_ stream: WatchStream) {
        streams[stream.call.requestID] = stream
        while places.count <= stream.id.place { places.append(nil) }
        places[stream.id.place] = stream
    }

    func close(_ stream: WatchStream) {
        streams[stream.call.requestID] = nil
        places[stream.id.place] = nil
        stream.end()
    }

    /// Streams in an order that is the same in every run.
    var ordered: [WatchStream] { places.compactMap { $0 } }

    /// Half-closed streams that may have no watchers left.
    func takeStreamsWithCancels() -> [WatchStream] {
        guard !streamsWithCancels.isEmpty else { return [] }
        defer { streamsWithCancels = [] }
        return streamsWithCancels
    }

    func gathers(_ stream: WatchStream) { gathering.append(stream) }

    /// Sends the responses of this turn. If the same events take several turns, responses wait for the last of these:
    /// a client then gets several revisions in one write, which costs more than everything else that is done for it.
    func endTurn() {
        if !isInTheMiddle, hasLargeEvents { (encoded, hasLargeEvents) = (EncodedChanges(), false) }
        guard !gathering.isEmpty else { return }
        turnsWaited += 1
        guard !isInTheMiddle || turnsWaited >= Self.turnsWaitedMax else { return }
        turnsWaited = 0
        for stream in gathering { stream.handOver() }
        gathering.removeAll(keepingCapacity: true)
    }

    func beginTurn(_ header: ResponseHeader) {
        self.header = header
        encodedHeader = nil
    }

    // MARK: Events

    func isFull(_ stream: WatchStreamID) -> Bool { places[stream.place]?.isFull ?? true }

    func mayReadOn(_ stream: WatchStreamID) -> Bool {
        guard let stream = places[stream.place] else { return false }
        return !stream.isFull && stream.call.mayReadHistory()
    }

    /// Without memory the stream counts as full.
    private func admit(largeEvents bytes: Int, on stream: WatchStream) -> Bool {
        hasLargeEvents = true
        if hasRoom(for: bytes, on: stream) { return true }
        stream.waitForMemory()
        return false
    }

    @inline(__always)
    private static func bytes(of change: Change, for watcher: WatchAddress) -> Int {
        let previous = watcher.wantsPrevious ? change.previous.map { $0.key.count &+ $0.value.count &+ 32 } : nil
        return change.current.key.count &+ change.current.value.count &+ 48 &+ (previous ?? 0)
    }

    private func hasRoom(for bytes: Int, on stream: WatchStream) -> Bool {
        bytes * (Self.copies - 1 + stream.call.responseCopies) <= member.memory.roomForResponses
    }

    func take(_ changes: [Change], at places: [Int], of revision: Revision, for watchers: [WatchAddress])
        -> [UndeliveredEvents]
    {
        var undelivered: [UndeliveredEvents] = []
        let header = encodedHeader(at: revision)
        for wantsPrevious in [false, true] {
            guard let first = watchers.first(where: { $0.wantsPrevious == wantsPrevious }) else { continue }
            let bytes = places.reduce(0) { $0 &+ Self.bytes(of: changes[$1], for: first) }
            // Empty until a watcher has room for them.
            var events: [UInt8] = []
            for (index, watcher) in watchers.enumerated() where watcher.wantsPrevious == wantsPrevious {
                guard let stream = self.places[watcher.stream.place], !stream.isFull,
                    bytes <= MemoryLedger.smallBytes || admit(largeEvents: bytes, on: stream)
                else {
                    undelivered.append(.full(index))
                    continue
                }
                let isFollower = stream.follower?.watchID == watcher.number
                if events.isEmpty {
                    encoded.begin(changes)
                    if !isFollower { events = encoded.events(at: places, withPrevious: wantsPrevious) }
                }
                if isFollower || watcher.wantsFragments && events.count > fragmentBytesMax {
                    if !sendOwn(changes, places, at: revision, to: watcher, on: stream) {
                        undelivered.append(.tooLarge(index))
                    }
                } else if fits(events, behind: header) {
                    metrics.events &+= UInt64(places.count)
                    stream.send(header: header, watchID: watcher.number, fragment: false, events: events)
                } else {
                    undelivered.append(.tooLarge(index))
                }
            }
        }
        return undelivered
    }

    /// For a watcher that gets only some of the encoded changes, or gets them in fragments.
    private func sendOwn(
        _ changes: [Change], _ places: [Int], at revision: Revision, to watcher: WatchAddress, on stream: WatchStream
    ) -> Bool {
        let follower = stream.partitionFollower(watcher)
        let places = follower.map { encoded.places(places, for: $0) } ?? places
        let single = places.map { place in
            follower?.addingTokens(to: changes[place]).map {
                EncodedChanges.encode($0, withPrevious: watcher.wantsPrevious)
            } ?? encoded.event(place, withPrevious: watcher.wantsPrevious)
        }
        return send(joined(single, for: watcher), count: places.count, at: revision, to: watcher)
    }

    /// Sends all pieces in one response, if it is not fragmented.
    func take(_ pieces: [WatchHub.Piece], readAt revision: Revision, for watcher: WatchAddress) -> Bool {
        // History is read only while there is some room, so that only a huge revision is rejected.
        let bytes = Self.bytes(of: pieces, for: watcher)
        if isHuge(bytes), let stream = places[watcher.stream.place],
            !hasRoom(for: bytes, on: stream)
        {
            stream.lacksMemory = true
            return false
        }
        let follower = places[watcher.stream.place]?.partitionFollower(watcher)
        let events = pieces.flatMap { piece in
            piece.changes.map {
                EncodedChanges.encode(follower?.addingTokens(to: $0) ?? $0, withPrevious: watcher.wantsPrevious)
            }
        }
        return send(joined(events, for: watcher), count: events.count, at: revision, to: watcher)
    }

    func canEverHold(_ pieces: [WatchHub.Piece], for watcher: WatchAddress) -> Bool {
        let bytes = Self.bytes(of: pieces, for: watcher)
        let copies = Self.copies - 1 + (places[watcher.stream.place]?.call.responseCopies ?? 1)
        return !isHuge(bytes) || bytes * copies <= member.memory.responseBytesMax
    }

    private static func bytes(of pieces: [WatchHub.Piece], for watcher: WatchAddress) -> Int {
        pieces.reduce(0) { $1.changes.reduce($0) { $0 + bytes(of: $1, for: watcher) } }
    }

    private func isHuge(_ bytes: Int) -> Bool { bytes > 2 * fragmentBytesMax + (1 << 20) }

    func noteTooLarge(_ revision: Revision) {
        guard revision != lastTooLarge else { return }
        lastTooLarge = revision
        member.log.warn(
            "the events of a revision do not fit into memory: its watchers end as if it were compacted",
            ["revision": .integer(revision.number)])
    }

    func takeCompacted(_ floor: Revision, for watcher: WatchAddress) {
        metrics.cancelled(.compacted)
        let response = WatchResponse(
            header: header, watchID: watcher.number, canceled: true, compactRevision: floor.number)
        guard let stream = places[watcher.stream.place] else { return }
        stream.send { response.encode(to: &$0) }
        if stream.isHalfClosed { streamsWithCancels.append(stream) }
    }

    func takeProgress(through revision: Revision, for watcher: WatchAddress) {
        var header = header
        header.revision = revision.number
        let response = WatchResponse(header: header, watchID: watcher.number)
        places[watcher.stream.place]?.send { response.encode(to: &$0) }
    }

    private func joined(_ events: [[UInt8]], for watcher: WatchAddress) -> [[UInt8]] {
        EncodedChanges.join(events, bytesMax: watcher.wantsFragments ? fragmentBytesMax : .max)
    }

    /// Sends one response for each piece of events. All but the last are marked as fragments.
    private func send(_ pieces: [[UInt8]], count: Int, at revision: Revision, to watcher: WatchAddress) -> Bool {
        let header = encodedHeader(at: revision)
        guard pieces.allSatisfy({ fits($0, behind: header) }) else { return false }
        guard let stream = places[watcher.stream.place] else { return true }
        metrics.events &+= UInt64(count)
        for (place, events) in pieces.enumerated() {
            stream.send(header: header, watchID: watcher.number, fragment: place + 1 < pieces.count, events: events)
        }
        return true
    }

    private func fits(_ events: [UInt8], behind header: [UInt8]) -> Bool {
        events.count + header.count + WatchResponse.ownBytesMax + ServiceHost.cursorBytesMax <= messageBytesMax
    }

    @inline(__always)
    private func encodedHeader(at revision: Revision) -> [UInt8] {
        if let encodedHeader, encodedHeader.revision == revision { return encodedHeader.bytes }
        var header = header
        header.revision = revision.number
        let bytes = WatchResponse.encodedHeader(header)
        (encodedHeader, headerWithCursor) = ((revision, bytes), nil)
        return bytes
    }

    /// - Parameter header: the last result of ``encodedHeader(at:)``.
    func addingCursor(to header: [UInt8]) -> [UInt8] {
        if let headerWithCursor { return headerWithCursor }
        var header = header
        member.addCursor(to: &header, at: 0)
        headerWithCursor = header
        return header
    }
}
