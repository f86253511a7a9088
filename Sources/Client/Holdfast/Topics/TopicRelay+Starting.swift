internal import HoldfastAPI

/// Decides where a relay without a position begins. Only its consumers in the source tell whether it has been started, or has run, before.
extension TopicRelay {
    typealias SourceState = (status: TopicStatus, history: UInt64)

    /// The consumer of a new relay until it has a position. Its offset is the first that must not be skipped, so it is no progress.
    private var startConsumer: String { "relay-start/\(name)" }

    /// This relay's consumer in the source.
    func reportedPosition() async throws -> ConsumerPosition? {
        try await atSource { try await topic.description().consumers.first { $0.consumer == consumer } }
    }

    /// Passes the state of the source at the first start to each attempt, however long the destination is unavailable.
    func retryingRun(isolation: isolated (any Actor)? = #isolation, _ body: (SourceState) async throws -> Void)
        async throws
    {
        var first: SourceState?
        do {
            try await retrying {
                try await atSource { try await topic.client.requireCurrentCluster() }
                if first == nil { first = try await recordStart() }
                try await destination.requireCurrentCluster()
                if let first { try await body(first) }
            }
        } catch let error as HoldfastError where Self.rejectsNames(error) && !Task.isCancelled {
            // Such a relay is seldom started again, so it leaves no consumer, unless it has missed a message.
            try? await namingCluster {
                if try await topic.status().firstOffset <= first?.status.nextOffset ?? 0 { await forgetStart() }
            }
            throw error
        }
    }

    /// Whether the relay needs another name or target, or has a position already. After any other error it needs its start again.
    private static func rejectsNames(_ error: HoldfastError) -> Bool {
        needsReset(after: error)
            || ([.exists, .notOwner, .invalidArgument].contains(error.code) && !error.isLoginFailure)
    }

    private func recordStart() async throws -> SourceState {
        let (status, history) = try await sourceState()
        try await checkPermissionToReport()
        let isNew = status.position(of: consumer) == nil
        if let recorded = atRecordedStart(status) {
            // The record does not say which message was the oldest then.
            if isNew, status.firstOffset <= recorded.nextOffset, try await hasDeletedMessages(status) {
                destination.configuration.log(
                    .warning,
                    "the source has deleted its oldest messages, perhaps since this relay was first started: it begins with the oldest that is left",
                    ["relay": name, "offset": "\(status.firstOffset)"])
            }
            return (recorded, history)
        }
        guard isNew else { return (status, history) }
        do throws(HoldfastError) { try await changeStart(.advance, to: status.nextOffset) } catch {
            // A source that is full can still be read.
            guard error.kind == .limit else { throw SourceError(error: error) }
            destination.configuration.log(
                .warning,
                "the source cannot store where a new relay starts: if it is restarted before it reaches the destination, it skips the messages that were deleted meanwhile",
                ["relay": name, "reason": error.message])
        }
        return (status, history)
    }

    /// The topic as it was when this relay was first started; nil if the source has no record of that.
    private func atRecordedStart(_ now: TopicStatus) -> TopicStatus? {
        // An empty topic has never had a message, but a restore has changed its offsets.
        guard now.messages > 0, let start = now.position(of: startConsumer), (1...now.nextOffset).contains(start) else {
            return nil
        }
        var status = now
        (status.firstOffset, status.nextOffset) = (min(now.firstOffset, start), start)
        return status
    }

    /// If this fails, the next run does it.
    func forgetStart() async {
        guard (try? await topic.status())?.position(of: startConsumer) != nil else { return }
        try? await changeStart(.forget, to: 0)
    }

    private func changeStart(_ change: CommitRequest.Change, to offset: Int64) async throws(HoldfastError) {
        var request = CommitRequest()
        (request.topic, request.consumer, request.offset, request.change) = (topic.name, startConsumer, offset, change)
        _ = try await topic.client.write(.topicsCommit, request)
    }

    /// Stores the position of a new relay.
    func createPosition(into target: String, since start: SourceState) async throws -> RelayPosition {
        let source = try await sourceTime()
        let (status, history) = try await sourceState()
        // The limits that have deleted messages may have been removed since.
        if try await reportedPosition() != nil, try await hasDeletedMessages(status), try await stored() == nil {
            throw HoldfastError(
                .offsetGone, .notApplied,
                "relay \(name) has run or was reset before, but this destination has no position, and the source has no messages before offset \(status.firstOffset)"
            )
        }
        let continuesStart = [0, history].contains(start.history) && start.status.nextOffset <= status.nextOffset
        var first = continuesStart ? start.status : status
        if !continuesStart, let recorded = atRecordedStart(status),
            try await hasDeletedMessages(status, from: recorded.nextOffset)
        {
            first = recorded
        }
        var position = RelayPosition(at: first.firstOffset, of: first, history: history)
        position.startsAtOldest = first.mayDeleteOldest
        position.accept(source)
        guard position.claim(for: target) else { throw takenError }
        // As it is read again: a position without a bookmark gets one from its history.
        return try await replace(nil, with: RelayPosition(position.value) ?? position)
    }

    private func hasDeletedMessages(_ status: TopicStatus) async throws -> Bool {
        try await hasDeletedMessages(status, from: max(try await initialOffset(), 1))
    }

    /// The gap that a restore leaves does not count.
    func hasDeletedMessages(_ status: TopicStatus, from offset: Int64) async throws -> Bool {
        guard offset < status.firstOffset else { return false }
        // The newest message always stays, unless the topic is deleted.
        guard status.messages > 0 else { return try await initialOffset() > offset }
        return try await !isInGap(offset, status)
    }

    private func initialOffset() async throws -> Int64 { try await atSource { try await topic.description().initial } }

    func lacksPosition() async throws(HoldfastError) -> Bool { try await stored()?.isAssumed ?? true }

    /// For a relay without a position, which starts with the oldest message.
    func checkFirstRun(from status: TopicStatus, into target: String) async throws {
        let reported = try await reportedPosition()
        try await checkNotCopied(reported, into: target)
        let hasMessages = try await destination.topic(target).status().messages > 0
        guard try await lacksPosition() else { return }
        try await warnOfOtherDestination(reported, than: target)
        if hasMessages, status.messages > 0 {
            destination.configuration.log(
                .warning, "a new relay adds all stored messages to a topic that has messages",
                ["relay": name, "topic": target])
        }
    }

    func warnOfOtherDestination(_ reported: ConsumerPosition?, than target: String) async throws(HoldfastError) {
        let own = Self.tag(of: target, in: try await destination.history() ?? 0)
        guard let reported, reported.token != 0, own != 0, reported.token != own else { return }
        destination.configuration.log(
            .warning,
            "a relay of this name has had another destination, or this one was restored. If another is still in use, give this relay another name, or the source shows the lag of only one",
            ["relay": name])
    }

    /// For a reset that continues. Returns whether the next run must check again, because earlier runs may have had another target.
    func checkContinuesWithoutPosition(into target: String?) async throws -> Bool {
        guard try await lacksPosition(), let reported = try await reportedPosition() else { return false }
        guard let target else { return true }
        try await checkNotCopied(reported, into: target)
        let own = Self.tag(of: target, in: try await destination.history() ?? 0)
        return own == 0 || reported.token != own
    }

    /// Fails if the relay has run before and has no position. Nothing tells which messages the destination's topic has then:
    /// the position may have been deleted, or restored to before a reset that skipped them. The reported offset may be behind.
    private func checkNotCopied(_ reported: ConsumerPosition?, into target: String) async throws {
        guard let reported,
            let copies = try await destination.unlessRejected({ () throws(HoldfastError) in
                try await destination.topic(target).description()
            }), copies.messages > 0, try await lacksPosition()
        else { return }
        throw HoldfastError(
            .exists, .notApplied,
            "relay \(name) has run or was reset before, and last reported offset \(reported.offset), but the destination has messages in topic \(target) and no position \(key): reset it to the first offset that the destination lacks. A relay to another destination needs another name"
        )
    }
}
