#if Mutations
    internal import Mutations
#endif

internal import Bytes
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import Synchronization

/// Copies keys from one cluster to another: first all existing ones, then every change.
final class MakeMirrorCopy: Sendable {
    /// The value of `--rev`: a revision, and after colons the ends of the history IDs of source and destination, and their bookmarks.
    struct Start: Sendable, CustomStringConvertible {
        var revision: Int64
        /// 0 for etcd, which names no history.
        var histories: [UInt32] = []
        var bookmark = ""
        var destinationBookmark = ""

        var description: String {
            var parts = ["\(revision)"] + histories.map { String($0, radix: 16) } + [bookmark, destinationBookmark]
            while parts.last == "" { parts.removeLast() }
            return parts.joined(separator: ":")
        }
    }

    private static let pageKeys = 256
    /// The maximum size of a transaction, far below the size limit of requests. A single value may be larger.
    private static let transactionBytes = 512 << 10

    private let source: HoldfastClient
    private let target: HoldfastClient
    private let prefix: Key
    private let newPrefix: Key
    private let operationsMax: Int
    private let copied = Atomic(0)
    /// Receives warnings, and after a failure the revision from which to continue.
    private let note: @Sendable (String) -> Void
    private let hasTakenOver = Atomic(false)
    private let fence = Mutex<MakeMirrorFence?>(nil)
    private let destination: MakeMirrorDestination

    init(
        source: HoldfastClient, target: HoldfastClient, _ destination: MakeMirrorDestination, prefix: Key,
        newPrefix: Key, operationsMax: Int, note: @escaping @Sendable (String) -> Void
    ) {
        (self.destination, self.note) = (destination, note)
        (self.source, self.target) = (source, target)
        (self.prefix, self.newPrefix, self.operationsMax) = (prefix, newPrefix, operationsMax)
    }

    /// The number of puts and deletions copied so far.
    var count: Int { copied.load(ordering: .relaxed) }

    /// Runs until it is cancelled or fails.
    ///
    /// - Parameters:
    ///   - start: the first revision to copy; below 2 it copies all keys first.
    ///   - check: rejects the clusters before anything is written.
    func run(from start: Start, after check: () async throws -> Void) async throws {
        do {
            try await HoldfastClient.$waitsForRate.withValue(true) {
                try await copy(from: start, after: check)
            }
        } catch {
            if let fence = fence.withLock({ $0 }) {
                await withoutCancellation { await fence.release() }
            }
            throw error
        }
    }

    private func createFence() async throws {
        let own = MakeMirrorFence(source: source, target: target, prefix: prefix, newPrefix: newPrefix)
        // A write that fails may be applied.
        fence.withLock { $0 = own }
        try await own.create()
        try await own.rejectLoop()
    }

    /// They may be from an earlier run that was killed, or whose `--rev` was not used.
    private func warnOfExistingKeys() async throws {
        var count = 0
        do throws(HoldfastError) { count = try await target.count(.prefix(newPrefix)).content } catch {
            guard error.code == .permissionDenied else { throw error }
        }
        guard count > 0 else { return }
        note(
            "warning: the destination already has \(count == 1 ? "1 key" : "\(count) keys") in this range. Without --rev, copies of keys that the source has deleted stay there"
        )
    }

