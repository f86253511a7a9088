internal import EtcdAPI
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Simulation

/// Checks the messages of one stream at one member.
protocol StreamCheck {
    mutating func take(_ message: [UInt8], in window: Window) throws

    /// Whether the member has a reason to end the stream with this code.
    func mayEnd(with code: String, in window: Window) -> Bool
}

/// Checks that a watch delivers exactly the model's changes, and that no progress notification skips a change.
struct WatchCheck: StreamCheck {
    private var request = WatchCreateRequest()
    private var next: Int64 = 0
    private var isCancelled = false
    private var fragments: [Event] = []
    private let user: String?
    /// For a watch on a partition group: the worker that has requested only its own changes.
    private let follower: Int64?

    init(_ first: WatchRequest, of user: String?, fields: [(name: String, value: String)]) {
        follower = fields.first { $0.name == PartitionWatch.field }.flatMap { Int64($0.value) }
        self.user = user
        if case .create(let create) = first.request { (request, next) = (create, create.startRevision) }
    }

    func mayEnd(with code: String, in window: Window) -> Bool { true }

    private func mayLeaveOut(_ current: EtcdAPI.KeyValue, after previous: EtcdAPI.KeyValue?) -> Bool {
        guard let follower else { return false }
        let folder = String(decoding: current.key.dropFirst(request.key.count).dropLast(8), as: UTF8.self)
        if folder == "member/" || folder == "successor/" {
            return current.key.suffix(8).reduce(0) { $0 << 8 | Int64($1) } != follower
        }
        guard folder == "table/", let before = try? PartitionBlockMessage(decoding: previous?.value ?? []),
            let after = try? PartitionBlockMessage(decoding: current.value), before.count == after.count
        else { return false }
        func own(_ block: PartitionBlockMessage) -> [[Int64]] {
            block.owners.indices.filter { block.owners[$0] == follower }.map {
                [Int64($0), block.epochs[$0], block.recalled.isEmpty ? 0 : block.recalled[$0]]
            }
        }
        return own(before) == own(after)
    }

    /// The event in its stored form. A worker's watch also carries fencing tokens, which are checked against partition
    /// and epoch, and removed.
    private func withoutTokens(_ event: Event) throws -> Event {
        guard let follower, let current = event.kv,
            current.key.dropFirst(request.key.count).starts(with: "table/".utf8),
            let block = try? PartitionBlockMessage(decoding: current.value), !block.fences.isEmpty
        else { return event }
        let isRight =
            block.fences.count == block.owners.count
            && block.fences.enumerated().allSatisfy { place, text in
                guard block.owners[place] == follower else { return text.isEmpty }
                return text.hasPrefix("partition/")
                    && text.hasSuffix("/\(Int(block.first) + place)=\(block.epochs[place])")
            }
        try require(isRight, .w7, "gives member \(follower) the tokens \(block.fences)")
        var (added, event) = (PartitionBlockMessage(), event)
        added.fences = block.fences
        event.kv?.value.removeLast(added.encoded().count)
        return event
    }

    mutating func take(_ message: [UInt8], in window: Window) throws {
        guard let history = window.history, !isCancelled else { return }
        let response = try WatchResponse(decoding: message, limits: .response)
        let (revision, floors) = (response.header?.revision ?? 0, history.moments[history.now].compacted)
        let compacted = KeyVersions.isOfRegistry(request.key) ? floors.registries : floors.users
        try require(revision <= history.keys.last, .w9, "has revision \(revision)")
        guard !response.canceled else {
            isCancelled = true
            let isJustified =
                response.compactRevision == 0
                || (next < response.compactRevision && response.compactRevision <= compacted)
            return try require(
                isJustified, .w8,
                "is cancelled at \(next) for a compaction to \(response.compactRevision), and the model has \(compacted)"
            )
        }
        guard !response.created else {
            if next == 0 { next = revision + 1 }
            let (range, moments) = (KeyRange(key: request.key, end: request.rangeEnd), history.moments(at: revision))
            let isPermitted = moments.isEmpty || moments.contains { history.mayRead(range, as: user, at: $0) }
            return try require(isPermitted, .r1, "lets \(user ?? "a client without a user") watch \(request.key.text)")
        }
        fragments += try response.events.map(withoutTokens)
        guard !response.fragment else { return }
        let (events, last) = (fragments, fragments.last?.kv?.modRevision ?? revision)
        defer { (fragments, next) = ([], max(next, last + 1)) }
        // Changes up to the first revision of the model are not known.
        guard next > history.keys.first else { return }
        try require(last <= history.keys.last, .w9, "has an event of revision \(last)")
        var expected = stride(from: next, through: last, by: 1).flatMap(history.keys.changes).filter {
            KeyVersions.has(KeyRange(key: request.key, end: request.rangeEnd), $0.current.key)
        }.filter { change in
            !mayLeaveOut(change.current.message, after: change.previous?.message)
                || events.contains { $0.kv == change.current.message }
        }.map { change in
            var event = Event()
            (event.type, event.kv) = (change.kind == .put ? .put : .delete, change.current.message)
            event.prevKV = request.prevKV ? change.previous?.message : nil
            return event
        }
        // A compaction deletes the previous versions of the changes up to its revision.
        for (place, event) in zip(expected.indices, events)
        where event.prevKV == nil && event.kv?.modRevision ?? 0 <= compacted {
            expected[place].prevKV = nil
        }
        let place = zip(events, expected).prefix { $0 == $1 }.count
        try require(
            events == expected, events.isEmpty ? .w6 : events.count < expected.count ? .w3 : .w7,
            "from \(next) through \(last) has \(brief(events.dropFirst(place).first as Any)) in place of \(brief(expected.dropFirst(place).first as Any))"
        )
    }
}
