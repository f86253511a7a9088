internal import EtcdAPI
internal import HoldfastAPI

/// Makes each message of a topic take effect exactly once in another cluster. Get it with ``Topic/relay(to:named:)``.
///
/// Its position is the key `holdfast/relays/NAME` of the destination, which changes in the same transaction as the effects.
/// So any number of processes may run the same relay. The manual has [an example and the limits](../../../Manual/relay.md).
public struct TopicRelay: Sendable {
    public let name: String
    let topic: Topic
    let destination: HoldfastClient

    /// An error of the source cluster. All others are the destination's, or the relay's own.
    struct SourceError: Error { var error: HoldfastError }

    package static let keyPrefix = "holdfast/relays/"

    /// Whether a value is the position of a relay that runs a function. Its effects are keys, and a copy of those needs it.
    package static func isPositionOfFunction(_ value: Value) -> Bool {
        RelayPosition(value).map { $0.targetTopic == nil } ?? false
    }

    var key: Key { Key(Self.keyPrefix + name) }
    /// Shows the position in the source, for its metrics.
    var consumer: String { "relay/\(name)" }

    /// The offset of the first message that has not taken effect; nil if the relay has never run.
    public func position() async throws(HoldfastError) -> Int64? { try await stored()?.next }

    /// Returns when the message with this offset has taken effect. It waits through outages, until the task is cancelled.
    ///
    /// - Throws: ``HoldfastError/Code/offsetGone`` if the relay began or was reset after that offset, and so may have skipped it,
    ///   if the source has lost messages during the wait, or if it has deleted this one and the relay does not advance.
    public func wait(for offset: Int64) async throws {
        // The history in which the offset has its meaning.
        var history: StreamHistory?
        try await retrying {
            try await requireCurrentClusters()
            // Otherwise it would wait for ever for a topic that does not exist.
            _ = try await atSource { try await topic.status() }
            if history == nil { history = try await atSource { try await StreamHistory(of: topic.client) } }
            var (lastValue, idleChecks) = (Value?.none, 0)
            while true {
                let found = try await destination.get(key)
                if let history, try await atSource({ try await history.isLost(in: topic.client) }) {
                    throw HoldfastError(
                        .offsetGone, .unknown,
                        "the source of relay \(name) was rebuilt or set back, and may have another message at offset \(offset)"
                    )
                }
                if let position = try parse(found.content?.value) {
                    if try await isSourceRestored(since: position) { throw restoredError(position) }
                    guard try await !lacksCopies(of: position) || offset >= position.next else {
                        throw HoldfastError(.offsetGone, .unknown, "relay \(name): \(Self.missingCopies)")
                    }
                    if offset < position.since, position.earlier?.contains(offset) == true { return }
                    guard offset >= position.since else {
                        throw HoldfastError(
                            .offsetGone, .unknown,
                            "relay \(name) may have skipped offset \(offset): it began, was reset or passed a gap at \(position.since)"
                        )
                    }
                    if offset < position.next { return }
                }
                // A running relay may have read the message before it was deleted.
                let isIdle = found.content?.value == lastValue
                if isIdle, try await sourceLacks(offset) { idleChecks += 1 } else { idleChecks = 0 }
                lastValue = found.content?.value
                guard idleChecks < 3 else {
                    throw HoldfastError(
                        .offsetGone, .unknown,
                        "the source of relay \(name) has no message at offset \(offset): it was deleted or lost in a restore, and has not arrived"
                    )
                }
                try await withThrowingTaskGroup(of: Void.self) { race in
                    race.addTask { try await destination.waitForChange(of: .key(key), after: found.revision) }
                    // A restore of the source changes nothing in the destination.
                    race.addTask { try await destination.pause(for: Self.checkInterval) }
                    defer { race.cancelAll() }
                    try await race.next()
                }
            }
        }
    }

    /// Whether the source has passed an offset, and has no message there.
    private func sourceLacks(_ offset: Int64) async throws -> Bool {
        try await atSource {
            guard try await offset < topic.status().nextOffset else { return false }
            return try await topic.countMessages(from: offset, before: offset + 1) == 0
        }
    }