    private func copy(from first: Start, after checkClusters: () async throws -> Void)
        async throws
    {
        var done = first.revision > 1 ? Revision(first.revision - 1) : nil
        // Copied, but a later run could not tell whether the destination still has it.
        var unconfirmed: Revision?
        var next = first
        do {
            try await checkClusters()
            let bookmark = TimeRequest.bookmark(first.bookmark, of: UInt64(first.histories.first ?? 0))
            let time = try await source.timeAndHistory(since: bookmark) ?? TimeResponse()
            guard !time.setBack else { throw Self.replaced("the source") }
            try await destination.confirmWrites()
            var known = (source: time.history, target: destination.history)
            next.bookmark = time.bookmark
            next.histories = [known.source, known.target].map { UInt32(truncatingIfNeeded: $0) }
            let isMoved =
                first.histories.first == UInt32(truncatingIfNeeded: time.previousHistory)
                && time.continues(time.previousHistory, through: first.revision - 1)
            for (index, earlier) in first.histories.enumerated() where ![0, next.histories[index]].contains(earlier) {
                guard index > 0 || !isMoved else { continue }
                throw Self.replaced(index == 0 ? "the source" : "the destination")
            }
            if done == nil { try await warnOfExistingKeys() }
            try await createFence()
            let start = if let done { done } else { try await copyAll() }
            known.source = try await checkSource(continues: known.source, through: start, &next)
            try await destination.confirmWrites()
            done = start
            // etcd may omit deletions from a watch that begins at the compacted revision. This read then fails.
            if known.source == 0 {
                _ = try await source.count(.key(Key(KeyRange.prefix(prefix).bounds.key)), at: start)
            }
            try await source.withWatch(of: .prefix(prefix), after: start) { changes in
                async let _ = changes.keepRequestingProgress()
                var latest = TimeResponse()
                while true {
                    guard let batch = try await changes.nextUnlessResumed(joining: true) else {
                        latest = TimeResponse()
                        known.source = try await checkSource(continues: known.source, through: done ?? start, &next)
                        // An idle run does not end at an outage of the destination.
                        try? await fence.withLock { $0 }?.update()
                        continue
                    }
                    var checked = next
                    // A later run can verify only what the bookmark covers. One bookmark serves a whole backlog.
                    if known.source != 0, batch.revision.number > latest.header?.revision ?? 0 {
                        let now = try? await source.timeAndHistory(at: batch.revision, since: next.bookmark)
                        if let now, !now.setBack, now.history == known.source {
                            (checked.bookmark, latest) = (now.bookmark, now)
                        } else {
                            latest = TimeResponse()
                            known.source = try await checkSource(
                                continues: known.source, through: batch.revision, &checked)
                        }
                    }
                    try await check(changes, before: latest)
                    next = checked
                    var rest = batch.events[...]
                    #if Mutations
                        if !rest.isEmpty, hasMutation(.mirrorCountsUnwritten) { done = batch.revision }
                    #endif
                    while !rest.isEmpty {
                        let events = Self.firstRevisions(of: rest, atMost: operationsMax)
                        invariant(!events.isEmpty, "each transaction copies a change")
                        rest = rest.dropFirst(events.count)
                        try await write(revisions: events) { unconfirmed = $0 }
                    }
                    if unconfirmed != nil { try await destination.confirmWrites() }
                    unconfirmed = nil
                    done = max(done ?? batch.revision, batch.revision)
                }
            }
        } catch var error as HoldfastError {
            // The next run repeats the write safely, and `holdfast outcome` would ask the source.
            error.request = nil
            if let unconfirmed, !error.isPassing,
                await withoutCancellation({ [destination] in (try? await destination.confirmWrites()) != nil })
            {
                done = unconfirmed
            }
            guard !destination.isReplaced else { throw error }
            next.destinationBookmark = destination.bookmark
            if next.histories.last == 0 { next.histories[1] = UInt32(truncatingIfNeeded: destination.history) }
            if let done, error.code == .compacted {
                note(
                    "The changes after revision \(done) are lost. Delete the copied keys in the destination, and start again without --rev."
                )
            } else if let done {
                next.revision = done.number + 1
                #if Mutations
                    if hasMutation(.mirrorContinuesTooLate) { next.revision += 1 }
                #endif
                note("All changes up to revision \(done) were copied: continue with --rev \(next).")
            } else if count > 0 {
                note(
                    "Only some keys were copied. Delete them in the destination before you start again: a new run misses their deletions."
                )
            }
            throw error
        }
    }

