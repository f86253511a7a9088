/// A follower's pending reads. One batch is sent to the leader; the others wait for the next batch.
struct ForwardedReads: Hashable, Sendable {
    var requested: [ReadID] = []
    var waiting: [ReadID] = []
    /// Ticks since the batch was sent.
    var ticks = 0

    var isEmpty: Bool { requested.isEmpty && waiting.isEmpty }
    var count: Int { requested.count + waiting.count }
}
