internal import EtcdAPI
internal import LinuxSystem

/// Up to release 0.2.0, a member rejects fencing tokens with changes of users, members and policies, even valid ones.
extension HoldfastClient {
    /// Checks the tokens of a write by another write that changes nothing, and then sends it without them.
    func sendAfterCheckingTokens(_ request: CallRequest) async throws(HoldfastError) -> CallResponse {
        // Clients' own lease IDs are seldom negative, and those of members never.
        let missing = LeaseRevokeRequest(id: Int64(bitPattern: SystemRandom.seed() | 1 << 63))
        do throws(HoldfastError) {
            _ = try await write(.leaseRevoke, missing, grants: request.grants, takesID: false)
        } catch {
            guard error.code == .notFound else { throw HoldfastError(error.code, .notApplied, error.message) }
        }
        var request = request
        request.isFenced = false
        return try await send(request)
    }
}

extension HoldfastError {
    var rejectsTokensForMethod: Bool {
        code == .invalidArgument
            && (message.hasPrefix("holdfast: this method does not support holdfast-request-id or holdfast-fence")
                || message.hasPrefix("holdfast: this method takes neither holdfast-request-id nor holdfast-fence"))
    }
}