    /// Whole revisions that one transaction can copy without leaving out a change; the first revision in any case.
    private static func firstRevisions(of events: ArraySlice<WatchEvent>, atMost count: Int) -> ArraySlice<WatchEvent> {
        var (keys, bytes) = (Set<Key>(), 0)
        let beyond = events.first { event in
            if case .put(let pair, _) = event { bytes += pair.value.bytes.count }
            bytes += event.key.bytes.count
            return !keys.insert(event.key).inserted || keys.count > count || bytes > transactionBytes
        }
        guard let end = beyond?.revision else { return events }
        return events.prefix { $0.revision < end || $0.revision == events.first?.revision }
    }

    /// Writes the events of a revision in one transaction, as in the source.
    ///
    /// - Parameter written: gets the last revision that is copied.
    private func write(revisions events: ArraySlice<WatchEvent>, written: (Revision) -> Void) async throws {
        guard let first = events.first?.revision, let last = events.last?.revision else { return }
        // etcd can delete and put a key in one revision, which a transaction may not name twice.
        var keys = Set<Key>()
        let operations = events.reversed().filter { keys.insert($0.key).inserted }.reversed().map(Operation.init)
        do {
            try await write(operations, mayDivide: first == last)
            written(last)
        } catch let error as HoldfastError where first < last && error.needsSplit {
            let middle = events[events.startIndex + events.count / 2].revision
            let half = events.prefix { $0.revision < middle || $0.revision == first }
            for part in [half, events.dropFirst(half.count)] { try await write(revisions: part, written: written) }
        }
    }

    /// Waits through outages.
    private func check(_ changes: WatchEvents, before time: TimeResponse) async throws {
        var backoff = Backoff()
        while true {
            do throws(HoldfastError) { return try await changes.checkDelivered(before: time) } catch {
                guard error.isPassing else { throw error }
                try await source.clock.sleep(for: backoff.next())
            }
        }
    }

    /// A cluster that was started again without its data has the same ID, and uses the same revisions for other changes.
    ///
    /// - Returns: the history from now on, which is another one after a planned move.
    private func checkSource(continues history: UInt64, through revision: Revision, _ next: inout Start) async throws
        -> UInt64
    {
        var backoff = Backoff()
        while true {
            do throws(HoldfastError) {
                let now = try await source.count(.key(Key(KeyRange.prefix(prefix).bounds.key))).revision
                let bookmark = TimeRequest.bookmark(next.bookmark, of: history)
                let present = try await source.timeAndHistory(at: now, since: bookmark) ?? TimeResponse()
                let isSame = now >= revision && !present.setBack && (history == 0 || present.history == history)
                guard isSame || present.continues(history, through: revision.number) else { break }
                if isSame || present.history != 0 {
                    (next.histories[0], next.bookmark) = (UInt32(truncatingIfNeeded: present.history), present.bookmark)
                    return present.history
                }
                throw HoldfastError(.unavailable, .notApplied, "the source does not name its history yet")
            } catch {
                guard error.isPassing else { throw error }
                try await source.clock.sleep(for: backoff.next())
            }
        }
        throw CommandError(
            "the source was rebuilt or restored: its changes do not continue those up to revision \(revision)")
    }

    /// Copies all keys as of one revision, and returns that revision.
    private func copyAll() async throws -> Revision {
        var (revision, range) = (Revision?.none, KeyRange.prefix(prefix))
        var pages = PageSize(keysMax: Self.pageKeys, bytes: 8 * Self.transactionBytes)
        while true {
            let (page, rest) = try await pages.page(of: range, at: revision, from: source)
            revision = revision ?? page.revision
            var (group, bytes) = ([Operation](), 0)
            for pair in page.content {
                let size = pair.key.bytes.count + pair.value.bytes.count
                if !group.isEmpty, bytes + size > Self.transactionBytes {
                    try await write(group)
                    (group, bytes) = ([], 0)
                }
                group.append(.put(pair.key, pair.value))
                bytes += size
            }
            try await write(group)
            guard let rest else { return page.revision }
            range = rest
        }
    }

    private enum Operation {
        case put(Key, Value)
        /// With the destination's value, if the key is that of a relay.
        case delete(Key, Value? = nil)

        var key: Key {
            switch self {
            case .put(let key, _), .delete(let key, _): key
            }
        }

