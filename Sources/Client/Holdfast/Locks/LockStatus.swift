internal import HoldfastAPI

/// Who holds a lock, and who waits for it.
public struct LockStatus: Hashable, Sendable {
    public var holders: [ClientEngine.LockRequest]
    /// In the order in which they will get the lock. Holders and waiters together are the first 1,000 of the queue.
    public var waiters: [ClientEngine.LockRequest]
}

extension HoldfastClient {
    /// Returns the holders and waiters of a lock, including etcd's clients. The result is one member's view and may be
    /// outdated, so use it for display and logs, not for decisions.
    public func lockStatus(_ name: String) async throws(HoldfastError) -> LockStatus {
        var request = InspectRequest()
        (request.name, request.exact) = (absolute(Key(name)).bytes, true)
        let listing: LockListing
        do throws(HoldfastError) {
            listing = try await read(.inspectLocks, request)
        } catch {
            guard error.code == .unsupported else { throw error }
            return try await statusOfKeyLock(name)
        }
        let entries = listing.locks.flatMap { lock in lock.entries.filter { !$0.broken && ($0.inherited || !lock.etcd) }
        }
        .sorted { $0.token < $1.token }
        func requests(held: Bool) -> [ClientEngine.LockRequest] {
            entries.filter { $0.held == held }.map {
                ClientEngine.LockRequest(
                    label: String(decoding: $0.label, as: UTF8.self), lease: LeaseID($0.lease), token: $0.token)
            }
        }
        return LockStatus(holders: requests(held: true), waiters: requests(held: false))
    }

    private func statusOfKeyLock(_ name: String) async throws(HoldfastError) -> LockStatus {
        let queue = try await ElectionCandidate.queue(of: Key(name), limit: 1_000, self).content.compactMap { entry in
            entry.lease.map {
                ClientEngine.LockRequest(label: entry.value.description, lease: $0, token: entry.created.number)
            }
        }
        return LockStatus(holders: Array(queue.prefix(1)), waiters: Array(queue.dropFirst()))
    }
}
