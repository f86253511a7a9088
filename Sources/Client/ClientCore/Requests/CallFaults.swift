package import EtcdAPI

/// Injects faults at exact points of calls. Only the simulation uses it.
package protocol CallFaultSource: Sendable {
    /// Called in the task that makes the call, or on the client's thread for its own calls.
    func faults(of method: AnyMethod, _ request: [UInt8]) -> (any CallFaults)?
}

/// The faults of one call. The client consults it at each ``CallPoint``.
package protocol CallFaults: AnyObject, Sendable {
    /// Called in the task of the call, which does not continue until this returns.
    func wait(at point: CallPoint) async

    /// Whether the attempt ends here, as if its connection had been cut.
    func isCut(at point: CallPoint) -> Bool
}

package enum CallPoint: Sendable {
    /// Before the request is sent.
    case request
    /// A member has sent this response, or this message of a stream.
    case response([UInt8])
    /// The call has failed.
    case error
}
