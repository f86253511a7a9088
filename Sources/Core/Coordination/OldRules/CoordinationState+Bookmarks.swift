internal import OldRules

extension CoordinationState {
    /// The cursor of this state, without an origin of its own. Nil until the history has an ID.
    public var bookmark: Cursor? {
        guard allows(.timelines), history.id != 0 else { return nil }
        let id = UInt32(truncatingIfNeeded: history.id)
        return Cursor(history: id, timeline: history.timelines.current, revision: revision, origin: id)
    }
}