    /// Sets the position, and accepts the source as it is now. A relay that has stopped can then be run again.
    ///
    /// - Parameter start: with nil the relay continues with the first stored message that it has not applied.
    ///   If the source was restored and has also deleted the next messages, it only accepts the restore, and warns. A second reset skips them.
    /// - Returns: the offset of the next message.
    @discardableResult
    public func reset(to start: Topic.Start? = nil) async throws -> Int64 { try await reset(to: start, into: nil) }

    /// - Parameter target: the topic in the destination, if it is known. A relay without a position then fails now, not at its next run.
    package func reset(to start: Topic.Start?, into target: String?) async throws -> Int64 {
        // The caller's tokens are of one of the two clusters.
        if await destination.staleTokenError() != nil, let error = await topic.client.staleTokenError() { throw error }
        return try await namingCluster {
            try await requireCurrentClusters()
            try await checkPermissionToReport()
            let mayRepeat = start == nil ? try await checkContinuesWithoutPosition(into: target) : false
            if let target, try await lacksPosition() {
                try await warnOfOtherDestination(try await reportedPosition(), than: target)
            }
            let (stored, oldest): (RelayPosition, Int64) = try await destination.transaction { scope in
                var old = try parse(try await scope.get(key))
                // Only now, because a running relay may pass the end that an earlier read has found.
                let (status, history) = try await sourceState()
                if let known = old { old = try await followingMove(known, to: history) }
                let source = try await sourceTime(since: old?.bookmark ?? "")
                var keepsApplied = !source.setBack && old?.differs(from: history) != true
                var beforeDeleted: Int64?
                if start == nil, let old, !keepsApplied {
                    keepsApplied = try await checkContinues(old, status, source)
                    if try await hasDeletedMessages(status, from: old.next) { beforeDeleted = old.next }
                }
                let offset: Int64 =
                    switch start {
                    case nil: beforeDeleted ?? max(old?.next ?? 0, status.firstOffset)
                    case .oldest: status.firstOffset
                    case .next: status.nextOffset
                    case .offset(let offset): offset
                    case .consumer(let name): status.position(of: name) ?? status.firstOffset
                    }
                guard beforeDeleted != nil || (status.firstOffset...status.nextOffset).contains(offset) else {
                    let reason =
                        "topic \(topic.name) has no offset \(offset): the oldest is \(status.firstOffset), and the next \(status.nextOffset)"
                    throw SourceError(error: HoldfastError(.failedPrecondition, .notApplied, reason))
                }
                var position = RelayPosition(at: offset, of: status, history: history, after: old)
                if !keepsApplied { position.forgetApplied() }
                if let old, old.dataID != 0, source.dataID != 0, old.dataID != source.dataID {
                    destination.configuration.log(
                        .warning,
                        "this reset replaces the position of a relay from another or a rebuilt cluster: if that relay is still in use, give this one another name, and reset that one to its offset",
                        ["relay": name, "offset": "\(old.next)"])
                }
                if let old, let copies = old.targetTopic, try await lacksCopies(of: old) {
                    position.forgetCopies()
                    // The next run cannot notice it any more.
                    if start == nil || offset > status.firstOffset { warnOfMissingCopies(in: copies) }
                }
                if old?.targetTopic != nil, position.lastCopyRevision == nil {
                    position.lastCopyRevision = try await destination.get(key).content?.modified.number
                }
                position.accept(source)
                if case .offset = start {
                    position.resetRevision = source.header?.revision
                    position.resetHistory = try await destination.history() ?? 0
                }
                let skipsDeleted =
                    start == .oldest || (start == nil && (offset != old?.next || old?.startsAtOldest == true))
                position.startsAtOldest = skipsDeleted && beforeDeleted == nil && status.mayDeleteOldest
                position.isAssumed = mayRepeat && old?.isAssumed ?? true
                scope.put(key, position.value)
                return (position, status.firstOffset)
            }
            let next = stored.next
            if next < oldest {
                destination.configuration.log(
                    .warning,
                    "the source was restored, and has also deleted the next messages: to skip them, reset the relay again",
                    ["relay": name, "from": "\(next)", "before": "\(oldest)"])
            }
            // With an assumed position, the consumer is the only record of how far the relay had come.
            if !stored.isAssumed { await moveConsumer(to: next) }
            return next
        }
    }

