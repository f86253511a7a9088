internal import EtcdAPI
package import Holdfast

/// The text of an error, including its effect on the data.
package struct ErrorText: CustomStringConvertible {
    package let description: String

    /// - Parameter changesData: false for reads, whose errors need no statement about the data.
    package init(_ error: HoldfastError, changesData: Bool) {
        var text = error.codeAndMessage
        if let role = error.clusterRole { text += " (at \(role))" }
        if let revision = error.restartAt, !error.isOfOtherHistory {
            text += "\nThe oldest revision that is kept is \(revision)."
        }
        // The message of that code says what happened.
        if changesData || (error.outcome == .unknown && error.code != .offsetGone), error.code != .applied {
            text +=
                error.outcome == .notApplied
                ? "\nNothing was changed."
                : error.rejectsNamedWrite
                    ? "\nThis attempt was rejected, but an earlier one with the same --request-id may have been applied."
                        + "\nWhen you have removed the cause, run the same command again: that ID prevents a second write."
                    : "\nThe write may have been applied. Check that before you retry." + error.requestHint
        }
        description = text
    }
}

extension HoldfastError {
    /// A rejection does not use up an ID of the application, and says nothing about other attempts with it.
    fileprivate var rejectsNamedWrite: Bool {
        let isFull = isQuota || etcdError == .noSpace
        return request?.isNamed == true && (isFull || [.permissionDenied, .invalid, .notFound, .lost].contains(kind))
    }

    /// A further line that says how to resolve an unknown outcome; empty if the write had no request ID, or that is forgotten.
    var requestHint: String {
        guard outcome == .unknown, code != .requestForgotten, let request else { return "" }
        // As the value of --request-id, the printed form would name another write.
        return request.isNamed
            ? "\nTo retry, run the same command again: its --request-id prevents a second write."
            : "\nBefore you retry, run `holdfast outcome \(request)`."
    }
}
