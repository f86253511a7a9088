internal import Bytes
internal import EtcdAPI
internal import HoldfastAPI
internal import Synchronization

/// A named reader of a key range, whose position the cluster stores. Get it with ``HoldfastClient/changeFeed(_:of:)``.
///
/// Automatic compaction keeps the history that the feed has not read, up to 1,000,000 revisions. See <doc:ChangeFeeds>.
public struct ChangeFeed: Sendable {
    public let name: String
    public let range: KeyRange
    let client: HoldfastClient
    let delivered = DeliveredCursor()

    /// A cursor for everything that the feed has delivered in this process. A cluster that is set back has an earlier
    /// position, but data derived from its lost changes may remain. Only this cursor reveals that.
    final class DeliveredCursor: Sendable {
        let text = Mutex("")
    }

    /// The key of the position. It is outside the client's prefix, where the leader finds it.
    var key: Key { Key(FeedPosition.prefix + client.absolute(Key(name)).bytes) }

    /// Commits change these keys, so a feed that reported them would never be idle.
    var hidden: KeyRange? {
        let (positions, first) = (KeyRange.prefix(Key(FeedPosition.prefix)), Key(FeedPosition.prefix))
        return client.prefix.isEmpty && (range.contains(first) || positions.contains(Key(range.start)))
            ? positions : nil
    }

    /// Delivers the changes after the stored position while `body` runs. The position moves only with ``FeedChanges/commit(_:with:)``.
    ///
    /// - Throws: ``HoldfastError/Code/snapshotNeeded`` if the feed is new, its position is of another history, or its next changes were compacted.
    ///   Continue with ``snapshot()``.
    @discardableResult
    public func withChanges<Result>(
        isolation: isolated (any Actor)? = #isolation, _ body: (FeedChanges) async throws -> Result
    ) async throws -> Result {
        let cursor = try await client.whenAvailable { () throws(HoldfastError) in try await checkDelivered() }
        let stored = try await client.whenAvailable { () throws(HoldfastError) in try await self.stored() }
        guard let position = stored.position else {
            let state =
                stored.written.number == 0 ? "is new" : "has the position of another cluster, or from before a restore"
            throw HoldfastError(.snapshotNeeded, .notApplied, "feed \(name) \(state): start it from a snapshot")
        }
        var hasBegun = false
        do {
            return try await client.reading(cursor).withWatch(of: range, after: position) { events in
                hasBegun = true
                async let _ = events.keepRequestingProgress()
                return try await body(FeedChanges(self, events, cursor, at: stored))
            }
        } catch let error as HoldfastError {
            // Later errors are those of `body`. ``FeedChanges`` converts its own.
            throw error.restartAt == nil || hasBegun ? error : behind(error)
        }
    }

    /// Returns a current cursor if the cluster still has all that was delivered.
    @discardableResult
    func checkDelivered() async throws(HoldfastError) -> ReaderCursor {
        let cursor = ReaderCursor(delivered.text.withLock { $0 })
        do throws(HoldfastError) { _ = try await client.withoutPrefix.reading(cursor).count(.key(key)) } catch {
            guard error.isOfOtherHistory else { throw error }
            try await abandonPosition()
        }
        return cursor
    }

    /// Deletes the position, so that the next reader starts from a snapshot if this one ends before it has done so.
    func abandonPosition() async throws(HoldfastError) -> Never {
        _ = try await client.withoutPrefix.delete(.key(key))
        delivered.text.withLock { $0 = "" }
        throw HoldfastError.otherHistory(.snapshotNeeded, of: "feed \(name)")
    }

    func behind(_ compacted: HoldfastError) -> HoldfastError {
        var error = HoldfastError(
            .snapshotNeeded, .notApplied,
            "feed \(name) is too far behind: changes that it has not read were compacted. Start it again from a snapshot"
        )
        if compacted.isOfOtherHistory { error = .otherHistory(.snapshotNeeded, of: "feed \(name)") }
        error.current = compacted.restartAt?.number
        return error
    }

    /// The revision up to which the changes are processed; nil for a new feed, or one whose position is of another history.
    public func position() async throws(HoldfastError) -> Revision? { try await stored().position }