    /// Changes nothing: the member checks the permission first, and then rejects the offset.
    func checkPermissionToReport() async throws {
        var request = CommitRequest()
        (request.topic, request.consumer, request.offset) = (topic.name, consumer, .max)
        do throws(HoldfastError) { _ = try await topic.client.write(.topicsCommit, request) } catch {
            if error.kind == .permissionDenied { throw SourceError(error: error) }
        }
    }

    /// The consumer shows the lag, and stops the relay if a restore of the destination loses the position.
    func moveConsumer(to offset: Int64) async {
        var request = CommitRequest()
        (request.topic, request.consumer, request.offset, request.change) = (topic.name, consumer, offset, .reset)
        do throws(HoldfastError) {
            request.token = try await topic.description().consumers.first { $0.consumer == consumer }?.token ?? 0
            _ = try await topic.client.write(.topicsCommit, request)
            await forgetStart()
        } catch {
            warnOfMissingConsumer(after: error)
        }
    }

    /// Fails if another history of the source may have had messages before the position that were not applied.
    ///
    /// - Returns: whether the applied offsets are known to name no other messages there.
    private func checkContinues(_ old: RelayPosition, _ status: TopicStatus, _ source: TimeResponse) async throws
        -> Bool
    {
        guard !source.setBack else { throw setBackError }
        guard old.next > 1 else { return false }
        let last = try await message(at: old.next - 1)
        let hasLast = last.map(old.endsWith) == true
        // Offsets jump after a restore, unless it keeps the revisions.
        guard status.nextOffset >= 1 << 40 || hasLast, source.mayHaveData(of: old.dataID) else {
            throw historyError(
                "was rebuilt, was moved with an outdated backup, or is another cluster, so there is nothing to continue at offset \(old.next): reset it to an offset, or to the oldest message, which applies all stored messages"
            )
        }
        if let last,
            old.conflicts(withLast: last)
                || (source.previousHistory != 0 && last.revision.number > source.previousRevision)
        {
            throw setBackError
        }
        // A backup from another branch of the history may have other messages at any offset.
        if source.unrelated, !hasLast { throw doubtError(from: status.firstOffset, old) }
        if let gap = old.gapStart,
            try await atSource({ try await topic.countMessages(from: gap, before: old.since) }) > 0
        {
            throw doubtError(from: max(gap, status.firstOffset), old)
        }
        // Without a bookmark the members cannot tell where their history comes from.
        return hasLast || !old.hasOnlyHistory
    }

    private func doubtError(from offset: Int64, _ old: RelayPosition) -> HoldfastError {
        historyError(
            "may have messages from offset \(offset) on that it lacked earlier: compare the two sides, and reset it to the first offset that the destination lacks. Its position is \(old.next)"
        )
    }

    /// Fails if a relay with this name copies into another topic, or runs a function.
    package func check(copiesInto target: String, waitsThroughOutages: Bool) async throws {
        @Sendable func check() async throws {
            if var position = try await stored(), !position.claim(for: target) { throw takenError }
        }
        if waitsThroughOutages { try await retrying(check) } else { try await namingCluster(check) }
    }

    static let missingCopies =
        "the topic with a relay's copies was deleted, or the position was copied without it; to have each stored message there once, stop the relay, delete that topic, and reset the relay to the oldest message"

    /// Whether the destination's topic lacks copies that the position counts.
    func lacksCopies(of position: RelayPosition) async throws(HoldfastError) -> Bool {
        guard let target = position.targetTopic else { return false }
        do throws(HoldfastError) {
            return position.lacksCopies(in: try await destination.topic(target).description())
        } catch {
            guard error.kind == .notFound else { throw error }
            return true
        }
    }

    func stored() async throws(HoldfastError) -> RelayPosition? {
        try parse(try await destination.get(key).content?.value)
    }

