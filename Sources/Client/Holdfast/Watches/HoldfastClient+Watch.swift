internal import ClientCore
internal import EtcdAPI
internal import HoldfastAPI

extension HoldfastClient {
    /// Delivers changes of keys while `body` runs. If no member is reachable, it waits for one before `body` begins.
    ///
    /// - Parameters:
    ///   - revision: the watch starts after this revision, such as that of a ``Read``. If nil, it starts now, before `body` runs.
    ///   - withPrevious: whether each event contains the key as it was before.
    @discardableResult
    public func withWatch<Result>(
        of range: KeyRange, after revision: Revision? = nil, withPrevious: Bool = false,
        isolation: isolated (any Actor)? = #isolation, _ body: (WatchEvents) async throws -> Result
    ) async throws -> Result {
        try await withWatch(of: range, after: revision, withPrevious: withPrevious, fields: [], body)
    }

    /// - Parameters:
    ///   - fields: metadata of the call.
    ///   - isSpare: see ``SpareWatches``.
    func withWatch<Result>(
        of range: KeyRange, after revision: Revision?, withPrevious: Bool = false,
        fields: [(name: String, value: String)], isSpare: Bool = false,
        isolation: isolated (any Actor)? = #isolation,
        _ body: (WatchEvents) async throws -> Result
    ) async throws -> Result {
        let client = withReader
        let current = revision == nil ? try await client.currentRevision(toWatch: range) : 0
        let range = absolute(range)
        let course = WatchProgress(
            key: range.start, rangeEnd: range.end, from: revision?.next.number ?? 0, current: current,
            withPrevious: withPrevious
        )
        let reader = WatchReader(client, course, fields: fields, isSpare: isSpare)
        let number = isSpare ? try runtime.spareWatches.add { reader.stream.end(with: $0) } : nil
        defer {
            if let number { runtime.spareWatches.remove(number) }
            reader.end()
        }
        try await reader.begin()
        return try await body(WatchEvents(reader: reader))
    }

    /// Reads the revision at which a watch must start. A member would start it at its own revision, which may be older
    /// than an acknowledged write.
    private func currentRevision(toWatch range: KeyRange) async throws(HoldfastError) -> Int64 {
        var request = RangeRequest(key: range.start.isEmpty ? [0] : range.start)
        request.countOnly = true
        return try await unlessRejected { () throws(HoldfastError) -> Int64 in
            try await read(.kvRange, request, fields: [(LearnerRead.field, "1")]).header?.revision ?? 0
        } ?? 0
    }

    /// Reads keys, and then delivers every later change, for example to maintain a cache.
    @discardableResult
    public func withListAndWatch<Result>(
        of range: KeyRange, isolation: isolated (any Actor)? = #isolation,
        _ body: (Read<[KeyValue]>, WatchEvents) async throws -> Result
    ) async throws -> Result {
        let (snapshot, source) = try await whenAvailable { () throws(HoldfastError) in try await listWithReader(range) }
        return try await source.withWatch(of: range, after: snapshot.revision) { changes in
            try await body(snapshot, changes)
        }
    }

    /// Waits for a matching change after a read. Returns false if the caller has to read again: the changes since then were compacted,
    /// a quota has rejected a watch of this client, or the watch has resumed, perhaps in a cluster that has lost that revision.
    @discardableResult
    func waitForChange(
        of range: KeyRange, after revision: Revision,
        where matches: (WatchEvent) -> Bool = { _ in true }
    ) async throws -> Bool {
        do {
            return try await withWatch(of: range, after: revision, fields: [], isSpare: true) { changes in
                while let batch = try await changes.nextUnlessResumed() {
                    if batch.events.contains(where: matches) { return true }
                }
                throw HoldfastError(.compacted, .notApplied, "the watch has resumed")
            }
        } catch let error as HoldfastError where error.code == .compacted {
            return false
        } catch let error as HoldfastError where error.isQuota {
            try await pause(for: .seconds(1))
            return false
        }
    }
}
