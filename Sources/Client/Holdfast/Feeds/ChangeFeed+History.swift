#if Mutations
    internal import Mutations
#endif

internal import Synchronization

/// A cluster that is set back has an earlier position, but what was derived from its lost changes remains. Only the reader knows of those.
extension ChangeFeed {
    /// The history of all that the feed has delivered in this process. It outlives watches and sessions.
    final class Delivered: Sendable {
        private let state = Mutex<StreamHistory?>(nil)

        var history: StreamHistory? {
            get { state.withLock { $0 } }
            set { state.withLock { $0 = newValue } }
        }
    }

    /// Throws ``HoldfastError/Code/snapshotNeeded`` if the cluster has lost something that was read.
    func checkCluster(continues read: StreamHistory?) async throws(HoldfastError) {
        guard let read, read.hasID, try await !read.present(of: client).continues(read) else { return }
        #if Mutations
            if hasMutation(.feedIgnoresSetBack) { return }
        #endif
        try await abandonPosition()
    }

    /// Deletes the position, so that the next reader starts from a snapshot if this one ends before it has done so.
    func abandonPosition() async throws(HoldfastError) -> Never {
        _ = try await client.withoutPrefix.delete(.key(key))
        delivered.history = nil
        throw HoldfastError(.snapshotNeeded, .notApplied, "feed \(name): \(HoldfastError.otherHistoryMessage)")
    }
}
