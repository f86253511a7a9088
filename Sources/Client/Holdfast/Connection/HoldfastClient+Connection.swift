package import HoldfastAPI

extension HoldfastClient {
    /// The state of the connection to the cluster, now and after each change, until ``run()`` ends.
    ///
    /// ```swift
    /// for await state in client.connectionStates {
    ///     if state == .suspended { print("no member is reachable: data may be outdated") }
    /// }
    /// ```
    ///
    /// The sequence begins with the current state, or, before the first connection, with ``ConnectionState/connected``.
    /// If a session is lost while a member is reachable, it yields ``ConnectionState/lost`` and then immediately ``ConnectionState/reconnected``.
    /// Sessions that end normally are not reported.
    ///
    /// A session's body does not need this: it is cancelled when the session is lost. Each reader has its own sequence,
    /// which buffers the last 64 states.
    public var connectionStates: AsyncStream<ConnectionState> {
        AsyncStream(bufferingPolicy: .bufferingNewest(64)) { runtime.reportStates(to: $0) }
    }

    /// Whether any endpoint accepts a connection. A server that is paused, or speaks another protocol, accepts one too.
    package func acceptsConnections() async -> Bool {
        await withCheckedContinuation { continuation in runtime.probe { continuation.resume(returning: $0) } }
    }
}

extension HoldfastClient {
    /// The cluster to which most endpoints belong, for commands that then choose one member. Nil for etcd, for a
    /// mirror, and if no endpoint responds quickly.
    ///
    /// - Throws: only if the endpoints belong to separate clusters.
    package func clusterIdentity() async throws(HoldfastError) -> ClusterIdentity? {
        var request = MigrationStatusRequest()
        request.serializable = true
        let time = min(configuration.requestTimeout, .seconds(2))
        do throws(HoldfastError) {
            return ClusterIdentity(try await read(.migrationStatus, request, attemptFor: time / 4, within: time))
        } catch {
            guard error.isOfOtherCluster else { return nil }
            throw error
        }
    }
}

extension HoldfastClient {
    /// Reads a page such as `/metrics` from the member at the first endpoint.
    package func page(_ path: String) async throws(HoldfastError) -> [UInt8] {
        let (results, continuation) = AsyncStream.makeStream(of: Result<[UInt8], HoldfastError>.self)
        runtime.readPage(path) { continuation.yield($0) }
        for await result in results { return try result.get() }
        throw HoldfastError(.cancelled, .notApplied, "the task was cancelled")
    }
}
