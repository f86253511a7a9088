internal import EtcdAPI
package import HoldfastAPI

extension HoldfastClient {
    /// The random ID of the cluster's history. 0 in the first moments of a cluster; nil for etcd.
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
        try await read(.operationsTime, request, minRevision: revision)
    }

    /// Fails for a Holdfast cluster below feature level 6, which cannot tell whether it was restored or set back. etcd passes.
    package func requireCurrentCluster() async throws(HoldfastError) {
        guard try await timeAndHistory()?.bookmark.isEmpty == true else { return }
        // A new cluster has no bookmark yet either.
        do throws(HoldfastError) { _ = try await migrationStatus() } catch {
            throw error.code == .unsupported ? clusterIsTooOld : error
        }
    }

    /// The state of the cluster as the target of a migration or a mirror. Fails below feature level 6.
    package func migrationStatus() async throws(HoldfastError) -> MigrationResponse {
        var status: MigrationResponse = try await ask(.migrationStatus, MigrationStatusRequest())
        if status.featureLevel < Self.levelMin, status.state != .copying {
            // A new cluster raises its level itself, and responds to this call only afterwards.
            _ = try await timeAndHistory()
            status = try await ask(.migrationStatus, MigrationStatusRequest())
        }
        guard status.featureLevel >= Self.levelMin else { throw clusterIsTooOld }
        return status
    }

    private static let levelMin: UInt64 = 6

    private var clusterIsTooOld: HoldfastError {
        var error = HoldfastError(
            .failedPrecondition, .notApplied,
            "the cluster is below feature level \(Self.levelMin): start its members with this release"
        )
        error.clusterRole = configuration.clusterRole
        return error
    }
}

extension TimeResponse {
    /// False if the cluster is known to be no restored copy of one with this data ID.
    func mayHaveData(of other: UInt64) -> Bool { dataID == 0 || other == 0 || dataID == other }
}
