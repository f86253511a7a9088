public import Registries

/// What the state stores about an auth token in addition to its digest.
public struct AuthToken: Hashable, Sendable {
    public let user: UserName
    /// The index of the entry that created the token, which is part of the token's text.
    public let index: UInt64
    /// How long the token is valid after each logged use, in nanoseconds.
    public let lifetime: UInt64
    /// When the token expires, in cluster time.
    public internal(set) var expiry: UInt64

    /// Whether a use at `time` should be logged, to extend the token: at most once in a fifth of its lifetime.
    public func wantsExtension(at time: UInt64) -> Bool {
        let left = expiry > time ? expiry - time : 0
        return left < lifetime - lifetime / 5
    }
}
