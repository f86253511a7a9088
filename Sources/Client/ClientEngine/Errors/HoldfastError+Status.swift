internal import ClientCore
internal import EtcdAPI
internal import GRPC

extension HoldfastError {
    /// Creates the error for the status in a member's response.
    init(_ status: Status, trailers: Metadata, mayBeApplied: Bool) {
        let details = trailers.first("grpc-status-details-bin").flatMap(ErrorDetails.init(encoded:))
        let meaning = ErrorMeaning(status, trailers: trailers)
        let code = details.map { Code($0.reason) } ?? Code(meaning)
        self.init(code, mayBeApplied ? .unknown : .notApplied, meaning.status.message)
        (current, errorClass, etcdError) = (details?.current, meaning.errorClass, meaning.etcdError)
        takenParts = details?.takenParts ?? []
        if code == .unsupported, lacksFeatureLevel {
            message += ". The member runs an older release: upgrade the members before their clients"
        }
    }

    /// Creates the error for the reason of a canceled watch.
    package init(cancelReason: String) {
        let meaning = ErrorMeaning(reason: cancelReason)
        self.init(
            meaning.etcdError == .permissionDenied ? .permissionDenied : .failedPrecondition, .notApplied, cancelReason)
        (errorClass, etcdError) = (meaning.errorClass, meaning.etcdError)
    }
}

extension HoldfastError.Code {
    fileprivate init(_ error: ErrorMeaning) {
        self =
            switch error.status.code {
            case .unavailable, .aborted: .unavailable
            case .deadlineExceeded: .timedOut
            case .cancelled: .cancelled
            // Users or roles have changed during each attempt.
            case .invalidArgument where error.etcdError == .authOldRevision: .unavailable
            case .invalidArgument, .alreadyExists: .invalidArgument
            case .permissionDenied, .unauthenticated: .permissionDenied
            case .resourceExhausted: .resourceExhausted
            case .notFound: .notFound
            // A learner does not offer this service, but other members do.
            case .failedPrecondition where error.etcdError == .notSupportedForLearner: .unavailable
            case .failedPrecondition: .failedPrecondition
            case .outOfRange: error.etcdError == .compacted ? .compacted : .invalidArgument
            case .unimplemented: .unsupported
            case .ok, .unknown, .internal, .dataLoss: .failed
            }
    }
}
