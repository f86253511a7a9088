internal import Coordination
internal import GRPC
internal import MVCC
internal import Replica

/// Calls of this member's clients that wait for locks and elections of etcd's API, and the member's own requests for them.
struct EtcdLockWaiters {
    /// Maximum number of waiting calls and entries being released, together. Further calls are rejected. Each takes about a kilobyte.
    static let callsMax = 16_384

    /// The purpose of a request that the member itself makes.
    enum BackgroundRequest {
        case grant(QueueCall)
        case entry(QueueCall)
        case read(QueueCall)
        case release(Release)
    }

    /// A queue entry to delete, because the call that created it has ended without success.
    struct Release {
        let place: EtcdLockEntry
        let user: UserName?
        let transaction: Transaction

        /// Gives up the entry of a call that has ended without the lock.
        init(_ place: EtcdLockEntry, of call: QueueCall) {
            (self.place, user) = (place, call.user)
            transaction = call.hasOwnLease ? place.release : place.withdrawal(from: call.queue)
        }
    }

    /// Watches the keys for which calls wait. Nil while no call waits, so that nothing needs to be checked.
    var watchStreams: WatchStreams?
    let writer = LockQueueObserver()
    private var calls: [RequestID: QueueCall] = [:]
    /// The call for each stream of `watchStreams`, by the stream's place.
    private var watching: [QueueCall?] = []
    /// Searches of queues for calls. Some of these calls may have ended meanwhile.
    var searches = QueueSearches<QueueCall>()
    /// Requests that failed and are repeated later.
    private var postponed: [BackgroundRequest] = []
    /// Counts the calls, and the entries that are being released.
    private(set) var share = FairShare(limit: callsMax)
    /// Only counts: its limit depends on the memory.
    private(set) var bytes = FairShare(limit: .max)

    var isEmpty: Bool { calls.isEmpty }

    var count: Int { calls.count }

    // MARK: Calls

    func call(_ id: RequestID) -> QueueCall? { calls.isEmpty ? nil : calls[id] }

    func call(_ stream: WatchStreamID) -> QueueCall? {
        stream.place < watching.count ? watching[stream.place] : nil
    }

    /// Sorted, so that the order is the same in every run.
    var ordered: [QueueCall] { calls.keys.sorted().compactMap { calls[$0] } }

    mutating func enter(_ call: QueueCall) {
        calls[call.id] = call
        share.add(1, of: call.user)
        bytes.add(call.bytes, of: call.user)
    }

    mutating func remove(_ call: QueueCall) {
        if calls.removeValue(forKey: call.id) != nil {
            share.add(-1, of: call.user)
            bytes.add(-call.bytes, of: call.user)
        }
        if calls.isEmpty { searches = QueueSearches() }
        if let stream = call.stream {
            watchStreams?.close(stream)
            watching[stream.place] = nil
            call.stream = nil
        }
        if watchStreams?.streamCount == 0 { watchStreams = nil }
        call.phase = .ended
    }

    /// Makes a call follow changes in a range from revision `first` on, instead of the range that it followed before.
    /// If the call has its own key, its first watcher is for that key and stays until the end.
    mutating func follow(_ interest: WatchFilter, from first: Revision, for call: QueueCall, on view: StoreView) {
        if watchStreams == nil { watchStreams = WatchStreams(after: view) }
        guard let stream = call.stream ?? watchStreams?.open() else { return }
        if call.stream == nil {
            call.stream = stream
            while watching.count <= stream.place { watching.append(nil) }
            watching[stream.place] = call
        }
        let isOwn = call.place != nil && call.watchers == Self.own
        if !isOwn { watchStreams?.remove(call.watchers, of: stream) }
        call.watchers += 1
        watchStreams?.add(
            interest, from: first, as: call.watchers, to: stream, wantsProgress: false, wantsFragments: false, on: view)
    }

    /// Adds the watcher of a call's own key again. A snapshot from another member ends it if revisions that it had not read yet are compacted there.
    mutating func watchOwn(_ interest: WatchFilter, for call: QueueCall, on view: StoreView) {
        guard let stream = call.stream, watchStreams?.interest(of: Self.own, of: stream) == nil else { return }
        watchStreams?.add(
            interest, from: nil, as: Self.own, to: stream, wantsProgress: false, wantsFragments: false, on: view)
    }

    /// The number of the watcher of a call's own key: the first that the call gets.
    private static let own: Int64 = 1

    // MARK: Errands

