internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import Simulation
internal import Workloads

/// F1 for feeds that each keep a copy of the same keys: every commit in the log leaves the copy equal to the source at its position.
struct FeedHistory: Sendable {
    static let source = Holdfast.KeyRange.prefix("fed/a")

    private let cursor: HistoryCursor

    init(_ host: WorkloadHost) { cursor = HistoryCursor(host) }

    static func positionKey(of feed: String) -> [UInt8] { FeedCallWorkload.positions + feed.utf8 }

    static func copyKey(_ key: [UInt8], of feed: String) -> [UInt8] { "fed/z/\(feed)/".utf8 + key }

    /// Each write that replaces the whole copy puts this key.
    static func rebuildKey(of feed: String) -> [UInt8] { Array("fed/y/\(feed)".utf8) }

    /// Whether the copy at a revision has the keys of the source at a position.
    static func isCopy(of feed: String, at revision: Int64, _ position: FeedPosition, _ keys: KeyVersions) -> Bool {
        var expected = keys.list(.prefix(source.bounds.key), at: position.revision).reduce(into: [[UInt8]: [UInt8]]()) {
            $0[copyKey($1.key, of: feed)] = $1.value
        }
        for change in changes(at: position.revision + 1, keys).prefix(position.events) {
            expected[copyKey(change.current.key, of: feed)] = change.kind == .put ? change.current.value : nil
        }
        let copy = keys.list(.prefix(copyKey([], of: feed)), at: revision)
        return copy.count == expected.count && copy.allSatisfy { expected[$0.key] == $0.value }
    }

    private static func changes(at revision: Int64, _ keys: KeyVersions) -> [Change] {
        keys.changes(at: revision).filter { $0.current.key.starts(with: source.bounds.key) }
    }

    @discardableResult
    func advance(_ client: HoldfastClient) -> CommittedHistory? {
        cursor.advance(client) { revision, history in
            let changes = history.keys.changes(at: revision)
            let commit = changes.first { $0.kind == .put && $0.current.key.starts(with: FeedCallWorkload.positions) }
            let isRebuild = changes.contains { $0.current.key.starts(with: "fed/y/".utf8) }
            let copied = changes.filter { $0.current.key.starts(with: "fed/z/".utf8) }
            guard let commit else {
                return isRebuild || copied.isEmpty ? nil : (.derivedState, "changes a copy without its position")
            }
            return check(commit, copied: isRebuild ? [] : copied, history.keys).map { (.derivedState, $0) }
        }
    }

    private func check(_ commit: Change, copied: [Change], _ keys: KeyVersions) -> String? {
        let feed = Array(commit.current.key.dropFirst(FeedCallWorkload.positions.count)).string
        guard let position = FeedPosition(decoding: commit.current.value) else { return "has \(commit.current.text)" }
        // The changes before the first revision are not known.
        guard position.revision >= keys.first else { return nil }
        guard Self.isCopy(of: feed, at: commit.current.modified.number, position, keys) else {
            return "commits \(commit.current.text), and the copy differs from the source there"
        }
        guard let previous = commit.previous, previous.modified.number > keys.first,
            let before = FeedPosition(decoding: previous.value), before.revision >= keys.first
        else { return nil }
        guard (position.revision, position.events) >= (before.revision, before.events) else {
            return "moves feed \(feed) back from \(previous.text) to \(commit.current.text)"
        }
        let whole = stride(from: before.revision + 1, through: position.revision, by: 1).flatMap {
            Self.changes(at: $0, keys)
        }
        let new = (whole + Self.changes(at: position.revision + 1, keys).prefix(position.events)).dropFirst(
            before.events)
        return copied.first { copy in !new.contains { Self.copyKey($0.current.key, of: feed) == copy.current.key } }.map
        {
            "applies \(($0.current.text)) again, between \(previous.text) and \(commit.current.text)"
        }
    }
}
