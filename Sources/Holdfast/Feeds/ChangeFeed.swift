#if Mutations
    internal import Mutations
#endif

internal import EtcdAPI
internal import HoldfastAPI

/// A named reader of a key range, whose position the cluster stores. Get it with ``HoldfastClient/changeFeed(_:of:)``.
///
/// Automatic compaction keeps the history that the feed has not read, up to 1,000,000 revisions. See <doc:ChangeFeeds>.
public struct ChangeFeed: Sendable {
    public let name: String
    public let range: KeyRange
    let client: HoldfastClient

    /// The key of the position. It is outside the client's prefix, where the leader finds it.
    var key: Key { Key(FeedPosition.prefix + client.absolute(Key(name)).bytes) }

    /// Commits change these keys, so a feed that reported them would never be idle.
    var hidden: KeyRange? { client.prefix.isEmpty ? .prefix(Key(FeedPosition.prefix)) : nil }

    /// Reads the feed until the task is cancelled or a closure throws. It waits through outages, and starts from a snapshot whenever it must.
    ///
    /// - Parameters:
    ///   - rebuild: replaces everything that is derived from the keys. Runs at first, and when the feed has fallen too far behind.
    ///   - apply: processes the next changes. What it adds to the operations is written together with the new position, so it takes effect exactly once.
    ///     Its other effects happen at least once: after a failure the changes since the last commit come again.
    public func follow(
        isolation: isolated (any Actor)? = #isolation, rebuild: (KeyPages) async throws -> Void,
        apply: (WatchEventBatch, inout Transaction.Operations) async throws -> Void
    ) async throws {
        var needsSnapshot = false
        while true {
            do {
                if needsSnapshot {
                    let snapshot = try await snapshot()
                    try await rebuild(snapshot.keys)
                    try await commit(snapshot)
                }
                try await withChanges { changes in
                    for try await batch in changes {
                        var operations = Transaction.Operations()
                        if !batch.events.isEmpty { try await apply(batch, &operations) }
                        try await changes.commit(batch) { $0 = operations }
                    }
                }
            } catch let error as HoldfastError {
                let mustRebuild = error.code == .snapshotNeeded || (needsSnapshot && error.code == .compacted)
                guard mustRebuild || error.isPassing || error.code == .conflict else { throw error }
                client.configuration.log(
                    .warning, "a change feed starts again", ["feed": name, "reason": error.message])
                // Otherwise the stored position decides: a commit with an unknown outcome may have been applied.
                needsSnapshot = error.code == .snapshotNeeded
                if !needsSnapshot { try await client.pauseBeforeRestart() }
            }
        }
    }

    /// Delivers the changes after the stored position while `body` runs. The position moves only with ``FeedChanges/commit(_:with:)``.
    ///
    /// - Throws: ``HoldfastError/Code/snapshotNeeded`` if the feed is new or its next changes were compacted. Continue with ``snapshot()``.
    @discardableResult
    public func withChanges<Result>(
        isolation: isolated (any Actor)? = #isolation, _ body: (FeedChanges) async throws -> Result
    ) async throws -> Result {
        guard let stored = try await client.whenAvailable({ () throws(HoldfastError) in try await self.stored() })
        else {
            throw HoldfastError(.snapshotNeeded, .notApplied, "feed \(name) is new: start it from a snapshot")
        }
        do {
            return try await client.withWatch(of: range, after: stored.position) { events in
                async let _ = Self.requestProgress(of: events)
                return try await body(FeedChanges(self, events, at: stored))
            }
        } catch let error as HoldfastError {
            throw error.restartAt == nil ? error : behind(error)
        }
    }

    /// Without this, a feed of keys that rarely change would fall behind the writes to other keys.
    private static func requestProgress(of events: WatchEvents) async throws {
        while true {
            try await HoldfastClock().sleep(for: .seconds(2))
            events.requestProgress()
        }
    }

    func behind(_ compacted: HoldfastError) -> HoldfastError {
        var error = HoldfastError(
            .snapshotNeeded, .notApplied,
            "feed \(name) is too far behind: changes that it has not read were compacted. Start it again from a snapshot"
        )
        error.current = compacted.restartAt?.number
        return error
    }

    /// The revision up to which the changes are processed; nil for a new feed.
    public func position() async throws(HoldfastError) -> Revision? { try await stored()?.position }

