internal import ClientCore
internal import GRPC
public import LocalCluster

/// The outcome of a request. Revisions next to a reading are those in the response header.
public enum Outcome: Hashable, Sendable {
    /// Acknowledged. The revision in the header is that of the write.
    case written(revision: Int64)
    /// The comparison of a compare-and-set was false. Contains the current value of the key; nil if the key does not exist.
    case rejected(Reading?, revision: Int64)
    /// The result of a read; nil if the key does not exist.
    case read(Reading?, revision: Int64)
    /// The request had no effect and never will.
    case failed(String)
    /// The request may have taken effect, or may do so later; at most once.
    case unknown(String)

    /// The revision in the response header; nil without a response.
    public var revision: Int64? {
        switch self {
        case .written(let revision), .rejected(_, let revision), .read(_, let revision): revision
        case .failed, .unknown: nil
        }
    }

    /// Whether the client received a response.
    public var gotResponse: Bool { revision != nil }
}

/// Maps a failed request to its outcome. If in doubt, the outcome is unknown: if a write that may have been applied counted as failed, a correct
/// cluster could look wrong. The reverse never happens.
extension Outcome {
    /// Uses the cause, how far the request got, and the reason in the member's response; if there is none, the text of the status.
    public init(_ failure: CallError) {
        let reason = failure.description
        guard failure.reach == .unknown else {
            self = .failed(reason)
            return
        }
        switch failure.cause {
        // No connection was opened, so nothing was sent.
        case .rejected: self = .failed(reason)
        case .timedOut, .disconnected, .malformedResponse: self = .unknown(reason)
        case .status(let status, let trailers):
            let isDefinite = CallEnd.reportsNotApplied(trailers) ?? ErrorMeaning(status).isRejection
            self = isDefinite ? .failed(reason) : .unknown(reason)
        }
    }
}
