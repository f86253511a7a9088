package import Coordination
internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import Protobuf

/// The new cluster of a migration, through `holdfast.v1.Migration`.
package struct HoldfastTarget: MigrationTarget {
    private let client: HoldfastClient

    package init(_ client: HoldfastClient) { self.client = client }

    package func status() async throws -> (cluster: UInt64, migration: MigrationStatus) {
        let response: MigrationResponse
        do throws(HoldfastError) { response = try await client.migrationStatus() } catch {
            throw ClusterFailure.target(error)
        }
        // Every command of a migration begins here, before it changes either cluster.
        guard !response.mirror else { throw MigrationError.targetIsMirror }
        return (response.header?.clusterID ?? 0, MigrationStatus(response))
    }

    /// Whether the new cluster has authentication of its own.
    package func hasOwnAuthentication() async throws -> Bool {
        let response: MigrationResponse = try await ask(.migrationStatus, MigrationStatusRequest())
        return response.authenticates && response.state != .finished && !response.mirror
    }

    package func apply(_ command: MigrationCommand) async throws -> MigrationStatus {
        if case .claim(let source) = command {
            do throws(HoldfastError) { return MigrationStatus(try await client.claimMigration(from: source)) } catch {
                throw ClusterFailure.target(error)
            }
        }
        var request = MigrationApplyRequest()
        request.command = Command.migration(command).encode()
        return MigrationStatus(try await ask(.migrationApply, request))
    }

    package func digest(from key: [UInt8]) async throws -> RangeDigest {
        var request = MigrationDigestRequest()
        request.key = key
        let response: MigrationDigestResponse = try await ask(.migrationDigest, request)
        return RangeDigest(end: response.rangeEnd, count: Int(Int32(clamping: response.count)), hash: response.hash)
    }

    private func ask<Request, Response>(
        _ method: Method<Request, Response>, _ request: Request
    ) async throws(ClusterFailure) -> Response {
        do throws(HoldfastError) { return try await client.ask(method, request) } catch { throw .target(error) }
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
