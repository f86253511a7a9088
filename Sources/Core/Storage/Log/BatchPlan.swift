/// The number of records for the next batch from the waiting queue.
struct BatchPlan: Equatable, Sendable {
    var records: Int
    /// The exact length of the batch, including the records before them.
    var bytes: Int
}
