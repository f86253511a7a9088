extension HoldfastClient {
    /// Keeps a key in the store while `body` runs, such as the address of a service. If the key is lost, for example because its session expired,
    /// it is written again. While another session has the key, this one waits for it. A key without a lease is replaced, and so deleted at the end.
    ///
    /// `body` is not cancelled when the session expires: a service continues while other clients cannot find it.
    /// A cancellation deletes the key at once, so that `body` gets no new clients while it finishes.
    ///
    /// - Parameter timeToLive: how long other clients still see the key after this program has failed.
    @discardableResult
    public func withRegistration<Success: Sendable>(
        of key: Key, as value: Value, timeToLive: Duration = .seconds(10),
        _ body: @escaping @Sendable () async throws -> Success
    ) async throws -> Success {
        try await run(
            body,
            beside: {
                try await withRenewedSessions(timeToLive: timeToLive, keepsLease: true) { session in
                    let registration = Registration(of: key, as: value, in: session)
                    while true {
                        _ = try await registration.waitForEnd(isOwn: registration.write())
                    }
                }
            })
    }
}