    func parse(_ value: Value?) throws(HoldfastError) -> RelayPosition? {
        guard let value else { return nil }
        guard let position = RelayPosition(value), position.isOf(topic: topic.name) else { throw takenError }
        return position
    }

    var takenError: HoldfastError {
        HoldfastError(
            .exists, .notApplied,
            "the key \(key) of the destination belongs to a relay of another topic, or with another effect: give this relay another name"
        )
    }

    /// Whether the position does not fit the history of the source.
    package static func needsReset(after error: HoldfastError) -> Bool {
        error.code == .failedPrecondition && error.isOfOtherHistory
    }

    private func historyError(_ problem: String) -> HoldfastError {
        var error = HoldfastError(.failedPrecondition, .notApplied, "the source of relay \(name) \(problem)")
        error.errorClass = .otherHistory
        return error
    }

    var setBackError: HoldfastError {
        historyError(
            "was set back to an earlier copy, and uses offsets again: compare the two sides, and reset it to the first offset that the destination lacks"
        )
    }

    /// Its ``HoldfastError/current`` is the offset at which a reset can continue.
    func restoredError(_ position: RelayPosition) -> HoldfastError {
        var error = historyError(
            "was restored, or is another cluster. The relay has come to offset \(position.next), "
                + "and the source may have lost messages before that which have taken effect in the destination")
        error.current = position.next
        return error
    }

    // MARK: The two clusters

    func atSource<Success>(
        isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Success
    ) async throws -> Success {
        do { return try await body() } catch let error as HoldfastError { throw SourceError(error: error) }
    }

    func requireCurrentClusters() async throws {
        try await atSource { try await topic.client.requireCurrentCluster() }
        try await destination.requireCurrentCluster()
    }

    func sourceHistory() async throws -> UInt64 { try await sourceTime().history }

    func sourceTime(at revision: Revision? = nil, since bookmark: String = "") async throws -> TimeResponse {
        try await atSource { try await topic.client.timeAndHistory(at: revision, since: bookmark) ?? TimeResponse() }
    }

    func isSourceRestored(since position: RelayPosition) async throws -> Bool {
        let time = try await sourceTime(since: position.bookmark)
        return time.setBack ? true : try await followingMove(position, to: time.history).differs(from: time.history)
    }

    func sourceState() async throws -> SourceState {
        (try await atSource { try await topic.status() }, try await sourceHistory())
    }

    /// Runs `body` without the caller's fencing tokens, which only one of the clusters would know.
    func namingCluster<Success>(
        isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Success
    ) async throws -> Success {
        do {
            return try await FencingContext.$current.withValue(FencingContext()) { try await body() }
        } catch var failure as SourceError {
            failure.error.message = "source cluster: \(failure.error.message)"
            throw failure.error
        } catch var error as HoldfastError {
            if ![.offsetGone, .exists, .cancelled].contains(error.code), !Self.needsReset(after: error) {
                error.message = "destination cluster: \(error.message)"
            }
            throw error
        }
    }

    /// Runs `body` again after an outage of either cluster, and after a conflict.
    func retrying(isolation: isolated (any Actor)? = #isolation, _ body: () async throws -> Void) async throws {
        try await namingCluster {
            var backoff = Backoff()
            while true {
                do {
                    return try await body()
                } catch {
                    guard let cause = (error as? SourceError)?.error ?? error as? HoldfastError,
                        cause.isPassing || cause.code == .conflict
                    else { throw error }
                    let cluster = error is SourceError || cause.isOfOtherHistory ? "source" : "destination"
                    destination.configuration.log(
                        .warning, "a relay starts again", ["relay": name, "cluster": cluster, "reason": cause.message])
                    try await backoff.pause(after: cause)
                }
            }
        }
    }
}

extension Topic {
    /// A relay of this topic to the cluster of another client.
    ///
    /// - Parameter name: identifies its position in the destination. The default is the name of the topic.
    public func relay(to destination: HoldfastClient, named name: String? = nil) -> TopicRelay {
        TopicRelay(name: name ?? self.name, topic: self, destination: destination)
    }
}
