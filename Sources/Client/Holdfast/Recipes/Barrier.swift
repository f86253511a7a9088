/// Blocks clients that wait for it, from when it is closed until it is opened. Get it with ``HoldfastClient/barrier(_:)``.
public struct Barrier: Sendable {
    let key: Key
    let client: HoldfastClient

    /// Closes the barrier.
    ///
    /// - Parameter lease: opens the barrier when this lease ends, so that no client waits for one that has failed. A barrier has one lease:
    ///   this replaces an earlier one, but a barrier that was closed without a lease stays so. To wait for several clients, use a shared lock.
    public func close(lease: LeaseID? = nil) async throws(HoldfastError) {
        do throws(HoldfastError) {
            _ = try await client.transaction {
                $0.when(.exists(key), .comparison(Transaction.Comparison(key, .equal, .lease(nil))))
                $0.otherwise { $0.put(key, "", lease: lease) }
            }
        } catch {
            // A user with only write permission cannot compare. Without a lease a plain put has the same result.
            guard error.code == .permissionDenied, lease == nil else { throw error }
            try await client.put(key, "")
        }
    }

    public func open() async throws(HoldfastError) { try await client.delete(.key(key)) }

    /// Waits until the barrier is open. A new barrier is open.
    public func waitUntilOpen() async throws { try await client.waitForEnd(of: key) }
}

extension HoldfastClient {
    /// The barrier that is closed while this key exists.
    public func barrier(_ key: Key) -> Barrier { Barrier(key: key, client: self) }

    /// Waits until a key does not exist.
    func waitForEnd(of key: Key) async throws {
        func current() async throws(HoldfastError) -> Read<KeyValue?> { try await get(key) }
        var read = try await whenAvailable(current)
        guard let created = read.content?.created else { return }
        while try await !waitForChange(of: .key(key), after: read.revision, where: \.isDeletion) {
            read = try await whenAvailable(current)
            guard read.content?.created == created else { return }
        }
    }
}
