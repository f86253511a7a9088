public import MVCC

/// Supports the Time and Commit calls of the 0.3.0 libraries. Their *bookmark* is a cursor without an origin, and they
/// also send how far they have read since.
extension CoordinationState {
    /// Nil below feature level 6, and until the history has an ID.
    public var bookmark: Cursor? {
        guard allows(.timelines), history.id != 0 else { return nil }
        let id = UInt32(truncatingIfNeeded: history.id)
        return Cursor(history: id, timeline: history.timelines.current, revision: revision, origin: id)
    }

    /// Whether the bookmark is neither of this history nor of one that has led to it. A second site of 0.3.0 cannot tell.
    public func isUnrelated(to bookmark: Cursor) -> Bool {
        let knowsAncestors = history.dataID != 0 || !history.ancestors.isEmpty
        return knowsAncestors && !bookmark.isOf(history: history.id) && history.ancestors[bookmark] == nil
    }

    /// Whether the bookmark is of this history or of an ancestor, and has diverged.
    ///
    /// - Parameter later: the last revision that the reader has seen since the bookmark, and the term of that response.
    public func lacks(_ bookmark: Cursor, orLater later: (revision: Revision, term: UInt64)) -> Bool {
        let earlier = history.ancestors[bookmark]
        guard earlier != nil || bookmark.belongs(to: history.id) else { return false }
        let (timelines, end) = (earlier?.timelines ?? history.timelines, earlier?.revision ?? revision)
        let reusesNumbers = earlier.map { $0.isMoved || $0.wasMoved } ?? true
        return continuity(of: bookmark, clusterID: 0) == .diverged || (reusesNumbers && later.revision > end)
            || (later.term > 0 && timelines.term(of: min(later.revision, end)) > later.term)
    }
}
