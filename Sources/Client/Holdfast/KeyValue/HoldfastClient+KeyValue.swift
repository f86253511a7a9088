internal import EtcdAPI
internal import HoldfastAPI

extension HoldfastClient {
    /// Reads a key. The content is nil if the key does not exist.
    ///
    /// - Parameter revision: reads an earlier state of the store. Fails with ``HoldfastError/Code/compacted`` if it is no longer available.
    public func get(
        _ key: Key, at revision: Revision? = nil, _ consistency: Consistency = .linearizable
    ) async throws(HoldfastError) -> Read<KeyValue?> {
        let found = try await list(.key(key), at: revision, consistency)
        return Read(found.content.first, at: found.revision)
    }

    /// Reads keys in ascending order.
    ///
    /// - Parameters:
    ///   - limit: 0 is no limit, as in etcd; otherwise the maximum number of keys. To read more, start after the last key, at the same revision.
    ///   - revision: reads an earlier state of the store. Fails with ``HoldfastError/Code/compacted`` if it is no longer available.
    ///   - withValues: whether to return values. Without them ``KeyValue/value`` is empty, and etcd 3.7 also omits ``KeyValue/lease``.
    public func list(
        _ range: KeyRange, limit: Int? = nil, at revision: Revision? = nil, withValues: Bool = true,
        _ consistency: Consistency = .linearizable
    ) async throws(HoldfastError) -> Read<[KeyValue]> {
        var request = RangeRequest(key: range.start, rangeEnd: range.end)
        request.limit = Int64(limit ?? 0)
        request.revision = revision?.number ?? 0
        request.keysOnly = !withValues
        let response = consistency == .local ? try await readLocally(request) : try await read(.kvRange, request)
        return Read(response.kvs.map(KeyValue.init), at: revision ?? self.revision(response.header))
    }

    /// Makes a local read. If no member has the last revision that this client saw, the members may lag, or the cluster
    /// may have been set back. A linearizable read distinguishes the two cases.
    private func readLocally(_ request: RangeRequest) async throws(HoldfastError) -> RangeResponse {
        let (seen, timeout) = (runtime.lastSeen, configuration.requestTimeout)
        var local = request
        local.serializable = true
        do throws(HoldfastError) {
            return try await read(.kvRange, local, minRevision: seen, within: timeout / 2)
        } catch {
            guard error.kind == .unavailable else { throw error }
        }
        let deadline = clock.now + timeout / 2
        let current = try? await read(.kvRange, request, within: timeout / 8)
        guard let current else { return try await read(.kvRange, local, minRevision: seen, within: deadline - .now) }
        guard revision(current.header) < seen else { return current }
        runtime.forget(seen)
        // Read again, to record the revision of the writes that other tasks have made meanwhile.
        return try await read(.kvRange, request, within: deadline - .now)
    }

    /// Counts keys.
    ///
    /// - Parameter revision: counts in an earlier state of the store. Fails with ``HoldfastError/Code/compacted`` if it is no longer available.
    public func count(_ range: KeyRange, at revision: Revision? = nil) async throws(HoldfastError) -> Read<Int> {
        var request = RangeRequest(key: range.start, rangeEnd: range.end)
        request.countOnly = true
        request.revision = revision?.number ?? 0
        let response: RangeResponse = try await read(.kvRange, request)
        return Read(Int(response.count), at: revision ?? self.revision(response.header))
    }

    /// Sets the value of a key.
    ///
    /// - Parameters:
    ///   - lease: attaches the key to a lease. The key is deleted when the lease ends.
    ///   - id: a retry with this ID changes nothing, and returns the result of the first write.
    /// - Returns: the revision of the store with the new value.
    @discardableResult
    public func put(_ key: Key, _ value: Value, lease: LeaseID? = nil, id: RequestID? = nil) async throws(HoldfastError)
        -> Revision
    {
        let request = PutRequest(key: key.bytes, value: value.bytes, lease: lease?.number ?? 0)
        let response: PutResponse = try await write(.kvPut, request, id: id)
        return revision(response.header)
    }

    /// Sets the value of a key that is deleted after a time. The next write of the key replaces the time, or removes it.
    ///
    /// The key gets a lease of its own, which ends when the key is deleted or replaced. etcd does not support it.
    ///
    /// - Parameter timeToLive: it is raised to the shortest TTL of a lease, which is 2 seconds by default.
    @discardableResult
    public func put(_ key: Key, _ value: Value, timeToLive: Duration, id: RequestID? = nil) async throws(HoldfastError)
        -> Revision
    {
        guard timeToLive > .zero else {
            throw HoldfastError(.invalidArgument, .notApplied, "a key cannot live for \(timeToLive)")
        }
        var request = PutWithTTLRequest()
        (request.key, request.value) = (absolute(key).bytes, value.bytes)
        request.ttlMilliseconds = timeToLive.wholeMilliseconds
        return revision(try await write(.keysPutWithTTL, request, id: id).header)
    }

    /// Deletes keys. A string literal means a single key; use ``KeyRange/prefix(_:)`` for several.
    ///
    /// - Returns: the number of deleted keys.
    @discardableResult
    public func delete(_ range: KeyRange, id: RequestID? = nil) async throws(HoldfastError) -> Read<Int> {
        let response: DeleteRangeResponse = try await write(
            .kvDeleteRange, DeleteRangeRequest(key: range.start, rangeEnd: range.end), id: id)
        return Read(Int(response.deleted), at: revision(response.header))
    }

    /// Sets the value of a key only if the key is as expected, in one atomic step.
    @discardableResult
    public func compareAndSet(
        _ key: Key, expected: Expectation, to value: Value, lease: LeaseID? = nil, id: RequestID? = nil
    ) async throws(HoldfastError) -> CompareAndSetOutcome {
        let outcome = try await transaction(id: id) {
            switch expected {
            case .missing: $0.when(.missing(key))
            case .revision(let revision): $0.when(.revision(key, equals: revision))
            case .value(let value): $0.when(.value(key, equals: value))
            }
            $0.then { $0.put(key, value, lease: lease) }
            $0.otherwise { $0.get(.key(key)) }
        }
        switch outcome {
        case .succeeded(let revision, _): return .set(revision)
        case .otherwise(_, let responses):
            guard case .get(let found)? = responses.first else { return .otherwise(nil) }
            return .otherwise(found.first)
        }
    }

    /// Deletes the history before a revision. Reads and watches that need it fail from then on.
    public func compact(to revision: Revision) async throws(HoldfastError) {
        _ = try await write(.kvCompact, CompactionRequest(revision: revision.number))
    }
}
