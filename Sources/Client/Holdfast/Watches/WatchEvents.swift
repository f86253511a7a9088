/// The events of a watch from its start on: each once, in the order of the store, from whichever member.
///
/// Use it from one task at a time. If a member fails, the watch resumes on another one without a gap; while no member
/// is reachable, it waits. The sequence ends only with an error: ``HoldfastError/Code/compacted`` if events were
/// compacted before they were read, or ``HoldfastError/Code/cancelled`` if its task is cancelled.
public struct WatchEvents: AsyncSequence, Sendable {
    public typealias Element = WatchEventBatch
    public typealias Failure = HoldfastError

    let reader: WatchReader

    /// Requests a progress notification: a batch without changes, sent when all changes up to its revision have been delivered.
    ///
    /// Members also send these notifications on their own, every ten minutes by default. To wait for a certain revision, compare it with
    /// ``WatchEventBatch/revision``. On etcd before 3.4.31 and 3.5.13 a requested one does not advance the revision.
    public func requestProgress() { reader.requestProgress() }

    /// Without this, a watch of keys that rarely change falls behind the writes to other keys, and their compaction.
    package func keepRequestingProgress() async throws {
        while true {
            try await HoldfastClock().sleep(for: .seconds(2))
            requestProgress()
        }
    }

    /// Nil when the watch has moved to another connection.
    ///
    /// - Parameter joining: whether the batch also includes further responses that have already arrived.
    package func nextUnlessResumed(joining: Bool = false) async throws(HoldfastError) -> WatchEventBatch? {
        try await reader.nextUnlessResumed(joining: joining)
    }

    public func makeAsyncIterator() -> Iterator { Iterator(reader: reader) }

    public struct Iterator: AsyncIteratorProtocol {
        let reader: WatchReader

        public mutating func next() async throws(HoldfastError) -> WatchEventBatch? { try await reader.next() }

        public mutating func next(isolation: isolated (any Actor)?) async throws(HoldfastError) -> WatchEventBatch? {
            try await reader.next()
        }
    }
}
