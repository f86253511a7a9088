internal import Bytes
internal import ClientCore
internal import CommandCore
internal import Holdfast
internal import HoldfastAPI
internal import Synchronization

/// Copies keys from one cluster to another: first all existing ones, then every change. Its position is a key of the destination.
final class MakeMirrorCopy: Sendable {
    /// The value of `--rev`. Release 0.3.0 has printed it with a cursor of each cluster.
    struct Start: Sendable {
        var revision: Int64
        var cursor = ""
        var destinationCursor = ""
    }

    /// A position that only passes changes of other keys is stored this often, so that a compaction does not overtake it.
    private static let idleInterval = Duration.seconds(10)

    let source: HoldfastClient
    let target: HoldfastClient
    let prefix: Key
    let newPrefix: Key
    let operationsMax: Int
    let stored: StoredPosition
    /// The number of puts and deletions so far.
    let copied = Atomic(0)

    /// - Parameter name: tells apart copies with the same prefixes.
    init(source: HoldfastClient, target: HoldfastClient, prefix: Key, newPrefix: Key, name: String, operationsMax: Int)
    {
        (self.source, self.target) = (source, target)
        (self.prefix, self.newPrefix, self.operationsMax) = (prefix, newPrefix, operationsMax)
        var hash = StableHash()
        for part in [prefix.bytes, newPrefix.bytes, Array(name.utf8)] { hash.add(part) }
        stored = StoredPosition(Key(MirrorFenceKey.prefix + String(hash.value, radix: 16).utf8), in: target)
    }

    /// Runs until it is cancelled or stops.
    ///
    /// - Parameter start: counts only without a position.
    func run(from start: Start?) async throws {
        try await stored.follow(as: "make-mirror", regularly: { nil }) {
            var writer = try await MakeMirrorWriter(self)
            if let start, writer.position == nil { try await begin(at: start, &writer) }
            try await attempt(&writer)
        } explain: {
            Self.error($0)
        }
    }

    /// Makes the next run copy all keys, whatever the destination has.
    func reset() async throws {
        stored.known = try await stored.read()
        var writer = try await MakeMirrorWriter(self)
        try await begin(at: Start(revision: 0), &writer)
    }

    private func begin(at start: Start, _ writer: inout MakeMirrorWriter) async throws {
        let cursor = ReaderCursor(start.cursor)
        let answer = try await ask(cursor, after: max(start.revision - 1, 0))
        if let stop = ReaderStop(source: answer, targetHasData: false) { throw stop }
        _ = try await target.reading(ReaderCursor(start.destinationCursor)).count(.key(stored.key))
        let (from, to) = places(cursor, writer)
        let current = try await positionsInSource(cursor).revision
        try await writer.store(
            MirrorPosition(from: from, at: cursor.text, to: to)
                .explicit(at: start.revision, from: from, current: current.number, to: to))
    }

    /// Whether the source continues the cursor, and has all changes after a revision.
    private func ask(_ cursor: ReaderCursor, after revision: Int64) async throws -> ReaderStop.Source {
        let (source, range) = (source.reading(cursor), KeyRange.prefix(prefix))
        let isOfMember = !cursor.text.isEmpty && !cursor.isOwn
        do throws(HoldfastError) {
            guard try await source.currentRevision(readableIn: range).number >= revision else { return .diverged }
            // etcd ignores the cursor of a member.
            if isOfMember, cursor.isOwn, try await source.isEtcd() { return .diverged }
            // etcd may omit deletions from a watch that begins at the compacted revision. This read then fails.
            if revision > 0 { _ = try await source.count(.key(Key(range.bounds.key)), at: Revision(revision)) }
            return .continues
        } catch {
            guard let answer = ReaderStop.Source(error) ?? (error.code == .compacted ? .lacksNext : nil) else {
                throw error
            }
            return answer
        }
    }

