#if Mutations
    internal import Mutations
#endif

internal import HoldfastAPI

extension ChangeFeed {
    /// Throws ``HoldfastError/Code/snapshotNeeded`` if the cluster has lost something that was read.
    func checkCluster(continues read: StreamHistory?) async throws(HoldfastError) {
        guard let read, try await read.isLost(in: client) else { return }
        #if Mutations
            if hasMutation(.feedIgnoresSetBack) { return }
        #endif
        try await abandonPosition()
    }

    /// Deletes the position, so that the next reader starts from a snapshot if this one ends before it has done so.
    func abandonPosition() async throws(HoldfastError) -> Never {
        _ = try await client.withoutPrefix.delete(.key(key))
        delivered.history = nil
        throw HoldfastError.otherHistory(.snapshotNeeded, of: "feed \(name)")
    }
}
