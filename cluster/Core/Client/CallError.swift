public import EtcdAPI
public import GRPC
public import LinuxSystem

/// Why a call has no result.
public struct CallError: Error, Sendable, CustomStringConvertible {
    public enum Cause: Sendable {
        /// Connecting failed: nothing listens at the address, or there was no response in time.
        case rejected(SystemError)
        /// The call's time limit passed.
        case timedOut
        /// The connection ended before the response arrived.
        case disconnected(String)
        /// The member returned an error.
        case status(Status, trailers: Metadata)
        /// The call was executed, but the response is invalid.
        case malformedResponse(String)
    }

    public var cause: Cause
    /// Whether the member may have executed the call. `.notProcessed` guarantees that it did not.
    ///
    /// If the member itself returned an error, this is `.unknown`, and the status says whether the call was executed.
    public var reach: ClientEvent.Reach

    public init(_ cause: Cause, reach: ClientEvent.Reach) {
        self.cause = cause
        self.reach = reach
    }

    /// The status that the member returned, if it responded.
    public var status: Status? {
        if case .status(let status, _) = cause { return status }
        return nil
    }

    /// Set if the member returned one of etcd's errors.
    public var etcdError: EtcdError? { status.flatMap { EtcdError(rawValue: $0.message) } }

    public var description: String {
        switch cause {
        case .rejected(let error): "\(error)"
        case .timedOut: "no response in time"
        case .disconnected(let reason): "connection closed: \(reason)"
        case .status(let status, _): "\(status.code): \(status.message)"
        case .malformedResponse(let reason): "invalid response: \(reason)"
        }
    }
}
