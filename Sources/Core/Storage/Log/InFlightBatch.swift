internal import Raft

/// The batch that is being made durable. There is only one at a time, so everything that it declares as synced was synced before it was submitted.
struct InFlightBatch: Sendable {
    enum Notice: Sendable {
        case opened
        case installed(SnapshotMetadata)
        case closed
    }

    /// The steps of a batch that starts a segment. Other batches have only the first step.
    enum Step: Sendable {
        /// The batch is being written and flushed.
        case writing
        /// The spare segment gets its final name.
        case naming
        /// The previous segment is being closed. Its closing record proves that this segment must exist.
        case closing
    }

    var step = Step.writing
    /// The new segment, if the batch starts one.
    var beginning: Segment?
    var persisted: [PersistID] = []
    var notices: [Notice] = []
    /// The offset of the next batch.
    var endOffset = 0
}
