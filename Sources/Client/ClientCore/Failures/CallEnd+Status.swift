public import GRPC
internal import HoldfastAPI

/// Classifies failed calls by their effect on the data. In doubt the effect is unknown: an applied write must never be reported as not applied.
extension CallEnd {
    /// Uses, in this order: whether the call reached the server, the member's trailers, and the status itself.
    ///
    /// - Parameter hasID: whether the call is a write with a request ID. The trailer `holdfast-outcome` then covers all its attempts, so it can say
    ///   "unknown" even if the member rejected this attempt.
    public init(_ status: Status, _ reach: ClientEvent.Reach, trailers: Metadata, hasID: Bool) {
        guard status.code != .ok else {
            self = .responded
            return
        }
        guard reach == .unknown else {
            self = .failed(isPassing: true, .notApplied)
            return
        }
        let (error, isNotApplied) = (ErrorMeaning(status, trailers: trailers), Self.reportsNotApplied(trailers))
        let effect: Effect =
            switch isNotApplied {
            case true?: .noneApplied
            case false? where !hasID: .unknown
            case false?, nil: error.isRejection ? .notApplied : .unknown
            }
        if effect != .unknown, let health = error.declinedHealth {
            self = .declined(health)
        } else if effect != .unknown, error.errorClass == .diskFull {
            self = .unfit
        } else if error.errorClass == .corrupt, effect != .unknown || isNotApplied == nil {
            self = .unfit
        } else {
            self = .failed(isPassing: error.isPassing, effect)
        }
    }

    /// Whether the `holdfast-outcome` trailer says that the write was not applied; nil without the trailer.
    public static func reportsNotApplied(_ trailers: Metadata) -> Bool? {
        trailers.first("holdfast-outcome").map { $0 == Array("not-applied".utf8) }
    }
}
