#if Mutations
    internal import Mutations
#endif

internal import EtcdAPI
internal import HoldfastAPI
internal import Synchronization

extension TopicRelay {
    private typealias Apply = (Message, TransactionScope) async throws -> Void

    /// The first offset that is not known to have taken effect.
    private final class Progress: Sendable {
        let next: Atomic<Int64>
        let bookmark: Mutex<String>
        /// Whether this run has stored its consumer with the tag of its target.
        let hasStoredTag = Atomic(false)

        init(_ position: RelayPosition) {
            next = Atomic(position.next)
            bookmark = Mutex(position.bookmark)
        }
    }

    /// The messages in one transaction. The destination's limits are not known here, so a failure halves the number.
    private struct PartSize {
        private static let successesToGrow = 32

        let most: Int
        private(set) var messages: Int
        private var successes = 0

        init(atMost most: Int) { (self.most, messages) = (most, most) }

        mutating func failed(with count: Int) { (messages, successes) = (max(count / 2, 1), 0) }

        mutating func succeeded() {
            successes += 1
            if successes.isMultiple(of: Self.successesToGrow) { messages = min(2 * messages, most) }
        }
    }

    /// How often an idle relay looks for a restore of either cluster, and a busy one tells the source its position.
    static let checkInterval = Duration.seconds(2)
    /// A function reads keys for each message, which must not change before the commit.
    private static let appliedMax = 32

    /// Applies the messages in order, until the task is cancelled or `apply` throws. It waits through outages of both clusters.
    ///
    /// A new relay starts with the oldest message. If the destination is restored, it applies the messages since that backup again.
    ///
    /// - Parameter apply: reads and writes the destination. Its writes take effect exactly once, but it may run several times for a message,
    ///   so it should have no other effects. Several messages may share one transaction.
    /// - Throws: ``HoldfastError/Code/offsetGone`` if the next message was deleted, and ``HoldfastError/Code/failedPrecondition`` if the source
    ///   was restored. The relay then needs ``reset(to:)``.
    public func run(
        isolation: isolated (any Actor)? = #isolation, _ apply: (Message, TransactionScope) async throws -> Void
    ) async throws {
        try await retryingRun {
            try await relay(into: RelayPosition.function, since: $0, atMost: Self.appliedMax, apply)
        }
    }

    /// Publishes each message once in the destination, as ``run(isolation:_:)`` applies it. The copies have offsets of their own.
    ///
    /// - Parameter target: the topic in the destination; by default that with the same name. A missing one gets the retention of the source.
    public func copy(into target: String? = nil) async throws {
        let target = target ?? topic.name
        try await retryingRun { start in
            let (status, history) = try await sourceState()
            if var position = try await stored(), !position.claim(for: target) { throw takenError }
            try await destination.topic(target).createIfMissing(keeping: status.retention)
            if let error = try await loopError(into: target, from: history) { throw error }
            if status.messages > 0 { try await checkForCopies(in: status, from: target) }
            if try await lacksPosition() { try await checkFirstRun(from: status, into: target) }
            try await relay(into: target, since: start, atMost: Topic.publishedMax) { $1.publish($0.value, to: target) }
        }
    }

    func warnOfMissingCopies(in target: String) {
        destination.configuration.log(.warning, Self.missingCopies, ["relay": name, "topic": target])
    }

    func warnOfMissingConsumer(after error: HoldfastError) {
        destination.configuration.log(
            .warning,
            "the source does not store a relay's position, so its alerts do not show the lag, and a relay that loses its position in the destination counts as new",
            ["relay": name, "reason": error.message])
    }

    private func relay(
        into target: String, since start: SourceState, atMost most: Int, isolation: isolated (any Actor)? = #isolation,
        _ apply: Apply
    ) async throws {
        try await HoldfastClient.$waitsForRate.withValue(true) {
            let first = try await begin(into: target, since: start)
            let progress = Progress(first)
            try await announce(first.next, of: progress, into: target)
            await forgetStart()
            let result = await destination.run(
                { try await follow(progress, PartSize(atMost: most), apply) },
                until: { await supervise(progress, into: target) }
            )
            if Task.isCancelled { await reportAtEnd(progress, into: target) }
            try result.get()
        }
    }

