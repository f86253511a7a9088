internal import EtcdAPI
internal import HoldfastAPI
internal import Synchronization

/// Stores the highest fencing token that was used for a resource outside the cluster, if the resource cannot store it.
/// Get it with ``HoldfastClient/fence(for:)``.
///
/// The service that guards the resource checks the token of each change here first. A newer holder can appear between the check and the change.
/// So if possible, store the token with the data itself, and compare both in one step.
public struct Fence: Sendable {
    public let resource: String
    let client: HoldfastClient

    /// Rejects a token that is lower than the highest one so far, and otherwise stores it.
    ///
    /// - Throws: ``HoldfastError/Code/staleToken``, with the highest token in ``HoldfastError/current``.
    public func advance(to token: FencingToken) async throws(HoldfastError) {
        _ = try await client.write(.fencesAdvance, request(token))
    }

    /// Rejects a token that is lower than the highest one so far, and stores nothing.
    public func check(_ token: FencingToken) async throws(HoldfastError) {
        _ = try await client.read(.fencesCheck, request(token))
    }

    private func request(_ token: FencingToken) -> FenceRequest {
        var request = FenceRequest()
        request.resource = Array(resource.utf8)
        request.token = token.number
        return request
    }
}

extension HoldfastClient {
    /// The fence of a resource. All services that guard the resource must use the same name.
    public func fence(for resource: String) -> Fence { Fence(resource: resource, client: self) }

    /// Whether the servers reject writes with stale fencing tokens. etcd ignores the tokens.
    func knowsTokens() async throws(HoldfastError) -> Bool {
        guard !runtime.knowsTokens.load(ordering: .relaxed) else { return true }
        do throws(HoldfastError) {
            _ = try await read(.fencesCheck, FenceRequest())
        } catch {
            if error.code == .unsupported { return false }
            // The server supports fences, and rejects only the content of this request.
            guard error.code == .invalidArgument, error.etcdError == nil else { throw error }
        }
        runtime.knowsTokens.store(true, ordering: .relaxed)
        return true
    }
}
