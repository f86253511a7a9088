internal import ClientCore
internal import EtcdAPI
internal import GRPC

extension HoldfastError {
    /// Creates the error for the status in a member's response.
    init(_ status: Status, trailers: Metadata, mayBeApplied: Bool) {
        let details = trailers.first("grpc-status-details-bin").flatMap(ErrorDetails.init(encoded:))
        let code = details.map { Code($0.reason) } ?? Code(status)
        self.init(code, mayBeApplied ? .unknown : .notApplied, status.message)
        current = details?.current
    }
}

extension HoldfastError.Code {
    fileprivate init(_ status: Status) {
        self =
            switch status.code {
            case .unavailable, .aborted: .unavailable
            case .deadlineExceeded: .timedOut
            case .cancelled: .cancelled
            // Users or roles have changed during each attempt.
            case .invalidArgument where status.message == EtcdError.authOldRevision.message: .unavailable
            case .invalidArgument, .alreadyExists: .invalidArgument
            case .permissionDenied, .unauthenticated: .permissionDenied
            case .resourceExhausted: .resourceExhausted
            case .notFound: .notFound
            // A learner does not offer this service, but other members do.
            case .failedPrecondition where status.message == EtcdError.notSupportedForLearner.message: .unavailable
            case .failedPrecondition: .failedPrecondition
            case .outOfRange: status.message == EtcdError.compacted.message ? .compacted : .invalidArgument
            case .unimplemented: .unsupported
            case .ok, .unknown, .internal, .dataLoss: .failed
            }
    }
}
