/// The complete outcome of a ``WriteRequest``.
public struct WriteOutcome: Equatable, Sendable {
    public var result: Result<WriteResult, StoreError>
    /// The store's revision after the request, for the response header.
    public var revision: Revision
    /// All changes in order. The index of a change is its position within its revision.
    public var changes: [Change]
    /// The ``StableHash`` of all changes, in order. Equal on every member.
    public var changesHash: UInt64
    public var rest = Rest.none

    /// Whether `changes` has only the first ones; ``RevisionChanges`` then reads all. See ``VersionedStore/keepsAllChanges``.
    public enum Rest: Hashable, Sendable {
        case none
        /// No change of the revision attaches a key to a lease, or detaches one.
        case withoutLeases
        case withLeases
    }

    public init(
        result: Result<WriteResult, StoreError>,
        revision: Revision,
        changes: [Change] = [],
        changesHash: UInt64
    ) {
        self.result = result
        self.revision = revision
        self.changes = changes
        self.changesHash = changesHash
    }
}
