package import Coordination
package import Replica

/// A request that waits for the replica, and what to do with its result.
package enum PendingRequest {
    /// For a client's call. `growth` is what a write counts in the ``StoreRoom`` until it has ended.
    case call(Call, Completion, isWrite: Bool, growth: Int)
    /// A request of the member itself. No client waits for it, or its result matters even without the client.
    case own((Reply) -> Void)

    /// An error that a completion throws ends the call.
    package enum Completion {
        /// The result of the write is the response: see ``WriteResponse``.
        case response
        case write((Outcome) throws(RequestError) -> Void)
        /// The local state is recent enough for a read, or has room for a write. Continue now.
        case read(() throws(RequestError) -> Void)
        /// For every kind of result.
        case reply((Reply) throws(RequestError) -> Void)
    }
}
