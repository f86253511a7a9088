internal import EtcdAPI
internal import HoldfastAPI

extension Topic {
    /// Sets the position of a consumer, or of all partitions of a group.
    ///
    /// - Parameters:
    ///   - start: if nil, only positions whose messages were deleted move, to the oldest message.
    ///   - forgets: whether to delete the positions instead.
    ///   - progress: gets the number of positions so far.
    /// - Returns: the positions that have changed.
    package func reset(_ consumer: String, to start: Start?, forgets: Bool = false, progress: (Int) -> Void = { _ in })
        async throws(HoldfastError) -> [(
            consumer: String, from: Int64, to: Int64
        )]
    {
        let topic = try await description()
        var found = topic.consumers.filter { $0.consumer == consumer }
        if found.isEmpty {
            found = topic.consumers.filter {
                $0.consumer.hasPrefix("\(consumer)/") && UInt(String($0.consumer.dropFirst(consumer.count + 1))) != nil
            }
        }
        guard !found.isEmpty else {
            throw HoldfastError(.notFound, .notApplied, "topic \(name) has no consumer or group \(consumer)")
        }
        var changes: [(consumer: String, from: Int64, to: Int64)] = []
        for position in found {
            let offset: Int64 =
                switch start {
                case nil, .consumer: max(position.offset, topic.first)
                case .oldest: topic.first
                case .next: topic.next
                case .offset(let offset): offset
                }
            guard offset >= topic.first else {
                throw HoldfastError(
                    .offsetGone, .notApplied,
                    "offset \(offset) of topic \(name) was deleted; the oldest is \(topic.first)")
            }
            guard offset != position.offset || forgets else { continue }
            var commit = CommitRequest()
            (commit.topic, commit.consumer, commit.offset) = (name, position.consumer, offset)
            // The stored token, so that earlier holders stay rejected.
            (commit.change, commit.token) = (forgets ? .forget : start == nil ? .advance : .reset, position.token)
            _ = try await client.write(.topicsCommit, commit)
            changes.append((position.consumer, position.offset, offset))
            progress(changes.count)
        }
        return changes
    }

    /// The token with which a reader without a lock can continue a consumer whose commits were fenced.
    ///
    /// - Throws: ``HoldfastError/Code/taken`` while a process holds the consumer's lock.
    package func tokenToContinue(_ consumer: String) async throws(HoldfastError) -> Int64 {
        guard FencingContext.current.tokens.isEmpty else { return 0 }
        let topic = try await client.unlessRejected { () throws(HoldfastError) in try await description() }
        guard let token = topic?.consumers.first(where: { $0.consumer == consumer })?.token, token > 0 else { return 0 }
        guard try await client.withoutPrefix.lockStatus(lockName(of: consumer)).holders.isEmpty else {
            throw HoldfastError(.taken, .notApplied, "another process is running consumer \(consumer) of topic \(name)")
        }
        return token
    }
}