    /// The current keys, to start from. The feed continues after them once the snapshot is committed.
    public func snapshot() async throws(HoldfastError) -> FeedSnapshot {
        let written = try await stored()?.written ?? Revision(0)
        var keys = try await client.pages(of: range)
        keys.hidden = hidden
        return FeedSnapshot(keys: keys, written: written)
    }

    /// Moves the position to the revision of the snapshot, together with the operations.
    ///
    /// - Throws: ``HoldfastError/Code/conflict`` if another reader has moved the feed since the snapshot began.
    public func commit(
        _ snapshot: FeedSnapshot, with build: (inout Transaction.Operations) -> Void = { _ in }
    ) async throws(HoldfastError) {
        _ = try await move(to: snapshot.keys.revision, ifWritten: snapshot.written, build)
    }

    /// Deletes the position. No more history is kept for the feed.
    public func delete() async throws(HoldfastError) {
        #if Mutations
            if hasMutation(.deletedFeedKeepsPosition) { return }
        #endif
        try await client.withoutPrefix.delete(.key(key))
    }

    /// The position, and the revision at which its key was written.
    struct Stored {
        var position: Revision
        var written: Revision
    }

    private func stored() async throws(HoldfastError) -> Stored? {
        guard let found = try await client.withoutPrefix.get(key).content else { return nil }
        let own = client.absolute(range)
        guard let position = FeedPosition(decoding: found.value.bytes), position.start == own.start,
            position.end == own.end
        else {
            throw HoldfastError(
                .failedPrecondition, .notApplied,
                "feed \(name) exists for other keys: delete it, or choose another name")
        }
        return Stored(position: Revision(position.revision), written: found.modified)
    }

    func move(
        to position: Revision, ifWritten written: Revision, _ build: (inout Transaction.Operations) -> Void
    ) async throws(HoldfastError) -> Stored {
        var own = Transaction()
        own.then { operations in
            build(&operations)
            operations.keepLastWriteOfEachKey()
        }
        let (derived, keys) = (client.addingPrefix(to: own.request).success, client.absolute(range))
        let value = Value(FeedPosition(position.number, start: keys.start, end: keys.end).encoded())
        let outcome = try await client.withoutPrefix.transaction {
            $0.when(.revision(key, equals: written))
            $0.then {
                $0.requests = derived
                $0.put(key, value)
            }
        }
        guard case .succeeded(let revision, _) = outcome else {
            throw HoldfastError(.conflict, .notApplied, "another reader has moved or deleted feed \(name)")
        }
        return Stored(position: position, written: revision)
    }
}

/// The keys of a feed at one revision. See ``ChangeFeed/snapshot()``.
public struct FeedSnapshot: Sendable {
    public let keys: KeyPages
    let written: Revision
}

/// The state of a feed.
public struct FeedStatus: Hashable, Sendable {
    public var name: String
    /// With the client's prefix, if it has one.
    public var range: KeyRange
    public var position: Revision
    /// The number of revisions after the position, whichever keys they changed.
    public var lag: Int64
}

extension HoldfastClient {
    /// The change feed with this name. All its readers must name the same range.
    public func changeFeed(_ name: String, of range: KeyRange) -> ChangeFeed {
        ChangeFeed(name: name, range: range, client: self)
    }

    /// Returns all feeds, ordered by name.
    public func changeFeeds() async throws(HoldfastError) -> [FeedStatus] {
        let start = FeedPosition.prefix + Array(prefix.utf8)
        let found = try await withoutPrefix.list(.prefix(Key(start)))
        return found.content.compactMap { keyValue in
            FeedPosition(decoding: keyValue.value.bytes).map { position in
                FeedStatus(
                    name: String(decoding: keyValue.key.bytes.dropFirst(start.count), as: UTF8.self),
                    range: KeyRange(start: position.start, end: position.end), position: Revision(position.revision),
                    lag: max(0, found.revision.number - position.revision))
            }
        }
    }
}

extension Transaction.Operations {
    /// A batch may change a key several times, and so may what is derived from it. A transaction cannot.
    fileprivate mutating func keepLastWriteOfEachKey() {
        var written: Set<[UInt8]> = []
        requests = requests.reversed().filter { operation in
            switch operation.request {
            case .put(let put): written.insert(put.key).inserted
            case .deleteRange(let deletion) where deletion.rangeEnd.isEmpty: written.insert(deletion.key).inserted
            default: true
            }
        }.reversed()
    }
}