    /// Without it the source would show a lag for as long as the relay is stopped.
    private func reportAtEnd(_ progress: Progress, into target: String) async {
        await withoutCancellation {
            await withTaskGroup(of: Void.self) { race in
                race.addTask {
                    guard let next = try? await position(), (try? await wasForgotten(progress)) == false else { return }
                    _ = await report(next, of: progress, into: target)
                }
                race.addTask { try? await destination.pause(for: Self.checkInterval) }
                await race.next()
                race.cancelAll()
            }
        }
    }

    /// Of two opposite relays that start together, at least one finds the other's consumer before it has copied anything.
    private func announce(_ offset: Int64, of progress: Progress, into target: String) async throws {
        // A source that is full can still be read.
        if let error = await report(offset, of: progress, into: target), error.kind != .limit {
            throw SourceError(error: error)
        }
        guard let error = try await loopError(into: target, from: sourceHistory()) else { return }
        _ = try? await topic.reset(consumer, to: nil, forgets: true)
        throw error
    }

    /// A turn deletes the consumer. A process that has missed the turn must not copy or report before it has made the checks of a start.
    private func wasForgotten(_ progress: Progress) async throws -> Bool {
        guard progress.hasStoredTag.load(ordering: .relaxed) else { return false }
        // A reset creates the consumer again, but without a tag.
        return try await reportedPosition()?.token ?? 0 == 0
    }

    private static var forgotten: HoldfastError { sourceChanged("no longer has the relay's consumer") }

    /// Makes the relay start again. Only ``begin(into:since:)`` decides whether it can go on.
    private static func restart(_ reason: String) -> HoldfastError { HoldfastError(.conflict, .notApplied, reason) }

    /// A restart because the source is not as this run knows it.
    private static func sourceChanged(_ how: String) -> HoldfastError {
        var error = restart("the source \(how)")
        error.errorClass = .otherHistory
        return error
    }

    /// Whether only the gap that a restore leaves lies between an offset and the oldest message.
    func isInGap(_ offset: Int64, _ status: TopicStatus) async throws -> Bool {
        status.messages > 0 ? try await firstMessage(from: offset) != nil : false
    }

    /// Nil if the source has no such message.
    func message(at offset: Int64) async throws -> Message? {
        guard try await atSource({ try await topic.countMessages(from: offset, before: offset + 1) }) > 0 else {
            return nil
        }
        return try await firstMessage(from: offset).flatMap { $0.offset == offset ? $0 : nil }
    }

    func firstMessage(from offset: Int64) async throws -> Message? {
        try await atSource { try await topic.firstMessage(from: offset) }
    }

    /// The position in `history`, if the source was only moved; otherwise unchanged.
    func followingMove(_ known: RelayPosition, to history: UInt64) async throws -> RelayPosition {
        guard known.differs(from: history), case let time = try await sourceTime(since: known.bookmark),
            time.previousHistory != 0
        else { return known }
        var position = known
        position.follow(time, lastMessage: try await message(at: known.next - 1))
        return position
    }

    func replace(_ known: RelayPosition?, with position: RelayPosition) async throws -> RelayPosition {
        try await destination.transaction { scope in
            guard try parse(try await scope.get(key)) == known else {
                throw Self.restart("another process has moved the position")
            }
            scope.put(key, position.value)
            return position
        }
    }

