/// Handles the events of a connection. Implementations should be `final`, because these calls are on the hot path.
///
/// The loop makes every call, never from inside a call that the handler makes to its connection.
public protocol ConnectionHandler: AnyObject {
    /// Input has arrived. All connections share the buffer: copy what is needed after the return.
    func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection)

    /// The peer will send nothing more. By default the connection closes once its output is written.
    func peerFinished(_ connection: Connection)

    /// The connection is no longer congested.
    func writable(_ connection: Connection)

    /// The connection is closed. Called exactly once, as the last call.
    func closed(_ connection: Connection, _ reason: CloseReason)
}

extension ConnectionHandler {
    public func peerFinished(_ connection: Connection) { connection.closeAfterFlush() }

    public func writable(_ connection: Connection) {}
}
