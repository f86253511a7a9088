internal import Bytes
internal import Coordination
internal import Credentials
internal import Determinism
internal import LinuxSystem

/// A cache of the auth tokens that this member has recently verified, so that a call needs no SHA-256 and no signature
/// check.
///
/// It stores the claims of a token, which never change. Whether they are still valid is decided again after each entry
/// and in each turn.
struct CheckedTokens {
    enum Claim {
        case simple(CallToken)
        case signed(JSONWebToken)
    }

    /// The state that decides whether a token is valid. While it is unchanged, so are the results.
    struct Moment: Equatable {
        var now: Instant
        var appliedIndex: UInt64
    }

    final class Token {
        let text: [UInt8]
        let claim: Claim
        var principal: Principal
        var checkedAt: Moment

        init(text: [UInt8], claim: Claim, principal: Principal, checkedAt: Moment) {
            (self.text, self.claim, self.principal, self.checkedAt) = (text, claim, principal, checkedAt)
        }
    }

    /// When the cache exceeds this size it is emptied, and all tokens are verified again.
    private static let bytesMax = 4 << 20
    private static let overheadBytes = 384

    private var tokens = IntegerMap<Token>(seed: SystemRandom.seed())
    private var bytes = 0
    /// The token that was used last. The calls of a connection or a batch are consecutive, and usually have the same
    /// one.
    private var last: Token?

    mutating func find(_ text: [UInt8]) -> Token? {
        func hasText(_ token: Token) -> Bool { token.text.withUnsafeBytes { text.withUnsafeBytes($0.isEqual) } }
        if let last, hasText(last) { return last }
        last = tokens[Self.key(text)].flatMap { hasText($0) ? $0 : nil }
        return last
    }

    mutating func keep(_ token: Token) {
        if bytes > Self.bytesMax { self = CheckedTokens() }
        let before = tokens.count
        tokens.set(token, for: Self.key(token.text))
        if tokens.count > before { bytes += 2 * token.text.count + Self.overheadBytes }
    }

    private static func key(_ text: [UInt8]) -> UInt64 {
        var hash = StableHash()
        hash.add(text)
        return hash.value
    }
}
