public struct DeleteResult: Equatable, Sendable {
    public var deleted: Int64
    /// The deleted versions in order of keys, if they were requested.
    public var found: FoundKeys

    public init(deleted: Int64 = 0, previous: [KeyValue] = []) {
        self.deleted = deleted
        found = .ready(previous)
    }

    /// The deleted versions. If they are deferred, this reads them.
    @inlinable
    public var previous: [KeyValue] { found.all }
}