    /// The stored position, if the source has all messages from there on.
    private func begin(into target: String, since first: SourceState) async throws -> RelayPosition {
        let known =
            if let found = try await stored() { found } else { try await createPosition(into: target, since: first) }
        let source = try await sourceTime(since: known.bookmark)
        let (status, history) = try await sourceState()
        var position = known
        guard position.claim(for: target) else { throw takenError }
        position = try await followingMove(position, to: history)
        if source.setBack { throw setBackError }
        if position.differs(from: history) || position.next > status.nextOffset {
            throw restoredError(position)
        }
        let start = position.next
        if position.skipDeleted(in: status, history: history) {
            destination.configuration.log(
                .warning, "the oldest messages were deleted before a relay could begin with them, and are skipped",
                ["relay": name, "from": "\(start)", "before": "\(status.firstOffset)"])
        } else if position.next < status.firstOffset, try await !isInGap(position.next, status) {
            guard try await stored() == known else { throw Self.restart("another process has moved the position") }
            // A restore of the destination may have set the position back.
            await moveConsumer(to: position.next)
            throw HoldfastError(
                .offsetGone, .notApplied,
                "the messages of topic \(topic.name) from offset \(position.next) up to \(status.firstOffset) were deleted before relay \(name) had applied them, or the topic was deleted and created again"
            )
        }
        try await acceptTarget(of: &position, from: history)
        position.dataID = source.dataID
        if position.hasOnlyHistory, source.history == history, !source.bookmark.isEmpty {
            position.bookmark = source.bookmark
        }
        return position == known ? position : try await replace(known, with: position)
    }

    /// Notes the destination's topic as it is now, and warns if it lacks the copies. Fails if a relay copies it back.
    private func acceptTarget(of position: inout RelayPosition, from history: UInt64) async throws(HoldfastError) {
        guard let target = position.targetTopic else { return }
        let copies = try await destination.topic(target).description()
        try checkNoRelayBack(from: copies, to: history)
        if position.lacksCopies(in: copies) { warnOfMissingCopies(in: target) }
        position.accept(target: copies)
    }

    private func follow(
        _ progress: Progress, _ firstSize: PartSize, isolation: isolated (any Actor)? = #isolation, _ apply: Apply
    ) async throws {
        var size = firstSize
        let failure: any Error
        do {
            failure = try await topic.withMessages(from: .offset(progress.next.load(ordering: .relaxed))) {
                let messages = $0.reader
                while true {
                    let batch = try await messages.nextBatch(atMost: Topic.publishedMax)
                    // Only errors of the subscription are thrown here.
                    do { try await process(batch, of: messages, progress, &size, apply) } catch { return error }
                }
            }
        } catch let error as HoldfastError {
            // Another process may be ahead of this one.
            throw SourceError(
                error: [.offsetGone, .notFound].contains(error.code) ? Self.restart(error.message) : error)
        }
        throw failure
    }

    private func process(
        _ batch: [Message], of reader: MessageReader, _ progress: Progress, _ size: inout PartSize,
        isolation: isolated (any Actor)? = #isolation,
        _ apply: Apply
    ) async throws {
        var rest = batch.drop { $0.offset < progress.next.load(ordering: .relaxed) }
        // A subscription may have resumed at a cluster that was rebuilt, and has the same offsets.
        guard let last = rest.last else { return }
        let source = try await sourceTime(at: last.revision, since: progress.bookmark.withLock { $0 })
        guard !source.setBack else { throw Self.sourceChanged("was set back") }
        do throws(HoldfastError) { try await reader.stream.checkDelivered(before: source) } catch {
            throw SourceError(error: error.code == .offsetGone ? Self.restart(error.message) : error)
        }
        guard try await !wasForgotten(progress) else { throw Self.forgotten }
        progress.bookmark.withLock { $0 = source.bookmark }
        while !rest.isEmpty {
            let (part, known) = (rest.prefix(size.messages), progress.next.load(ordering: .relaxed))
            do {
                let next = try await commit(part, after: known, from: source, apply)
                progress.next.store(next, ordering: .relaxed)
                rest = rest.drop { $0.offset < next }
                size.succeeded()
            } catch {
                if part.count == 1, var rejection = error as? HoldfastError, !rejection.isLoginFailure,
                    rejection.code == .invalidArgument || rejection.isTooLarge
                {
                    let offset = part[part.startIndex].offset
                    rejection.message = "the message at offset \(offset): \(rejection.message)"
                    rejection.current = offset
                    throw rejection
                }
                guard part.count > 1, !Task.isCancelled, (error as? HoldfastError)?.isPassing != true else {
                    throw error
                }
                size.failed(with: part.count)
            }
        }
    }

