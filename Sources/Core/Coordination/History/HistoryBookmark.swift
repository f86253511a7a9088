#if Mutations
    internal import Mutations
#endif

public import MVCC

/// A state that a cluster has had. A reader keeps one, to find out later whether the cluster was set back to before it.
public struct HistoryBookmark: Hashable, Sendable {
    /// The end of the history's ID.
    let history: UInt32
    let timeline: UInt64
    let revision: Revision

    func isOf(history id: UInt64) -> Bool { history == UInt32(truncatingIfNeeded: id) }

    /// Clients store this without reading it.
    public var text: String { "\(String(history, radix: 16))-\(String(timeline, radix: 16))-\(revision.number)" }
}

extension HistoryBookmark {
    public init?(_ text: String) {
        let parts = text.split(separator: "-", maxSplits: 3, omittingEmptySubsequences: false)
        guard parts.count == 3, let history = UInt32(parts[0], radix: 16), let timeline = UInt64(parts[1], radix: 16),
            let revision = Int64(parts[2])
        else { return nil }
        self.init(history: history, timeline: timeline, revision: Revision(revision))
        guard self.text == text else { return nil }
    }
}

extension CoordinationState {
    /// Nil below feature level 6, and until the history has an ID.
    public var bookmark: HistoryBookmark? {
        guard allows(.timelines), history.id != 0 else { return nil }
        return HistoryBookmark(
            history: UInt32(truncatingIfNeeded: history.id), timeline: history.timelines.current, revision: revision)
    }

    /// Whether the bookmark is neither of this history nor of one that has led to it. A second site cannot tell.
    public func isUnrelated(to bookmark: HistoryBookmark) -> Bool {
        let knowsAncestors = history.dataID != 0 || !history.ancestors.isEmpty
        return knowsAncestors && !bookmark.isOf(history: history.id) && history.ancestors[bookmark] == nil
    }

    /// Whether revisions and offsets that a reader has seen may stand for other data here.
    public func reusesNumbers(of bookmark: HistoryBookmark, orLater later: (revision: Revision, term: UInt64)) -> Bool {
        #if Mutations
            if hasMutation(.commitIgnoresSetBack) { return false }
        #endif
        if let origin = history.ancestors[bookmark], max(bookmark.revision, later.revision) > origin.revision,
            origin.isMoved
        {
            return true
        }
        return lacks(bookmark, orLater: later) || isUnrelated(to: bookmark)
    }

    /// Whether a reader has seen something of this history that this state lacks. After a linearizable read, that means it is lost.
    ///
    /// For the history of a restored backup, it is whether the backup has other changes than the reader has seen, and not only fewer.
    ///
    /// - Parameter later: the last revision that the reader has seen since the bookmark, and the term of that response.
    public func lacks(_ bookmark: HistoryBookmark, orLater later: (revision: Revision, term: UInt64)) -> Bool {
        if let origin = history.ancestors[bookmark] {
            // A later restore raises the numbers, but keeps what was written after a move.
            if origin.wasMoved, max(bookmark.revision, later.revision) > origin.revision { return true }
            let isAfterBackup = bookmark.timeline > origin.timelines.current && bookmark.revision >= origin.revision
            return !isAfterBackup && origin.timelines.differ(from: bookmark, orLater: later, through: origin.revision)
        }
        guard history.id != 0, bookmark.isOf(history: history.id) else { return false }
        guard max(bookmark.revision, later.revision) <= revision else { return true }
        #if Mutations
            if hasMutation(.ignoresTimelines) { return false }
        #endif
        return history.timelines.differ(from: bookmark, orLater: later, through: revision)
    }
}
