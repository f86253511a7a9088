internal import Coordination
internal import EtcdAPI
package import Holdfast
package import HoldfastAPI

extension HoldfastClient {
    /// Begins an attempt of a migration or a mirror. It names the one that it replaces, so that it ends no later one if it arrives late.
    package func claimMigration(from source: UInt64) async throws(HoldfastError) -> MigrationResponse {
        var request = MigrationApplyRequest()
        request.command = Command.migration(.claim(source: source)).encode()
        var retries = 10
        while true {
            request.afterAttempt = try await ask(.migrationStatus, MigrationStatusRequest()).attempt &+ 1
            do throws(HoldfastError) { return try await ask(.migrationApply, request) } catch {
                // Another claim was applied meanwhile, perhaps this one before a retry.
                guard error.code == .staleToken, retries > 0 else { throw error }
                retries -= 1
            }
        }
    }
}