    /// The current keys, to start from. The feed continues after them once the snapshot is committed. It deletes a position of another history.
    public func snapshot() async throws(HoldfastError) -> FeedSnapshot {
        var before = try await stored()
        // Another process might accept this position, and apply changes to half a rebuild.
        if before.position == nil, before.written.number != 0 {
            let outcome = try await client.withoutPrefix.transaction {
                $0.when(.revision(key, equals: before.written))
                $0.then { $0.delete(.key(key)) }
            }
            if case .succeeded = outcome { before.written = Revision(0) } else { before = try await stored() }
        }
        let cursor = ReaderCursor()
        var keys = try await client.reading(cursor).pages(of: range)
        (keys.hidden, keys.size) = (hidden, PageSize(keys: 256, keysMax: 8_192, bytes: 4 << 20))
        delivered.text.withLock { $0 = cursor.text }
        return FeedSnapshot(keys: keys, before: before, cursor: cursor.text)
    }

    /// Moves the position to the revision of the snapshot, together with the operations.
    ///
    /// - Throws: ``HoldfastError/Code/conflict`` if another reader has moved the feed since the snapshot began,
    ///   and ``HoldfastError/Code/snapshotNeeded`` if the cluster has lost its revision.
    public func commit(
        _ snapshot: FeedSnapshot, with build: (inout Transaction.Operations) -> Void = { _ in }
    ) async throws(HoldfastError) {
        _ = try await move(to: snapshot.keys.revision, at: snapshot.cursor, from: snapshot.before, build)
    }

    /// Deletes the position. No more history is kept for the feed.
    public func delete() async throws(HoldfastError) { _ = try await deletePosition() }

    /// Returns whether there was one.
    package func deletePosition() async throws(HoldfastError) -> Bool {
        return try await client.withoutPrefix.delete(.key(key)).content > 0
    }

    /// The decoded contents of the position's key.
    struct Stored {
        /// Nil if the feed needs a snapshot.
        var position: Revision?
        /// The number of events of the next revision that are processed too.
        var events = 0
        /// The revision at which the key was written; 0 if it does not exist.
        var written: Revision
    }

    private func stored() async throws(HoldfastError) -> Stored {
        let response: RangeResponse = try await client.withoutPrefix.read(.kvRange, RangeRequest(key: key.bytes))
        guard let found = response.kvs.first else { return Stored(written: Revision(0)) }
        let own = client.absolute(range)
        guard let position = FeedPosition(decoding: found.value), position.start == own.start, position.end == own.end
        else {
            throw HoldfastError(
                .failedPrecondition, .notApplied,
                "feed \(name) exists for other keys: delete it, or choose another name")
        }
        // A commit has a higher revision than the changes that it covers. That is the only check for a position without
        // a cursor.
        var isOwn = position.revision < found.modRevision
        if isOwn { isOwn = try await client.withoutPrefix.continues(ReaderCursor(position.cursor), key) }
        return Stored(
            position: isOwn ? Revision(position.revision) : nil, events: position.events,
            written: Revision(found.modRevision))
    }

    func move(
        to position: Revision, events: Int = 0, at cursor: String, from before: Stored,
        _ build: (inout Transaction.Operations) -> Void
    ) async throws(HoldfastError) -> Stored {
        var own = Transaction()
        own.then { operations in
            build(&operations)
            operations.keepLastWriteOfEachKey()
        }
        for queue in own.queues { try queue.check(isOf: client) }
        let (derived, keys) = (client.addingPrefix(to: own.request).success, client.absolute(range))
        var value = FeedPosition(position.number, start: keys.start, end: keys.end)
        (value.events, value.cursor) = (events, cursor)
        invariant(events == 0 || before.position != nil, "a feed begins with a whole revision")
        let reader = ReaderCursor(cursor)
        let outcome: Transaction.Outcome
        do throws(HoldfastError) {
            outcome = try await client.withoutPrefix.reading(reader).transaction {
                $0.when(.revision(key, equals: before.written))
                $0.then {
                    $0.requests = derived
                    $0.put(key, Value(value.encoded()))
                }
            }
        } catch {
            guard error.isOfOtherHistory else { throw error }
            try await abandonPosition()
        }
        guard case .succeeded(let revision, _) = outcome else {
            throw HoldfastError(.conflict, .notApplied, "another reader has moved or deleted feed \(name)")
        }
        return Stored(position: position, events: events, written: revision)
    }
}

