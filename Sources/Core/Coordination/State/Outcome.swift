public import MVCC

/// The result of an entry, with everything that it changed.
public struct Outcome: Equatable, Sendable {
    /// The result. An error is a result too: it is the same on every member, and the entry counts as applied.
    public var result: Result<CommandResult, StoreError>
    /// The revision of the store after the entry, for the header of the response.
    public var revision: Revision
    /// The changes in order; all of them only with ``CoordinationState/reportsAllChanges``.
    public var changes: [Change]
    /// Whether the result is the stored one of an earlier entry with the same request ID.
    public var replay = Replay.none
    /// Whether this rejection is not the stored result of a request ID: another attempt with the same ID may be applied, earlier or later.
    public var isProvisional = false

    var provisional: Outcome {
        var outcome = self
        outcome.isProvisional = true
        return outcome
    }

    public enum Replay: Hashable, Sendable {
        case none
        case whole
        /// Without the keys and values that the request read, because they were too long to be stored.
        case shortened
    }

    public init(result: Result<CommandResult, StoreError>, revision: Revision, changes: [Change] = []) {
        self.result = result
        self.revision = revision
        self.changes = changes
    }
}
