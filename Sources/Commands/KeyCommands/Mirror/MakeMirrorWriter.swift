internal import Bytes
internal import ClientCore
internal import CommandCore
internal import Holdfast
internal import HoldfastAPI
internal import Synchronization

/// Writes the keys and the position of one attempt of `make-mirror`. Each transaction requires the position before it,
/// so a late write of any process replaces no newer value.
struct MakeMirrorWriter {
    private enum Operation {
        case put(Key, Value)
        case delete(Key)
    }

    private static let pageKeys = 256
    /// The maximum size of a transaction, far below the size limit of requests. A single value may be larger.
    private static let transactionBytes = 512 << 10

    /// The cursor of the destination. It detects a restore that loses the first of several transactions with one position.
    let cursor = ReaderCursor()
    private(set) var position: MirrorPosition?
    private let copy: MakeMirrorCopy

    private var target: HoldfastClient { copy.target.reading(cursor) }

    init(_ copy: MakeMirrorCopy) async throws {
        self.copy = copy
        let value = try await target.get(copy.stored.key).content?.value
        guard value == copy.stored.known else { throw StoredPosition.outdated }
        position = value.flatMap { MirrorPosition($0.description) }
    }

    mutating func store(_ new: MirrorPosition) async throws { try await commit([], new) }

    /// - Parameter unfinished: the position with the revision of the keys.
    mutating func copyAllKeys(of source: HoldfastClient, as unfinished: MirrorPosition) async throws {
        let complete = unfinished.complete(through: unfinished.revision, at: unfinished.cursor)
        try await store(unfinished)
        var pages = PageSize(keysMax: Self.pageKeys, bytes: 8 * Self.transactionBytes)
        var range: KeyRange? = .prefix(copy.prefix)
        while let next = range {
            let (page, rest) = try await pages.page(of: next, at: Revision(unfinished.revision), from: source)
            var events = try await copied(of: page.content.map { .put($0, previous: nil) })[...]
            while !events.isEmpty {
                let part = events.prefix(max(Self.fitting(events, atMost: copy.operationsMax), 1))
                try await commitInParts(operations(part)[...])
                events = events.dropFirst(part.count)
            }
            range = rest
        }
        try await store(complete)
    }

    /// Writes whole revisions together with their position.
    ///
    /// - Parameter admitted: the stored position, with the route of these events.
    mutating func write(_ events: ArraySlice<WatchEvent>, after admitted: MirrorPosition, at cursor: String)
        async throws
    {
        var (rest, current, most) = (events, admitted, copy.operationsMax - 1)
        while let first = rest.first?.revision {
            let beyond = rest.dropFirst(Self.fitting(rest, atMost: most)).first?.revision
            let part = rest.prefix { event in beyond.map { event.revision < $0 } ?? true || event.revision == first }
            let (last, changes) = (part.last?.revision ?? first, operations(part))
            let after = current.complete(through: last.number, at: cursor)
            if try await changes.count >= copy.operationsMax ? true : !commitUnlessTooLarge(changes, after) {
                guard last == first else {
                    most = part.count / 2
                    continue
                }
                try await store(current.dividingChanges(at: cursor))
                try await commitInParts(changes[...])
                try await store(after)
            }
            (rest, current) = (rest.dropFirst(part.count), after)
        }
    }

    /// How many of the first events one transaction can copy without leaving out a change.
    private static func fitting(_ events: ArraySlice<WatchEvent>, atMost count: Int) -> Int {
        var (keys, bytes) = (Set<Key>(), 0)
        return events.prefix { event in
            if case .put(let pair, _) = event { bytes += pair.value.bytes.count }
            bytes += event.key.bytes.count
            return keys.insert(event.key).inserted && keys.count <= count && bytes <= transactionBytes
        }.count
    }

    /// etcd can delete and put a key in one revision, which a transaction may not name twice.
    private func operations(_ events: ArraySlice<WatchEvent>) -> [Operation] {
        var keys = Set<Key>()
        return events.reversed().filter { keys.insert($0.key).inserted }.reversed().map { event in
            if case .put(let pair, _) = event {
                .put(renamed(pair.key), pair.value)
            } else {
                .delete(renamed(event.key))
            }
        }
    }

    /// Leaves out the positions of feeds and copies, which count revisions of their own cluster or messages that are not copied.
    func copied(of events: [WatchEvent]) async throws -> [WatchEvent] {
        var kept: [WatchEvent] = []
        for event in events {
            let key = renamed(event.key)
            // With --no-dest-prefix, the prefix itself has no name in the destination.
            guard !key.bytes.isEmpty, !key.bytes.starts(with: FeedPosition.prefix),
                !key.bytes.starts(with: MirrorFenceKey.prefix)
            else { continue }
            if key.bytes.starts(with: TopicRelay.keyPrefix.utf8) {
                let value =
                    if case .put(let pair, _) = event { pair.value } else { try await relayPosition(key, after: kept) }
                guard TopicRelay.isPositionOfFunction(value) else { continue }
            }
            kept.append(event)
        }
        return kept
    }

    /// The value that the destination has after these events; empty if it has none.
    private func relayPosition(_ key: Key, after events: [WatchEvent]) async throws -> Value {
        if case .put(let pair, _)? = events.last(where: { renamed($0.key) == key }) { return pair.value }
        return try await target.get(key).content?.value ?? ""
    }

    private func renamed(_ key: Key) -> Key { Key(copy.newPrefix.bytes + key.bytes.dropFirst(copy.prefix.bytes.count)) }

    /// The destination's limits are not known here.
    private mutating func commitUnlessTooLarge(_ operations: [Operation], _ new: MirrorPosition) async throws -> Bool {
        do { try await commit(operations[...], new) } catch let error as HoldfastError where error.needsSplit {
            return false
        }
        return true
    }

    private mutating func commitInParts(_ part: ArraySlice<Operation>) async throws {
        if part.count <= copy.operationsMax {
            do { return try await commit(part, nil) } catch var error as HoldfastError where error.needsSplit {
                if part.count == 1 {
                    if case .put(let key, _) = part.first {
                        error.message += "; to copy \(UsageError.quoted("\(key)")), raise --max-request-bytes"
                    }
                    throw error
                }
            }
        }
        for half in [part.prefix(part.count / 2), part.dropFirst(part.count / 2)] { try await commitInParts(half) }
    }

    private mutating func commit(_ operations: ArraySlice<Operation>, _ new: MirrorPosition?) async throws {
        invariant(new != nil || position != nil, "keys are written only under a position")
        invariant(
            operations.count + (new == nil ? 0 : 1) <= copy.operationsMax,
            "a transaction has at most --max-txn-ops keys")
        let (key, known, value) = (copy.stored.key, copy.stored.known, new.map { Value($0.text) })
        let outcome = try await target.transaction {
            $0.when(known.map { .value(key, equals: $0) } ?? .missing(key))
            $0.then {
                for operation in operations {
                    switch operation {
                    case .put(let key, let value): $0.put(key, value)
                    case .delete(let key): $0.delete(.key(key))
                    }
                }
                if let value { $0.put(key, value) }
            }
        }
        guard case .succeeded = outcome else { throw StoredPosition.outdated }
        if let new { (position, copy.stored.known) = (new, value) }
        copy.copied.wrappingAdd(operations.count, ordering: .relaxed)
    }
}
