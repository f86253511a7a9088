internal import Bytes
internal import HoldfastAPI

/// Keeps a relay from copying the copies of an opposite relay back.
extension TopicRelay {
    /// Identifies a topic of a cluster. A relay stores that of its target as the token of its consumer in the source.
    static func tag(of topic: String, in history: UInt64) -> Int64 {
        var hash = StableHash()
        hash.add(history)
        hash.add(Array(topic.utf8))
        return history == 0 || topic == RelayPosition.function ? 0 : Int64(hash.value >> 2) + 1
    }

    /// An error if the target is the source topic, or another relay copies it there.
    func loopError(into target: String, from source: UInt64) async throws(HoldfastError) -> HoldfastError? {
        let own = Self.tag(of: topic.name, in: source)
        guard own != 0, target != RelayPosition.function else { return nil }
        let reverse = try await destination.topic(target).description().consumers.first { $0.token == own }
        let isSource = Self.tag(of: target, in: try await destination.history() ?? 0) == own
        guard isSource || reverse != nil else { return nil }
        return loopError(reverse: reverse)
    }

    /// An opposite relay is not rejected at its start if this one's consumer was deleted. So each commit looks for it.
    func checkNoRelayBack(from copies: TopicDescription, to source: UInt64) throws(HoldfastError) {
        let own = Self.tag(of: topic.name, in: source)
        if own != 0, let reverse = copies.consumers.first(where: { $0.token == own }) {
            throw loopError(reverse: reverse)
        }
    }

    private func loopError(reverse: ConsumerPosition?) -> HoldfastError {
        let advice = reverse.map {
            " If the relay back has ended, reset this relay to the first offset after the last copy, and then delete the consumer \($0.consumer) in the destination."
        }
        return HoldfastError(
            .exists, .notApplied,
            "the copies would come back to topic \(topic.name), and be copied without end: copy into another topic.\(advice ?? "")"
        )
    }

    /// Fails if the messages ahead have copies of an opposite relay that has ended. Its position was written with the last of them.
    func checkForCopies(in status: TopicStatus, from target: String) async throws {
        let (source, own) = (topic.client, try await stored())
        let start = max(own?.next ?? 0, status.firstOffset)
        let positions = try await atSource {
            try await source.unlessRejected { () throws(HoldfastError) in
                try await source.readableKeys(beginningWith: Array(Self.keyPrefix.utf8)).content
            }
        }
        for found in positions ?? [] {
            guard let back = RelayPosition(found.value), back.copies(target, into: topic.name),
                case let lastCopy = back.lastCopyRevision ?? found.modified.number, lastCopy > own?.resetRevision ?? 0,
                let there = try await destination.timeAndHistory(), back.isOf(source: there),
                // The data ID also matches a cluster that was seeded from a backup. A reset there holds for later copies too.
                !back.differs(from: there.history) || own?.resetHistory != there.history,
                try await atSource({ try await topic.newestOffset() }) ?? 0 >= start,
                let next = try await firstMessage(from: start), next.revision.number <= lastCopy
            else { continue }
            throw HoldfastError(
                .exists, .notApplied,
                "topic \(topic.name) may have copies from topic \(target) of the destination, at offset \(next.offset) or later: reset this relay to the first offset after the last copy, or to \(next.offset) if the destination lacks all messages from there on"
            )
        }
    }
}
