/// How a worker of a partition group gets only its own changes.
package enum PartitionWatch {
    /// Metadata with the worker's number, for a stream whose first watcher has the group's prefix.
    package static let field = "holdfast-partition-member"
}
