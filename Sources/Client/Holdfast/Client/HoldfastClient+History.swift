internal import EtcdAPI
package import HoldfastAPI

extension HoldfastClient {
    /// The random ID of the cluster's history. 0 below feature level 5; nil for etcd.
    ///
    /// - Parameter revision: one that the member must have applied. Before that it may not know the ID.
    package func history(at revision: Revision? = nil) async throws(HoldfastError) -> UInt64? {
        try await timeAndHistory(at: revision)?.history
    }

    /// Nil for etcd.
    ///
    /// - Parameter bookmark: that of an earlier response. This one then says whether the cluster was set back since.
    package func timeAndHistory(at revision: Revision? = nil, since bookmark: String = "") async throws(HoldfastError)
        -> TimeResponse?
    {
        do throws(HoldfastError) {
            return try await time(for: TimeRequest(bookmark: bookmark), at: revision)
        } catch {
            guard error.code == .unsupported else { throw error }
            return nil
        }
    }

    func time(for request: TimeRequest, at revision: Revision? = nil) async throws(HoldfastError) -> TimeResponse {
        var time: TimeResponse = try await read(.operationsTime, request, minRevision: revision)
        // A feature level is never lowered, and members of an older release do not compare bookmarks.
        let start = TimeRequest.bookmark("", of: time.history)
        if time.bookmark.isEmpty, request.bookmark != start,
            request.bookmark.split(separator: "-").first == start.split(separator: "-").first
        {
            time.setBack = true
        }
        return time
    }
}

extension TimeResponse {
    /// False if the cluster is known to be no restored copy of one with this data ID.
    func mayHaveData(of other: UInt64) -> Bool { dataID == 0 || other == 0 || dataID == other }
}
