#if Mutations
    internal import Mutations
#endif

/// The messages that this process alone may process for now: all those of a consumer, or those of one partition of a group.
package struct ConsumerShare: Sendable {
    let topic: Topic
    /// The name under which the position is stored.
    package let consumer: String
    package let session: Session
    package let token: FencingToken
    /// Nil without a group.
    package var partition: Int?
    var isOwn: @Sendable (Message) -> Bool = { _ in true }
    var backlog = OffsetCommitter.Backlog()

    /// Commits in the background.
    func processMessages(
        isolation: isolated (any Actor)? = #isolation, _ process: (Message) async throws -> Void
    ) async throws {
        try await topic.withCommits(of: consumer, backlog: backlog) { commits in
            try await topic.withMessages(from: .consumer(consumer)) { messages in
                for try await message in messages {
                    // Messages that have arrived already are delivered after a cancellation too.
                    try Task.checkCancellation()
                    guard isOwn(message) else {
                        commits.skipped(message)
                        continue
                    }
                    #if Mutations
                        if hasMutation(.commitsMessageBeforeProcessing) { commits.processed(message) }
                    #endif
                    try await process(message)
                    commits.processed(message)
                }
            }
        }
    }

    /// Commits each batch before the next one begins. A batch has the messages that have arrived, and does not wait for more.
    ///
    /// - Parameter size: the most messages in the next batch.
    package func processBatches(
        atMost size: () -> Int, isolation: isolated (any Actor)? = #isolation,
        _ process: ([Message]) async throws -> Void
    ) async throws {
        try await topic.withCommits(of: consumer, backlog: backlog) { commits in
            try await topic.withMessages(from: .consumer(consumer)) { stream in
                var (messages, hasPosition) = (stream.makeAsyncIterator(), false)
                while true {
                    let batch = try await messages.nextBatch(atMost: size(), counting: isOwn)
                    try Task.checkCancellation()
                    // Without a stored position, a consumer that fails at its first message would have no lag, and would skip deleted ones.
                    if !hasPosition { try await commits.commit(batch[0].offset) }
                    hasPosition = true
                    let (own, end) = (batch.filter(isOwn), batch[batch.count - 1].offset + 1)
                    guard !own.isEmpty else {
                        for message in batch { commits.skipped(message) }
                        continue
                    }
                    #if Mutations
                        if hasMutation(.commitsBatchBeforeProgram) { try await commits.commit(end) }
                    #endif
                    try await process(own)
                    try await commits.commit(end)
                }
            }
        }
    }
}