        init(_ change: WatchEvent) {
            self =
                switch change {
                case .put(let pair, _): .put(pair.key, pair.value)
                case .deleted(let key, _, _): .delete(key)
                }
        }
    }

    private func write(_ operations: [Operation], mayDivide: Bool = true) async throws {
        var operations = operations
        for case (let index, .delete(let key, _)) in operations.enumerated()
        where renamed(key).bytes.starts(with: TopicRelay.keyPrefix.utf8) {
            do throws(HoldfastError) {
                operations[index] = .delete(key, try await target.get(renamed(key)).content?.value)
            } catch {
                guard error.code == .permissionDenied else { throw error }
            }
        }
        if !hasTakenOver.load(ordering: .relaxed),
            let key = operations.lazy.filter({ !self.isPosition($0) }).map({ self.renamed($0.key) }).first(where: {
                !$0.bytes.isEmpty
            })
        {
            // A run that cannot copy must end no other. This branch does not run, but needs the permission.
            _ = try await target.transaction { $0.otherwise { $0.put(key, "") } }
            try await fence.withLock { $0 }?.endEarlierRuns()
            hasTakenOver.store(true, ordering: .relaxed)
        }
        for first in stride(from: 0, to: operations.count, by: operationsMax) {
            try await writeInParts(operations[first...].prefix(operationsMax), mayDivide: mayDivide)
        }
    }

    /// The destination's limits are not known here.
    private func writeInParts(_ part: ArraySlice<Operation>, mayDivide: Bool = true) async throws {
        do {
            let fence = fence.withLock { $0 }
            invariant(fence != nil, "a run has created its key before it copies")
            invariant(part.count <= operationsMax, "a transaction has at most --max-txn-ops keys")
            let outcome = try await target.transaction {
                if let fence { $0.when(fence.isHeld) }
                $0.then {
                    for operation in part where !isPosition(operation) {
                        switch operation {
                        // The prefix itself has no name in the destination.
                        case .put(prefix, _) where newPrefix.bytes.isEmpty,
                            .delete(prefix, _) where newPrefix.bytes.isEmpty:
                            continue
                        case .put(let key, let value): $0.put(renamed(key), value)
                        case .delete(let key, _): $0.delete(.key(renamed(key)))
                        }
                    }
                }
            }
            if case .succeeded(let revision, _) = outcome {
                try destination.wrote(revision)
            } else if let fence {
                try await destination.check()
                throw await fence.loss()
            }
            copied.wrappingAdd(part.count, ordering: .relaxed)
        } catch let error as HoldfastError {
            guard error.needsSplit, mayDivide else { throw error }
            guard part.count > 1 else {
                var error = error
                if case .put(let key, _) = part.first {
                    error.message += "; to copy \(UsageError.quoted("\(key)")), raise --max-request-bytes"
                }
                throw error
            }
            for half in [part.prefix(part.count / 2), part.dropFirst(part.count / 2)] { try await writeInParts(half) }
        }
    }

    static func replaced(_ cluster: String) -> CommandError {
        CommandError(
            "\(cluster) was restored or rebuilt, so the copy may lack changes: delete the copied keys, and start again without --rev"
        )
    }

    /// The position of a feed counts the revisions of its own cluster, and that of a relay counts messages, which are not copied.
    /// A fence belongs to its cluster too.
    private func isPosition(_ operation: Operation) -> Bool {
        let (key, value): (Key, Value?) =
            switch operation {
            case .put(let key, let value): (renamed(key), value)
            case .delete(let key, let value): (renamed(key), value)
            }
        return key.bytes.starts(with: FeedPosition.prefix) || key.bytes.starts(with: MirrorFenceKey.prefix)
            || (key.bytes.starts(with: TopicRelay.keyPrefix.utf8) && value.map(TopicRelay.isPositionOfFunction) != true)
    }

    private func renamed(_ key: Key) -> Key { Key(newPrefix.bytes + key.bytes.dropFirst(prefix.bytes.count)) }
}
