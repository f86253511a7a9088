/// How recent the result of a read must be.
public enum Consistency: Hashable, Sendable {
    /// The read sees every write that completed before it began, from any client.
    case linearizable
    /// The read sees at least everything that this client has read or written. Any member can respond immediately, even without a leader.
    case local
}
