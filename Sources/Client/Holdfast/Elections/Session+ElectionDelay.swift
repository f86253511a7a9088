#if Mutations
    internal import Mutations
#endif

internal import EtcdAPI
internal import HoldfastAPI

/// The keys of an election are those of etcd, which has no lock delay. So a leader with a delay also holds the lock `holdfast/elections/NAME`.
extension Session {
    /// Runs `body` for a candidate that has won, once the delay of the leader before it has passed.
    func afterLockDelay<Result>(
        of election: Key, isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Result
    ) async throws -> Result {
        let name = client.lockName(ofElection: election)
        guard lockDelay > .zero else {
            try await waitUntilFree(name)
            return try await body()
        }
        return try await withoutPrefix.withLock(name) { _ in try await body() }
    }

    /// A standby must not learn only at the failover that it may not take the lock. No entry has the token that it releases here.
    func checkPermissionForLockDelay(of election: Key) async throws(HoldfastError) {
        guard lockDelay > .zero else { return }
        var request = PlaceRequest()
        (request.name, request.token) = (client.lockName(ofElection: election), 1)
        do throws(HoldfastError) {
            _ = try await client.write(.locksRelease, request)
        } catch {
            if error.kind == .permissionDenied || error.kind == .cancelled || error.code == .invalidArgument {
                throw error
            }
        }
    }

    /// A candidate that may not read the lock does not wait, and neither does one on etcd.
    private func waitUntilFree(_ name: String) async throws(HoldfastError) {
        #if Mutations
            if hasMutation(.leaderIgnoresLockDelay) { return }
        #endif
        var (request, backoff) = (DescribeLockRequest(), Backoff())
        request.name = name
        while true {
            do throws(HoldfastError) {
                let lock = try await client.read(.locksDescribe, request)
                guard !lock.places.isEmpty || lock.delayedMilliseconds > 0 else { return }
            } catch {
                if error.kind == .permissionDenied || error.kind == .invalid { return }
                throw error
            }
            try await client.pause(for: backoff.next())
        }
    }
}

extension HoldfastClient {
    /// The lock of a leader with a delay, including this client's prefix.
    package func lockName(ofElection election: Key) -> String {
        let bytes = absolute(election).bytes
        let text = String(validating: bytes, as: UTF8.self).flatMap { bytes.contains(0) ? nil : $0 }
        return "holdfast/elections/" + (text ?? FencingToken.escaped(bytes))
    }
}
