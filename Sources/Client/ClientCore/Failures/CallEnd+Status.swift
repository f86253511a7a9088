internal import EtcdAPI
public import GRPC
internal import HoldfastAPI

/// Classifies failed calls by their effect on the data. In doubt the effect is unknown: an applied write must never be reported as not applied.
extension CallEnd {
    /// Uses, in this order: whether the call reached the server, the member's `holdfast-outcome` trailer, and the status itself.
    ///
    /// - Parameter hasID: whether the call is a write with a request ID. The trailer then covers all its attempts, so it can say "unknown" even
    ///   if the member rejected this attempt.
    public init(_ status: Status, _ reach: ClientEvent.Reach, trailers: Metadata, hasID: Bool) {
        let status = status.recognized
        guard status.code != .ok else {
            self = .responded
            return
        }
        guard reach == .unknown else {
            self = .failed(isPassing: true, .notApplied)
            return
        }
        let effect: Effect =
            switch Self.reportsNotApplied(trailers) {
            case true?: .noneApplied
            case false? where !hasID: .unknown
            case false?, nil: Self.isDefinite(status) ? .notApplied : .unknown
            }
        if effect != .unknown, let health = status.declinedHealth {
            self = .declined(health)
        } else if effect != .unknown, status.message == Failover.diskFull {
            self = .unfit
        } else if status.message == EtcdError.corrupt.message, Self.reportsNotApplied(trailers) != false {
            self = .unfit
        } else {
            self = .failed(isPassing: status.isPassing, effect)
        }
    }

    /// Whether the `holdfast-outcome` trailer says that the write was not applied; nil without the trailer.
    public static func reportsNotApplied(_ trailers: Metadata) -> Bool? {
        trailers.first("holdfast-outcome").map { $0 == Array("not-applied".utf8) }
    }

    /// Whether an etcd status proves that the request was not applied. Rejections before the request enters the log do; aborted waits do not.
    public static func isDefinite(_ status: Status) -> Bool {
        guard !status.isReset else { return false }
        return switch status.code {
        case .invalidArgument, .notFound, .alreadyExists, .permissionDenied, .failedPrecondition, .outOfRange,
            .unimplemented, .unauthenticated:
            true
        case .resourceExhausted:
            status.message == EtcdError.tooManyRequests.message || status.message == EtcdError.noSpace.message
                || status.message.hasPrefix("holdfast: LIMIT: ") || status.message == Failover.diskFull
        // A member returns "no leader" only if it has not forwarded the request.
        case .unavailable: status.declinedHealth != nil || status.message.hasPrefix("holdfast: BUSY: ")
        case .ok, .cancelled, .unknown, .deadlineExceeded, .aborted, .internal, .dataLoss: false
        }
    }
}
