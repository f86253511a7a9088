/// A fault that is injected at a specific call.
package enum CallFault: Sendable {
    /// The connection closes before the server receives the call.
    case loseCall
    /// The server executes the call, but the connection closes before the client receives the response.
    case loseResponse
    /// Runs the closure before the server receives the call.
    case precede(@Sendable () -> Void)
}
