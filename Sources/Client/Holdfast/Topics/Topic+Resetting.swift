internal import EtcdAPI
internal import HoldfastAPI

extension Topic {
    /// Sets the position of a consumer, or of all partitions of a group.
    ///
    /// - Parameters:
    ///   - start: if nil, only positions whose messages were deleted move, to the oldest message.
    ///   - progress: gets the number of positions so far.
    /// - Returns: the positions that have changed.
    package func reset(_ consumer: String, to start: Start?, progress: (Int) -> Void = { _ in })
        async throws(HoldfastError) -> [(
            consumer: String, from: Int64, to: Int64
        )]
    {
        var request = DescribeTopicsRequest()
        request.topic = name
        let response: DescribeTopicsResponse = try await client.read(.topicsDescribe, request)
        let topic = response.topics.first ?? TopicDescription()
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
            guard offset != position.offset else { continue }
            var commit = CommitRequest()
            (commit.topic, commit.consumer, commit.offset) = (name, position.consumer, offset)
            // The stored token, so that earlier holders stay rejected.
            (commit.change, commit.token) = (start == nil ? .advance : .reset, position.token)
            _ = try await client.write(.topicsCommit, commit)
            changes.append((position.consumer, position.offset, offset))
            progress(changes.count)
        }
        return changes
    }
}
