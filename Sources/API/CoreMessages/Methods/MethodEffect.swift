/// What a method changes, and so how it enforces the conditions of a call: fencing tokens, a request ID and a minimum
/// revision.
///
/// Every method waits for a minimum revision. A call with a condition that its method cannot enforce is rejected.
public enum MethodEffect: Hashable, Sendable {
    /// Changes nothing, so a request ID has no second execution to prevent. Tokens are checked by a linearizable read first.
    case read
    /// One log entry, which carries the tokens and the request ID. They are checked when it is applied.
    case conditionalWrite
    /// A change whose log entry cannot carry conditions, or that takes several entries or none.
    /// Tokens are checked by a linearizable read just before it. A request ID is rejected.
    case plainWrite
    /// As a read, but tokens are checked after the password, with the permissions of the user who logs in.
    case login
    /// Passes its tokens on to each of its calls. A request ID is rejected, because each call needs its own.
    case batch
}
