internal import Bytes

/// All watch streams of one member: their watchers, the progress of each, and the deliveries of the next turn.
///
/// It decides what to send, and a ``WatchEventSink`` sends it. So the simulator runs the same code as the server, with its own clients.
/// Synced watchers receive new events. A full stream receives nothing, and its watchers read on in turns once there is room.
public struct WatchStreams: Sendable {
    struct Stream: Sendable {
        var watchers = ShardedDictionary<Int64, WatcherID>()
        /// The watch IDs of watchers that are behind, in the order of their turns.
        var behind = Queue<Int64>()
        var nextNumber: Int64 = 0
        /// The approximate memory of its watchers.
        var bytes = 0
        /// Identifies the stream's valid entry in ``WatchStreams/waiting``; 0 if it has none.
        var ticket: UInt32 = 0
        /// The stream was full when its turn came. It gets no other turn before ``WatchStreams/resume(_:)``.
        var isParked = false
    }

    /// An entry in the queue of streams. It is invalid once its stream has another ticket or is closed.
    struct Place: Sendable {
        let stream: WatchStreamID
        let ticket: UInt32
    }

    struct Own: Sendable {
        let address: WatchAddress
        let wantsProgress: Bool
        /// The approximate memory of the watcher.
        let bytes: UInt32
        /// Whether a response was sent since the last progress interval.
        var wasReportedLately = false
        /// Whether a revision could not be delivered in this turn. No later one may be delivered before it.
        var hasMissed = false
    }

    /// The rest of a closed stream that had very many watchers.
    struct Remains: Sendable {
        let stream: WatchStreamID
        var parts: [[Int64: WatcherID]]
        /// The rest of the part that was taken last.
        var watchers: [WatcherID] = []
    }

    var hub: WatchHub
    var streams: [Stream?] = []
    var free: [Int] = []
    var watchers = WatcherTable<Own>()
    /// Streams with watchers that are behind, in the order of their turns.
    var waiting = Queue<Place>()
    private var lastTicket: UInt32 = 0
    var closed: [Remains] = []
    public let limits: WatchLimits

    /// Creates an instance without watchers. It delivers changes after those in `view`.
    public init(after view: StoreView, limits: WatchLimits = WatchLimits()) {
        hub = WatchHub(after: view)
        hub.changesAtOnce = limits.changesPerTurn
        self.limits = limits
    }

    /// The memory that the events of one large revision may take. A watcher that needs more ends as if they were compacted.
    public var revisionBytesMax: Int {
        get { hub.revisionBytesMax }
        set { hub.revisionBytesMax = newValue }
    }

    public var watcherCount: Int { watchers.count }

    public var streamCount: Int { streams.count - free.count }

    /// The filter of a watcher.
    public func interest(of number: Int64, of stream: WatchStreamID) -> WatchFilter? {
        streams[stream.place]?.watchers[number].flatMap { hub.interest(of: $0) }
    }

    /// The first revision that some watcher has not received; nil without watchers. It must not be swept.
    public var watchedFrom: Revision? { watchers.isEmpty ? nil : hub.next }

    // MARK: Streams and watchers

    public mutating func open() -> WatchStreamID {
        if let place = free.popLast() {
            streams[place] = Stream()
            return WatchStreamID(place)
        }
        streams.append(Stream())
        return WatchStreamID(streams.count - 1)
    }

    /// Closes the stream and removes its watchers. If there are very many, some are removed in later turns, so that they do not delay other work.
    public mutating func close(_ stream: WatchStreamID) {
        guard let own = streams[stream.place] else { return }
        streams[stream.place] = nil
        closed.append(Remains(stream: stream, parts: own.watchers.parts, watchers: own.watchers.loose))
        clearAway()
    }

    /// Removes watchers of closed streams, up to the limit of a turn. Their order has no visible effect.
    mutating func clearAway() {
        var budget = limits.removalsPerTurn
        while let place = closed.indices.last {
            while budget > 0, let watcher = closed[place].watchers.popLast() {
                watchers[watcher] = nil
                hub.remove(watcher)
                budget -= 1
            }
            guard closed[place].watchers.isEmpty else { return }
            if let part = closed[place].parts.popLast() {
                closed[place].watchers = Array(part.values)
            } else {
                // The place can be reused only now, because deliveries find the recipient by it.
                free.append(closed.removeLast().stream.place)
            }
        }
    }

