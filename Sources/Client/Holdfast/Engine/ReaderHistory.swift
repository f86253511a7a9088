internal import Synchronization

/// The history of all that a feed or a consumer has delivered in this process. It outlives streams and sessions.
///
/// A cluster that is set back has an earlier position, but what was derived from its lost data remains. Only the reader knows of that.
final class ReaderHistory: Sendable {
    private let state = Mutex<StreamHistory?>(nil)
    /// For a feed: the revision of the position's key when this process last used it.
    let positionWritten = Mutex<Revision?>(nil)

    var history: StreamHistory? {
        get { state.withLock { $0 } }
        set { state.withLock { $0 = newValue } }
    }

    /// For one of several streams: the one that has come furthest counts.
    func include(_ other: StreamHistory?) {
        guard let other else { return }
        state.withLock { if other.revision >= $0?.revision ?? Revision(0) { $0 = other } }
    }
}
