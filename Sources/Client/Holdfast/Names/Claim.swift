internal import EtcdAPI
internal import HoldfastAPI

/// A value, such as a user name, that one owner has claimed.
public struct Claim: Hashable, Sendable {
    /// The value as its owner wrote it.
    public var value: String
    /// The value in the form in which it is compared with others, by the policy of its namespace.
    public var normalized: String
    public var owner: String
    /// Higher than the token of every earlier owner.
    public var token: FencingToken
    /// The claim ends with this lease; nil if it has none.
    public var lease: LeaseID?
    public var metadata: Value

    init(_ message: ClaimMessage) {
        value = message.original
        normalized = message.value
        owner = message.owner
        token =
            FencingToken(message.fence)
            ?? FencingToken("claim", Array("\(message.namespace)/\(message.value)".utf8), message.token)
        lease = message.lease == 0 ? nil : LeaseID(message.lease)
        metadata = Value(message.metadata)
    }
}

/// The result of an attempt to claim a value.
public enum ClaimOutcome: Hashable, Sendable {
    case granted(Claim)
    /// Another owner has had the value since this revision.
    case taken(since: Revision)
}
