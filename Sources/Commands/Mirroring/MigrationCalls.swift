internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

extension HoldfastClient {
    /// Sends a command of a mirror to the leader. It is safe to retry.
    func apply(_ command: MigrationCommand, _ request: MigrationApplyRequest = MigrationApplyRequest())
        async throws(HoldfastError) -> MigrationResponse
    {
        var request = request
        request.command = Command.migration(command).encode()
        return try await changeWithoutID(.migrationApply, request, isFenced: false)
    }
}
