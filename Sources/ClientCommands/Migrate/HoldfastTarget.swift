internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import LiveMigration
internal import MVCC
internal import Protobuf

/// The new cluster of a migration, through `holdfast.v1.Migration`.
struct HoldfastTarget: MigrationTarget {
    let client: HoldfastClient

    func status() async throws -> (cluster: UInt64, migration: MigrationStatus) {
        let response: MigrationResponse = try await ask(.migrationStatus, MigrationStatusRequest())
        return (response.header?.clusterID ?? 0, MigrationStatus(response))
    }

    func apply(_ command: MigrationCommand) async throws -> MigrationStatus {
        var request = MigrationApplyRequest()
        request.command = Command.migration(command).encode()
        return MigrationStatus(try await ask(.migrationApply, request))
    }

    func digest(from key: [UInt8]) async throws -> RangeDigest {
        var request = MigrationDigestRequest()
        request.key = key
        let response: MigrationDigestResponse = try await ask(.migrationDigest, request)
        return RangeDigest(end: response.rangeEnd, count: Int(Int32(clamping: response.count)), hash: response.hash)
    }

    private func ask<Response: ProtobufMessage>(
        _ method: EtcdMethod, _ request: some ProtobufMessage
    ) async throws(CommandError) -> Response {
        do throws(HoldfastError) {
            return try await client.ask(method, request)
        } catch {
            if error.code == .unsupported { throw CommandError("--to is etcd, or an older release of Holdfast") }
            let isTooLarge =
                error.message == EtcdError.requestTooLarge.message || error.message.contains("larger than max")
            let remedy = isTooLarge ? "\nGive it the --max-request-bytes that etcd has." : ""
            throw CommandError("the new cluster: \(ErrorText(error, changesData: false))\(remedy)")
        }
    }
}

extension MigrationStatus {
    fileprivate init(_ response: MigrationResponse) {
        let revision = MVCC.Revision(response.revision)
        self =
            switch response.state {
            case .copying: .copying(source: response.source, attempt: response.attempt, complete: revision)
            case .finished: .finished(source: response.source, revision: revision)
            default: .none
            }
    }
}
