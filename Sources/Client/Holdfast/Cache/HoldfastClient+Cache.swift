internal import EtcdAPI

extension HoldfastClient {
    /// Keeps a local copy of keys up to date while `body` runs. If no member is reachable, it waits for one before `body` begins, unless it has a file.
    ///
    /// If changes are compacted before the cache has read them, or the cluster is restored or set back, it reads all keys again.
    /// The listener then gets the differences. A cancellation ends the updates, even if `body` continues.
    ///
    /// - Parameters:
    ///   - path: a file in which the cache is saved, at most once a second. If the cluster does not respond within a second, `body` begins with
    ///     the keys of this file: see ``KeyCache/age``. When the cluster is back they are read again, and the listener gets the differences.
    ///   - listener: called for each change, when the cache already contains it.
    @discardableResult
    public func withCache<Success: Sendable>(
        of range: KeyRange, savedIn path: String? = nil,
        onChange listener: @escaping @Sendable (WatchEvent) async -> Void = { _ in },
        _ body: @escaping @Sendable (KeyCache) async throws -> Success
    ) async throws -> Success {
        let file = path.map { CacheFile($0, of: absolute(range), prefix: prefix, configuration) }
        let cache = try await openCache(of: range, file)
        defer { file?.saveOrLog(cache.current) }
        return try await run {
            try await body(cache)
        } beside: {
            async let _ = file?.keepSaving(cache)
            try await update(cache, range, listener)
        }
    }

    private func openCache(of range: KeyRange, _ file: CacheFile?) async throws(HoldfastError) -> KeyCache {
        let (cache, saved) = (KeyCache(), try file?.load())
        if let saved {
            do throws(HoldfastError) {
                guard await responds(within: .seconds(1), range) else { return KeyCache(saved) }
                _ = try await fill(cache, range)
            } catch {
                guard error.isOutage else { throw error }
                return KeyCache(saved)
            }
        } else {
            _ = try await whenAvailable { () throws(HoldfastError) in try await fill(cache, range) }
        }
        // Save now, so that an unwritable file is noticed at the start and not in the next outage.
        try file?.save(cache.current)
        return cache
    }

    /// Whether the cluster responds in time, even with an error. This uses a timer of its own, because the timeout of a
    /// request does not include the login before it.
    private func responds(within time: Duration, _ range: KeyRange) async -> Bool {
        await withTaskGroup(of: Bool.self) { race in
            race.addTask {
                do throws(HoldfastError) {
                    _ = try await currentRevision(readableIn: range)
                    return true
                } catch {
                    return error.kind != .unavailable
                }
            }
            race.addTask { (try? await HoldfastClock().sleep(for: time)) == nil }
            defer { race.cancelAll() }
            return await race.next() ?? false
        }
    }

    private func fill(_ cache: KeyCache, _ range: KeyRange) async throws(HoldfastError) -> [WatchEvent] {
        let (time, found) = (KeyCache.now, try await listWithReader(range))
        return cache.replace(with: found.keys, at: found.source.reader, readAt: time)
    }

    private func update(_ cache: KeyCache, _ range: KeyRange, _ listener: (WatchEvent) async -> Void) async throws {
        var isBehind = cache.isFromFile
        var (backoff, hasWarned) = (Backoff(), false)
        while true {
            do {
                if isBehind { for change in try await fill(cache, range) { await listener(change) } }
                isBehind = false
                try await reading(cache.current.cursor).withWatch(of: range, after: cache.revision) { changes in
                    async let _ = checkAge(of: cache, range, changes)
                    for try await batch in changes {
                        cache.take(batch)
                        for change in batch.events { await listener(change) }
                    }
                }
                isBehind = true
            } catch let error as HoldfastError {
                guard error.code == .compacted || error.isPassing else { throw error }
                isBehind = isBehind || error.code == .compacted || error.isQuota
                if error.isQuota, !hasWarned {
                    configuration.log(
                        .warning, "a cache reads its keys repeatedly until it may watch", ["reason": error.message])
                    hasWarned = true
                }
                // The cache keeps its contents until a member is reachable again.
                if error.isPassing { try await backoff.pause() }
            }
        }
    }

    /// Updates the age of the cache by linearizable reads. A watch without events does not prove that the cache is
    /// current, because its member may be cut off from the others.
    private func checkAge(of cache: KeyCache, _ range: KeyRange, _ changes: WatchEvents) async throws {
        while true {
            try await HoldfastClock().sleep(for: .seconds(5))
            let time = KeyCache.now
            guard changes.reader.trustsRequestedProgress else {
                if let revision = try? await lastChange(of: range, since: cache.current) {
                    cache.expect(revision, readAt: time)
                }
                continue
            }
            guard let revision = try? await currentRevision(readableIn: range) else { continue }
            cache.expect(revision, readAt: time)
            if cache.revision < revision { changes.requestProgress() }
        }
    }

    /// Returns the revision of the newest key in the range, or that of the cache if no key is newer. Nil if the range
    /// and the cache differ in their number of keys.
    private func lastChange(of range: KeyRange, since cached: KeyCache.Contents) async throws -> Revision? {
        var request = RangeRequest(key: range.start, rangeEnd: range.end)
        (request.minModRevision, request.keysOnly) = (cached.revision.number + 1, true)
        let found: RangeResponse = try await read(.kvRange, request)
        return found.count == cached.keys.count
            ? Revision(found.kvs.map(\.modRevision).max() ?? cached.revision.number) : nil
    }
}