    /// The watch ID for a new watcher: a free one if `requested` is 0, otherwise `requested`; nil if that is in use.
    public mutating func number(for requested: Int64, of stream: WatchStreamID) -> Int64? {
        guard var own = streams[stream.place] else { return nil }
        if requested != 0 { return own.watchers[requested] == nil ? requested : nil }
        while own.watchers[own.nextNumber] != nil { own.nextNumber += 1 }
        defer {
            own.nextNumber += 1
            streams[stream.place]?.nextNumber = own.nextNumber
        }
        return own.nextNumber
    }

    /// Adds a watcher that starts at `first`, or, if it is nil, after the current revision.
    public mutating func add(
        _ interest: WatchFilter, from first: Revision?, as number: Int64, to stream: WatchStreamID,
        wantsProgress: Bool, wantsFragments: Bool, on view: StoreView
    ) {
        let watcher = hub.add(interest, from: first, on: view)
        let address = WatchAddress(
            stream: stream, number: number, wantsPrevious: interest.wantsPrevious, wantsFragments: wantsFragments)
        let bytes = interest.byteCount
        watchers.insert(
            Own(address: address, wantsProgress: wantsProgress, bytes: UInt32(clamping: bytes)), for: watcher)
        streams[stream.place]?.watchers[number] = watcher
        streams[stream.place]?.bytes += bytes
        if hub.isBehind(watcher) { wait(address) }
    }

    /// Removes a watcher. Returns whether it existed.
    @discardableResult
    public mutating func remove(_ number: Int64, of stream: WatchStreamID) -> Bool {
        guard let watcher = streams[stream.place]?.watchers[number] else { return false }
        streams[stream.place]?.watchers[number] = nil
        streams[stream.place]?.bytes -= Int(watchers[watcher]?.bytes ?? 0)
        watchers[watcher] = nil
        hub.remove(watcher)
        return true
    }

    public func watcherCount(of stream: WatchStreamID) -> Int { streams[stream.place]?.watchers.count ?? 0 }

    /// The approximate memory of a stream's watchers.
    public func watcherBytes(of stream: WatchStreamID) -> Int { streams[stream.place]?.bytes ?? 0 }

    /// The watch IDs of a stream, in ascending order.
    public func numbers(of stream: WatchStreamID) -> [Int64] { streams[stream.place]?.watchers.keys.sorted() ?? [] }

    /// Queues a watcher that is behind for a turn.
    mutating func wait(_ address: WatchAddress) {
        let place = address.stream.place
        streams[place]?.behind.append(address.number)
        if let own = streams[place], own.ticket == 0, !own.isParked { standInLine(address.stream) }
    }

    mutating func standInLine(_ stream: WatchStreamID) {
        lastTicket = lastTicket == .max ? 1 : lastTicket + 1
        streams[stream.place]?.ticket = lastTicket
        waiting.append(Place(stream: stream, ticket: lastTicket))
    }

    /// The stream can be sent history again, after ``WatchEventSink/mayReadOn(_:)`` was false.
    public mutating func resume(_ stream: WatchStreamID) {
        guard streams[stream.place]?.isParked == true else { return }
        streams[stream.place]?.isParked = false
        standInLine(stream)
    }
}

/// How much of a turn a member's watchers can use before other work continues.
public struct WatchLimits: Hashable, Sendable {
    /// Changes that are read for synced watchers and delivered to them. A large change counts once per KiB.
    public var changesPerTurn = 1_024
    /// The same limit for all watchers that are behind, in total.
    public var historyPerTurn = 1_024
    /// Number of watchers of closed streams that are removed. The remaining ones receive no more events.
    public var removalsPerTurn = 1_024
    /// Bytes of history for one watcher.
    public var historyBytes = 128 << 10

    public init() {}
}
