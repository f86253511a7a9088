internal import ClientCore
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
        // If a consumer `a` exists, `a/1` is not one of its partitions, but another consumer or part of a group.
        let isSingle = topic.consumers.contains { $0.consumer.utf8.elementsEqual(consumer.utf8) }
        var found = topic.consumers.filter {
            $0.consumer.utf8.elementsEqual(consumer.utf8)
                || (!isSingle && Self.division(of: $0.consumer, in: consumer) != nil)
        }
        guard !found.isEmpty else {
            throw HoldfastError(
                .notFound, .notApplied,
                "topic \(name) has no consumer or group \(consumer); a new one gets its position at its first run")
        }
        if !isSingle, start != nil { found += try await missingPositions(of: consumer, beside: found) }
        if consumer.hasPrefix("relay/"), Self.division(of: consumer, in: "relay") == nil, !forgets {
            throw HoldfastError(
                .failedPrecondition, .notApplied,
                "consumer \(consumer) only shows the position of a relay, which is stored in its destination: use `holdfast relay --reset`"
            )
        }
        let partition = topic.consumers.first { Self.division(of: $0.consumer, in: consumer) != nil }
        if isSingle, !forgets, let partition {
            throw HoldfastError(
                .failedPrecondition, .notApplied,
                "topic \(name) has both a consumer and a group \(consumer). Name a position of the group, such as \(partition.consumer), or delete the consumer with --forget. If you use both, give one another name"
            )
        }
        for position in found where forgets {
            guard try await isRunning(position) else { continue }
            throw HoldfastError(
                .taken, .notApplied,
                "a process runs consumer \(position.consumer), and would start again with the oldest message: stop it first"
            )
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
            // Keeping the stored token keeps earlier holders rejected. Raising it by one also makes a running process
            // restart at the new position.
            let evicts = try await isRunningIfVisible(position) != false && !forgets
            (commit.change, commit.token) = (
                forgets ? .forget : start == nil ? .advance : .reset, position.token + (evicts ? 1 : 0)
            )
            try await overwrite(commit, evicts: evicts)
            changes.append((position.consumer, position.offset, offset))
            progress(changes.count)
        }
        if !forgets, topic.first > max(topic.initial, 1), TopicStatus(topic).mayDeleteOldest,
            changes.contains(where: { $0.to == topic.first })
        {
            client.configuration.log(
                .warning,
                "the topic's limit may delete this offset before the consumer reads it: then raise the limit, or reset to a later offset"
            )
        }
        return changes
    }

    /// The positions of the partitions that have not run yet, and would start with the oldest message.
    private func missingPositions(of group: String, beside known: [ConsumerPosition]) async throws(HoldfastError)
        -> [ConsumerPosition]
    {
        let division = Self.division(of: known[0].consumer, in: group) ?? ""
        var count = Int(division.dropFirst("-of-".count).prefix(while: \.isNumber)) ?? 0
        if division.isEmpty {
            do throws(HoldfastError) {
                let table = try await client.partitions(of: group).table()
                let uses = [false, true].map { GroupUse(topic: name, division: "", hasKey: $0) }
                let isOwn =
                    table.routes.settings.consumers.map { $0.topic == name && $0.suffix.isEmpty }
                    ?? uses.contains { $0.other(in: table) == nil }
                if isOwn { count = table.count }
            } catch {
                guard [.notFound, .invalid].contains(error.kind) else { throw error }
            }
        }
        let names = Set(known.map(\.consumer))
        return (0..<min(count, GroupUse.partitionsMax)).compactMap { number in
            var position = ConsumerPosition()
            position.consumer = "\(group)/\(number)\(division)"
            return names.contains(position.consumer) ? nil : position
        }
    }

    /// Writes a position, and retries with a higher token: another process may have taken over since the read, and
    /// stored its own.
    private func overwrite(_ request: CommitRequest, evicts: Bool) async throws(HoldfastError) {
        var (request, retries, isStored) = (request, 8, false)
        while true {
            do throws(HoldfastError) {
                _ = try await client.write(.topicsCommit, request)
                // A successor with this very token may have read the old position, and is not evicted. One that claims the position
                // after this write reads the new one, so a second write is always enough.
                guard evicts, !isStored, await mayHaveHolder(request.consumer, token: request.token) else { return }
                (request.token, isStored) = (request.token + 1, true)
            } catch {
                var error = error
                if isStored, error.code != .staleToken { error.outcome = .unknown }
                guard error.code == .staleToken, request.change != .forget, let token = error.current,
                    token > request.token
                else { throw error }
                guard !isStored else { return }
                guard retries > 0 else { throw error }
                (request.token, retries) = (token + 1, retries - 1)
            }
        }
    }

    /// Whether the holder of the consumer's lock has this token, or that cannot be read.
    private func mayHaveHolder(_ consumer: String, token: Int64) async -> Bool {
        var request = DescribeLockRequest()
        request.name = lockName(of: consumer)
        do throws(HoldfastError) {
            return try await client.withoutPrefix.read(.locksDescribe, request).places.first?.token == token
        } catch {
            return error.kind != .notFound && error.kind != .invalid
        }
    }

    /// The token with which a reader that stores no token of its own can continue a consumer whose commits were fenced.
    ///
    /// - Throws: ``HoldfastError/Code/taken`` while a worker that has stored its token runs the consumer.
    func tokenToContinue(_ consumer: String, holdsLock: Bool) async throws(HoldfastError) -> Int64 {
        let tokens = FencingContext.current.tokens
        let topic = try await client.unlessRejected { () throws(HoldfastError) in try await description() }
        guard let position = topic?.consumers.first(where: { $0.consumer.utf8.elementsEqual(consumer.utf8) }),
            position.token > 0, !tokens.contains(where: { $0.number == position.token }),
            let isRunning = try await isRunningIfVisible(position, upToToken: holdsLock ? 0 : position.token)
        else { return 0 }
        guard !isRunning else {
            throw HoldfastError(.taken, .notApplied, "another process is running consumer \(consumer) of topic \(name)")
        }
        return position.token
    }

    /// Nil if this user may not find out.
    private func isRunningIfVisible(_ position: ConsumerPosition, upToToken limit: Int64 = .max)
        async throws(HoldfastError) -> Bool?
    {
        do throws(HoldfastError) { return try await isRunning(position, upToToken: limit) } catch {
            guard error.kind == .permissionDenied else { throw error }
            return nil
        }
    }

    /// Whether a process holds the lock or the partition of a consumer.
    ///
    /// - Parameter limit: a holder of the lock with a higher token does not count.
    private func isRunning(_ position: ConsumerPosition, upToToken limit: Int64 = .max)
        async throws(HoldfastError) -> Bool
    {
        let (consumer, client) = (position.consumer, client.withoutPrefix)
        guard position.token > 0 else { return false }
        var request = DescribeLockRequest()
        request.name = lockName(of: consumer)
        do throws(HoldfastError) {
            let holder = try await client.read(.locksDescribe, request).places.first
            if let holder, holder.token <= limit { return true }
            let group = String(consumer.prefix { $0 != "/" })
            guard Self.division(of: consumer, in: group) != nil,
                let number = Int(consumer.dropFirst(group.count + 1).prefix(while: \.isNumber))
            else { return false }
            let table = try await client.partitions(of: group).table()
            return number < table.count && table[number].owner != nil && !GroupUse.isOfOtherTopic(than: name, table)
        } catch {
            guard [.notFound, .invalid].contains(error.kind) else { throw error }
            return false
        }
    }
}
