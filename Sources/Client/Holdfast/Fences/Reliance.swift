/// Adds fencing tokens to every write that `body` makes, through any client. Use it for locks that another process holds,
/// such as the one that started this process.
///
/// The cluster rejects these writes with ``HoldfastError/Code/staleToken`` once a token is no longer valid.
/// Locks and leaderships of this process do not need this: their scopes add the tokens automatically.
/// On an etcd cluster the client compares the key of a lock, a leadership or an item. Other tokens fail there with ``HoldfastError/Code/unsupported``.
public func withFencingTokens<Result>(
    _ tokens: [FencingToken], isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Result
) async rethrows -> Result {
    let grants = tokens.flatMap(\.parts).reduce(FencingContext.current) { $0.adding($1) }
    return try await FencingContext.$current.withValue(grants) { try await body() }
}