    /// Applies those messages that no other process has applied, and returns the new position.
    private func commit(
        _ messages: ArraySlice<Message>, after known: Int64, from source: TimeResponse,
        isolation: isolated (any Actor)? = #isolation, _ apply: Apply
    ) async throws -> Int64 {
        try await destination.transaction { scope in
            guard var position = try parse(try await scope.get(key)), position.next >= known
            else { throw Self.restart("the destination was restored, or the relay was reset") }
            guard !position.differs(from: source.history) else { throw Self.sourceChanged("has another history") }
            let before = position
            try await acceptTarget(of: &position, from: source.history)
            for message in messages {
                #if Mutations
                    if message.offset < position.next, hasMutation(.relayRepeatsAppliedMessage) {
                        try await apply(message, scope)
                    }
                #endif
                guard message.offset >= position.next else { continue }
                guard position.pass(message, history: source.history) else { throw restoredError(position) }
                position.bookmark = source.bookmark
                try await apply(message, scope)
            }
            if position != before { scope.put(key, position.value) }
            return position.next
        }
    }

    /// Returns when the relay has to start again; nil if the task is cancelled.
    private func supervise(_ progress: Progress, into target: String) async -> HoldfastError? {
        var reported = (next: Int64(0), history: UInt64(0))
        var hasWarned = false
        repeat {
            let known = progress.next.load(ordering: .relaxed)
            guard let found = try? await destination.get(key) else { continue }
            guard let position = try? parse(found.content?.value), position.next >= known else {
                #if Mutations
                    if hasMutation(.idleRelayMissesRestore) { continue }
                #endif
                return Self.restart("the position has gone back: the destination was restored, or the relay was reset")
            }
            guard let source = try? await sourceTime(since: position.bookmark) else { continue }
            if position.hasOnlyHistory, !source.bookmark.isEmpty {
                return Self.sourceChanged("has a bookmark now")
            }
            if source.setBack || position.differs(from: source.history) {
                return Self.sourceChanged("has another history")
            }
            if let error = try? await loopError(into: target, from: source.history) { return error }
            // The report's tag depends on the destination's history.
            guard let history = try? await destination.history() ?? 0, (position.next, history) != reported else {
                continue
            }
            guard let isForgotten = try? await wasForgotten(progress) else { continue }
            if isForgotten { return Self.forgotten }
            guard let error = await report(position.next, of: progress, into: target) else {
                (reported, hasWarned) = ((position.next, history), false)
                continue
            }
            if error.kind == .permissionDenied { return Self.sourceChanged("has denied the relay's report") }
            guard !hasWarned, error.kind == .limit else { continue }
            hasWarned = true
            warnOfMissingConsumer(after: error)
        } while (try? await destination.pause(for: Self.checkInterval)) != nil
        return nil
    }

    private func report(_ offset: Int64, of progress: Progress, into target: String) async -> HoldfastError? {
        var request = CommitRequest()
        (request.topic, request.consumer, request.offset, request.change) = (topic.name, consumer, offset, .reset)
        do throws(HoldfastError) {
            request.token = Self.tag(of: target, in: try await destination.history() ?? 0)
            do throws(HoldfastError) {
                _ = try await topic.client.write(.topicsCommit, request)
            } catch {
                // A restored destination has another tag, which may be lower.
                guard error.code == .staleToken, let token = error.current else { throw error }
                var deletion = request
                (deletion.change, deletion.token) = (.forget, token)
                for request in [deletion, request] { _ = try await topic.client.write(.topicsCommit, request) }
            }
            progress.hasStoredTag.store(request.token != 0, ordering: .relaxed)
            return nil
        } catch {
            return error
        }
    }
}
