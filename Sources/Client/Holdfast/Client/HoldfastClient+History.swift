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
            return try await read(.operationsTime, TimeRequest(bookmark: bookmark), minRevision: revision)
        } catch {
            guard error.code == .unsupported else { throw error }
            return nil
        }
    }
}

extension TimeResponse {
    /// False if the cluster is known to be no restored copy of one with this data ID.
    func mayHaveData(of other: UInt64) -> Bool { dataID == 0 || other == 0 || dataID == other }
}
