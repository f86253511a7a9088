internal import Holdfast

/// The text of an error, including its effect on the data.
struct ErrorText: CustomStringConvertible {
    let description: String

    /// - Parameter changesData: false for reads, whose errors need no statement about the data.
    init(_ error: HoldfastError, changesData: Bool) {
        var text = error.codeAndMessage
        if let revision = error.restartAt { text += "\nThe oldest revision that is kept is \(revision)." }
        // The message of that code says what happened.
        if changesData || (error.outcome == .unknown && error.code != .offsetGone), error.code != .applied {
            text +=
                error.outcome == .notApplied
                ? "\nNothing was changed." : "\nThe write may have been applied. Check that before you retry."
        }
        description = text
    }
}
