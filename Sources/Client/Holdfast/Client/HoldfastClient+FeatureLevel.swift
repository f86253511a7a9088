internal import EtcdAPI
package import HoldfastAPI

extension HoldfastClient {
    func time(for request: TimeRequest) async throws(HoldfastError) -> TimeResponse {
        try await read(.operationsTime, request)
    }

    package func isEtcd() async throws(HoldfastError) -> Bool {
        do throws(HoldfastError) {
            _ = try await time(for: TimeRequest())
            return false
        } catch {
            guard error.code == .unsupported else { throw error }
            return true
        }
    }

    /// Fails for a Holdfast cluster below the lowest feature level. etcd passes.
    package func requireCurrentCluster() async throws(HoldfastError) {
        guard try await !isEtcd() else { return }
        do throws(HoldfastError) { _ = try await migrationStatus() } catch {
            throw error.code == .unsupported ? clusterIsTooOld : error
        }
    }

    /// The state of the cluster as the target of a migration or a mirror. Fails below the lowest feature level.
    package func migrationStatus() async throws(HoldfastError) -> MigrationResponse {
        var status: MigrationResponse = try await ask(.migrationStatus, MigrationStatusRequest())
        if status.featureLevel < Self.levelMin, status.state != .copying {
            // A new cluster raises its level itself, and responds to this call only afterwards.
            _ = try await isEtcd()
            status = try await ask(.migrationStatus, MigrationStatusRequest())
        }
        guard status.featureLevel >= Self.levelMin else { throw clusterIsTooOld }
        return status
    }

    private static let levelMin: UInt64 = 7

    private var clusterIsTooOld: HoldfastError {
        var error = HoldfastError(
            .failedPrecondition, .notApplied,
            "the cluster is below feature level \(Self.levelMin): start its members with this release"
        )
        error.clusterRole = configuration.clusterRole
        return error
    }
}