/// The keys of a feed at one revision. See ``ChangeFeed/snapshot()``.
public struct FeedSnapshot: Sendable {
    public let keys: KeyPages
    let before: ChangeFeed.Stored
    let cursor: String
}

/// The state of a feed.
public struct FeedStatus: Hashable, Sendable {
    public var name: String
    /// With the client's prefix, if it has one.
    public var range: KeyRange
    public var position: Revision
    /// The number of revisions after the position, whichever keys they changed.
    public var lag: Int64
    /// Whether the position is from before a restore, or of another cluster. The lag has no meaning then.
    package var isOfOtherHistory = false
}

extension HoldfastClient {
    /// The change feed with this name. All its readers must name the same range.
    public func changeFeed(_ name: String, of range: KeyRange) -> ChangeFeed {
        ChangeFeed(name: name, range: range, client: self)
    }

    /// Returns the feeds that the user may read, ordered by name. The list includes every position key that delays
    /// compaction. A key that no feed reader wrote is listed with an empty range.
    public func changeFeeds() async throws(HoldfastError) -> [FeedStatus] {
        let start = FeedPosition.prefix + Array(prefix.utf8)
        let found = try await withoutPrefix.readableKeys(beginningWith: start)
        var continues: [UInt32: Bool] = [0: true]
        for keyValue in found.content {
            let history = FeedPosition.history(in: keyValue.value.bytes)
            guard continues[history] == nil else { continue }
            continues[history] = try await withoutPrefix.continues(ReaderCursor(history: UInt64(history)), keyValue.key)
        }
        return found.content.compactMap { keyValue in
            guard let revision = FeedPosition.revision(in: keyValue.value.bytes) else { return nil }
            let position = FeedPosition(decoding: keyValue.value.bytes)
            return FeedStatus(
                name: String(decoding: keyValue.key.bytes.dropFirst(start.count), as: UTF8.self),
                range: KeyRange(start: position?.start ?? [], end: position?.end ?? []), position: Revision(revision),
                lag: max(0, found.revision.number - revision),
                isOfOtherHistory: continues[FeedPosition.history(in: keyValue.value.bytes)] == false)
        }
    }

    /// Whether the cluster's history continues the cursor.
    ///
    /// - Parameter key: any key that the user may read.
    fileprivate func continues(_ cursor: ReaderCursor, _ key: Key) async throws(HoldfastError) -> Bool {
        do throws(HoldfastError) { _ = try await reading(cursor).count(.key(key)) } catch {
            guard error.isOfOtherHistory else { throw error }
            return false
        }
        return true
    }
}

extension Transaction.Operations {
    /// A batch may change a key several times, and so may the operations derived from it. A transaction may write each
    /// key only once; only its deletions may overlap.
    fileprivate mutating func keepLastWriteOfEachKey() {
        var (last, written, puts, deleted) = ([RequestOp](), Set<[UInt8]>(), [Key](), [KeyRange]())
        func isLast(_ key: [UInt8]) -> Bool {
            !deleted.contains { $0.contains(Key(key)) } && written.insert(key).inserted
        }
        for operation in requests.reversed() {
            switch operation.request {
            case .put(let put):
                guard isLast(put.key) else { continue }
                puts.append(Key(put.key))
                last.append(operation)
            case .deleteRange(let deletion) where deletion.rangeEnd.isEmpty:
                if isLast(deletion.key) { last.append(operation) }
            case .deleteRange(let deletion):
                deleted.append(KeyRange(start: deletion.key, end: deletion.rangeEnd))
                var parts = Self()
                for part in deleted[deleted.count - 1].without(puts) { parts.delete(part) }
                last += parts.requests.reversed()
            default: last.append(operation)
            }
        }
        requests = last.reversed()
    }
}

extension KeyRange {
    /// The parts of this range that lie around the keys. Keys up to the byte 1 stay in it, because such ends of
    /// a range have other meanings.
    fileprivate func without(_ keys: [Key]) -> [KeyRange] {
        var (parts, first) = ([KeyRange](), start)
        for key in keys.filter({ contains($0) && $0 > Key([1]) }).sorted() {
            if first != key.bytes { parts.append(KeyRange(start: first, end: key.bytes)) }
            first = key.bytes + [0]
        }
        return first == end ? parts : parts + [KeyRange(start: first, end: end)]
    }
}
