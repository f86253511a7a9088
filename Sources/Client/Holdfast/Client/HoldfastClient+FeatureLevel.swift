internal import EtcdAPI
package import HoldfastAPI

extension HoldfastClient {
    func time(for request: TimeRequest) async throws(HoldfastError) -> TimeResponse {
        try await read(.operationsTime, request)
    }

    package func isEtcd() async throws(HoldfastError) -> Bool { try await timeUnlessEtcd() == nil }

    /// Reads the cluster time. Nil if the server is etcd.
    private func timeUnlessEtcd() async throws(HoldfastError) -> TimeResponse? {
        do throws(HoldfastError) {
            return try await time(for: TimeRequest())
        } catch {
            guard error.code == .unsupported else { throw error }
            return nil
        }
    }

    /// Fails for a Holdfast cluster below feature level 6, which cannot tell whether it was restored or set back. etcd passes.
    package func requireCurrentCluster() async throws(HoldfastError) {
        guard try await timeUnlessEtcd()?.bookmark.isEmpty == true else { return }
        // A missing bookmark does not prove that the cluster is too old, because a new cluster has none yet either.
        do throws(HoldfastError) { _ = try await migrationStatus() } catch {
            throw error.code == .unsupported ? clusterIsTooOld : error
        }
    }

    /// The state of the cluster as the target of a migration or a mirror. Fails below feature level 6.
    package func migrationStatus() async throws(HoldfastError) -> MigrationResponse {
        var status: MigrationResponse = try await ask(.migrationStatus, MigrationStatusRequest())
        if status.featureLevel < Self.levelMin, status.state != .copying {
            // A new cluster raises its level itself, and responds to this call only afterwards.
            _ = try await timeUnlessEtcd()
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
