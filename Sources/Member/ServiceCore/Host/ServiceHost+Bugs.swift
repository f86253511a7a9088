internal import GRPC
internal import Observability

extension ServiceHost {
    /// Logs a case that the code does not expect, and returns the error for the client.
    ///
    /// A service has no state on which consensus depends, so it never stops the member. The request may have been applied.
    package func unexpected(_ what: String, file: StaticString = #fileID, line: UInt = #line) -> RequestError {
        log.error(
            "internal error: a request failed because of a bug in Holdfast. Report this line.",
            ["what": .text(what), "at": .text("\(file):\(line)")])
        metrics.internalErrors &+= 1
        return RequestError(.internal, "holdfast: internal error: \(what)", outcome: .unknown)
    }
}