    mutating func begin(_ backgroundRequest: BackgroundRequest) {
        if case .release(let release) = backgroundRequest { share.add(1, of: release.user) }
    }

    mutating func conclude(_ backgroundRequest: BackgroundRequest) {
        if case .release(let release) = backgroundRequest { share.add(-1, of: release.user) }
    }

    mutating func postpone(_ backgroundRequest: BackgroundRequest) {
        postponed.append(backgroundRequest)
        begin(backgroundRequest)
    }

    mutating func takePostponed() -> [BackgroundRequest] {
        guard !postponed.isEmpty else { return [] }
        defer { postponed = [] }
        for request in postponed { conclude(request) }
        return postponed
    }
}

/// Records for ``EtcdLockWaiters`` which calls' keys have changed. No events are kept, because the calls read the new state from the store.
final class LockQueueObserver: WatchEventSink {
    private var stirred: [WatchStreamID] = []
    private var known: Set<WatchStreamID> = []

    /// The streams whose keys have changed since the last call, each once, in the order of the changes.
    func takeStirred() -> [WatchStreamID] {
        guard !stirred.isEmpty else { return [] }
        defer {
            stirred = []
            known = []
        }
        return stirred
    }

    private func stir(_ stream: WatchStreamID) {
        if known.insert(stream).inserted { stirred.append(stream) }
    }

    func isFull(_ stream: WatchStreamID) -> Bool { false }

    func mayReadOn(_ stream: WatchStreamID) -> Bool { true }

    func take(_ changes: [Change], at places: [Int], of revision: Revision, for watchers: [WatchAddress])
        -> [UndeliveredEvents]
    {
        takeOneByOne(watchers) { take(changes, at: places, of: revision, for: $0) }
    }

    private func take(_ changes: [Change], at places: [Int], of revision: Revision, for watcher: WatchAddress) -> Bool {
        stir(watcher.stream)
        return true
    }

    func take(_ pieces: [WatchHub.Piece], readAt revision: Revision, for watcher: WatchAddress) -> Bool {
        if !pieces.isEmpty { stir(watcher.stream) }
        return true
    }

    /// The events are lost, but the present state can be read.
    func takeCompacted(_ floor: Revision, for watcher: WatchAddress) { stir(watcher.stream) }

    func takeProgress(through revision: Revision, for watcher: WatchAddress) {}
}

/// Searches queues for the key before another one, or the oldest, in slices. Thousands of calls with the same question in one turn share one scan.
struct QueueSearches<Requester> {
    typealias Search = QueueSearch<Requester>

    /// In the order in which they continue.
    private var searches: [Search] = []
    /// The places of the searches that others can still join.
    private var open: [Search.Query: Int] = [:]
    /// Results that have not been returned yet.
    private var results: [Search.Finding] = []
    /// How many keys have been read.
    private(set) var keysRead = 0

    var isEmpty: Bool { searches.isEmpty && results.isEmpty }

    /// `created` is the revision at which the asker's own key was created. Only ``QueueSearch/Query/before(_:)`` needs it.
    mutating func ask(_ query: Search.Query, created: Revision = .zero, by requester: Requester) {
        let place = open[query] ?? searches.count
        if place == searches.count {
            searches.append(Search(query))
            open[query] = place
        }
        searches[place].join(requester, created: created)
    }

    /// Reads about `keysMax` keys, at most `sliceMax` of them for one search, and returns at most `responsesMax` results.
    mutating func advance(on view: StoreView, keysMax: Int, sliceMax: Int, responsesMax: Int) -> [Search.Finding] {
        if !searches.isEmpty { goOn(view, keysMax, sliceMax) }
        let first = Array(results.prefix(responsesMax))
        results.removeFirst(first.count)
        return first
    }

    private mutating func goOn(_ view: StoreView, _ keysMax: Int, _ sliceMax: Int) {
        var waiting: [Search] = []
        swap(&waiting, &searches)
        open = [:]
        var unfinished: [Search] = []
        let end = keysRead + keysMax
        var begun = 0
        while begun < waiting.count, keysRead < end {
            // An empty queue takes some time too.
            keysRead += 1
            if let found = waiting[begun].advance(on: view, keysMax: sliceMax, keysRead: &keysRead) {
                results += found
            } else {
                unfinished.append(waiting[begun])
            }
            begun += 1
        }
        searches = Array(waiting[begun...]) + unfinished
        for (place, search) in searches.enumerated() where search.mayBeJoined { open[search.query] = place }
    }
}
