extension OffsetCommitter {
    /// Waits for messages, and returns those that have arrived once they are committed. No later reader gets them.
    package func commitNext(of messages: Messages, atMost count: Int) async throws -> [Message] {
        let batch = try await messages.reader.nextBatch(atMost: count)
        try await waitForLock()
        try Task.checkCancellation()
        // Finish the commit despite a cancellation. A commit that is cancelled in flight could lose the batch.
        let error: (any Error)? = try await HoldfastClient.finishingRequests { () throws(HoldfastError) in
            do { try await commit(batch[batch.count - 1].offset + 1) } catch { return error }
            return nil
        }
        if let error { throw error }
        return batch
    }
}
