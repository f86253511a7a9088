/// One version of a key in a member's store.
public struct StoredVersion: Hashable, Sendable {
    public var revision: Int64
    public var key: String
    public var value: String
    /// The number of writes to the key, including this one.
    public var version: Int64
    public var createRevision: Int64

    public init(revision: Int64, key: String, value: String, version: Int64, createRevision: Int64) {
        self.revision = revision
        self.key = key
        self.value = value
        self.version = version
        self.createRevision = createRevision
    }

    public var reading: Reading { Reading(value: value, modRevision: revision) }
}
