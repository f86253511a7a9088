/// The outcome of a write that changes at most one key. Unlike a ``WriteOutcome`` it has no list of changes.
public struct SimpleOutcome: Sendable {
    public var result: WriteResult
    /// ``StoreView/lastChange(of:)`` has the whole change.
    public var changed: (key: [UInt8], summary: ChangeSummary)?
    /// See ``WriteOutcome/changesHash``.
    public var changesHash: UInt64
}