    private func attempt(_ writer: inout MakeMirrorWriter) async throws {
        let cursor = ReaderCursor(writer.position?.cursor ?? "")
        let answer = try await ask(cursor, after: writer.position?.revision ?? 0)
        let hasKeys = writer.position == nil ? try await targetHasKeys() : false
        if let stop = ReaderStop(source: writer.position == nil ? nil : answer, targetHasData: hasKeys) { throw stop }
        let (from, to) = places(cursor, writer)
        var position = writer.position ?? MirrorPosition(from: from, at: cursor.text, to: to)
        do {
            if position.needsAllKeys {
                let current = try await source.reading(cursor).currentRevision(readableIn: .prefix(prefix)).number
                try await admit(since: 0, &position, cursor, writer)
                position = position.copyingAllKeys(
                    of: position.revision > 0 ? position.revision : current, at: cursor.text)
                try await writer.copyAllKeys(of: source.reading(cursor), as: position)
            }
            try await follow(cursor, &writer)
        } catch let error as HoldfastError {
            if error.isOfOtherHistory { throw StoredPosition.outdated }
            throw error.code == .compacted ? ReaderStop.gone : error
        }
    }

    private func follow(_ cursor: ReaderCursor, _ writer: inout MakeMirrorWriter) async throws {
        let start = Revision(writer.position?.revision ?? 0)
        try await source.reading(cursor).withWatch(of: .prefix(prefix), after: start) { changes in
            async let _ = changes.keepRequestingProgress()
            var due = source.clock.now
            while var position = writer.position {
                guard let batch = try await changes.nextUnlessResumed(joining: true) else { continue }
                let events = try await writer.copied(of: batch.events)
                if let first = events.first {
                    try await admit(since: first.revision.number, &position, cursor, writer)
                    try await writer.write(events[...], after: position, at: cursor.text)
                } else if batch.revision.number > position.revision, source.clock.now >= due {
                    try await writer.store(position.complete(through: batch.revision.number, at: cursor.text))
                    due = source.clock.now + Self.idleInterval
                }
            }
        }
    }

    /// Holdfast's own keys do not count.
    private func targetHasKeys() async throws -> Bool {
        let (range, own) = (KeyRange.prefix(newPrefix), Array("holdfast/".utf8))
        guard !newPrefix.bytes.starts(with: own) else { return try await target.count(range).content > 0 }
        let all = try await target.count(range)
        guard all.content > 0, own.starts(with: newPrefix.bytes) else { return all.content > 0 }
        return try await target.count(.prefix(Key(own)), at: all.revision).content < all.content
    }

    private func admit(
        since revision: Int64, _ position: inout MirrorPosition, _ cursor: ReaderCursor, _ writer: MakeMirrorWriter
    ) async throws {
        let others = try await positionsInSource(cursor).content.compactMap { key in
            MirrorPosition(key.value.description).map { (position: $0, written: key.modified.number) }
        }
        let (from, to) = places(cursor, writer)
        try position.admit(since: revision, from: from, beside: others, to: to)
    }

    private func positionsInSource(_ cursor: ReaderCursor) async throws -> Read<[KeyValue]> {
        try await source.reading(cursor.copy()).list(.prefix(Key(MirrorFenceKey.prefix)))
    }

    private func places(_ cursor: ReaderCursor, _ writer: MakeMirrorWriter) -> (from: CopyPlace, to: CopyPlace) {
        (
            CopyPlace(FencingToken.escaped(prefix.bytes), at: cursor.text),
            CopyPlace(FencingToken.escaped(newPrefix.bytes), at: writer.cursor.text)
        )
    }

    private static func error(_ stop: ReaderStop) -> CommandError {
        let again = "Delete the copied keys in the destination, and run this command once with --reset."
        return switch stop {
        case .restored: CommandError("the source was restored, and may lack changes that were copied. \(again)")
        case .diverged:
            CommandError(
                "the source was rebuilt or set back, or is another cluster. \(again) A copy from another cluster needs another --name."
            )
        case .gone, .targetDeleted: CommandError("the next changes are lost: the source has compacted them. \(again)")
        case .needsStart:
            CommandError(
                "the destination has keys in this range, and no position of this copy. Nothing was copied. Delete those keys, or run this command once with --reset to keep them. With --rev it continues an earlier copy."
            )
        case .circle:
            CommandError(
                "these keys have come from the destination, so old values would replace new ones. Stop the copy in the opposite direction, and run this command once with --reset."
            )
        }
    }
}
