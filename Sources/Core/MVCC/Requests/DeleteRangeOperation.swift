/// Deletes every key of a range, in one revision.
public struct DeleteRangeOperation: Hashable, Sendable {
    public var range: KeyRange
    /// Whether the result contains the deleted versions.
    public var returnsPrevious: Bool

    public init(_ range: KeyRange, returnsPrevious: Bool = false) {
        self.range = range
        self.returnsPrevious = returnsPrevious
    }
}
