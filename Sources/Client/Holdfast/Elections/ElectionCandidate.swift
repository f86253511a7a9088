#if Mutations
    internal import Mutations
#endif

internal import EtcdAPI

/// A candidate in an election: a key below the election's name, attached to the session's lease. The oldest candidate leads.
///
/// etcd's own clients use the same keys, so both can take part in one election. Keys with a further slash belong to other elections.
struct ElectionCandidate {
    let session: Session
    let election: Key
    /// Whether this is for a lock. Other keys can exist below a lock's name, so only keys that are named after their lease count as candidates.
    var isLock = false

    var key: Key { Self.key(of: session.lease, in: election) }

    private static func key(of lease: LeaseID, in election: Key) -> Key {
        Key(candidates(of: election).bytes + Array("\(lease)".utf8))
    }

    /// etcd writes a negative ID with a sign.
    static func isNamedAfterLease(_ found: KeyValue, in election: Key) -> Bool {
        guard let lease = found.lease else { return false }
        return found.key == key(of: lease, in: election)
            || found.key.bytes == candidates(of: election).bytes + String(lease.number, radix: 16).utf8
    }

    static func candidates(of election: Key) -> Key { Key(election.bytes + [UInt8(ascii: "/")]) }

    /// Creates the candidate's key, and returns its create revision.
    func enter(_ value: Value) async throws(HoldfastError) -> Revision { try await session.attach(key, value) }

    /// The fencing token of this candidate, if it has entered at this revision.
    func token(_ entered: Revision) -> FencingToken {
        FencingToken("lock", session.client.absolute(election).bytes, entered.number)
    }

    /// Rejects a candidate inside the leadership that it would wait for.
    func checkWaiting(isBounded: Bool = false, _ name: String) async throws(HoldfastError) {
        try await session.client.checkWaiting(
            for: token(Revision(0)), isExclusive: true, isBounded: isBounded, name)
    }

    /// Waits until all earlier candidates have left.
    ///
    /// - Throws: ``HoldfastError/Code/sessionExpired`` if this candidate's key was deleted: a later candidate may have won.
    func win(since entered: Revision) async throws {
        let client = session.client
        while let before = try await last(before: entered) {
            let hasLeft = try await client.waitForChange(
                of: .key(before.content.key), after: before.revision, where: \.isDeletion)
            if hasLeft { continue }
            #if Mutations
                if hasMutation(.candidateWinsAtResume) { break }
            #endif
        }
        guard try await client.get(key).content?.created == entered else {
            throw HoldfastError(
                .sessionExpired, .notApplied,
                "this client's key in the queue of \(election) was deleted: another client may hold it")
        }
    }

    func win(since entered: Revision, within time: Duration?) async throws {
        guard let time else { return try await win(since: entered) }
        try await withThrowingTaskGroup(of: Void.self) { race in
            race.addTask { try await win(since: entered) }
            race.addTask {
                try await HoldfastClock().sleep(for: time)
                throw HoldfastError(.timedOut, .notApplied, "did not get \(election) in time")
            }
            defer { race.cancelAll() }
            _ = try await race.next()
        }
    }

    /// Returns an error once this candidate's key is gone.
    func loss(since entered: Revision, of name: String) async -> HoldfastError? {
        await session.client.lossOfEntry(key, of: name) { $0.created == entered }
    }

    /// Leaves the election, and resigns if this candidate leads.
    func leave(since entered: Revision) async { await session.giveUp(key, created: entered) }

    /// The condition that this candidate's key still exists.
    func condition(since entered: Revision) -> Transaction.Condition {
        .comparison(Transaction.Comparison(session.client.absolute(key), .equal, .created(entered)))
    }

    /// The latest candidate that entered before a revision; nil if there is none.
    func last(before entered: Revision) async throws(HoldfastError) -> Read<KeyValue>? {
        var request = Self.range(of: election)
        request.sortOrder = .descend
        request.maxCreateRevision = entered.number - 1
        // Read the values too: etcd 3.7 omits the lease from results without values.
        let before = try await Self.read(request, limit: isLock ? 0 : 1, of: election, session.client)
        let last = before.content.first { place in !isLock || Self.isNamedAfterLease(place, in: election) }
        guard let last else { return nil }
        guard last.lease != nil else {
            throw HoldfastError(
                .failedPrecondition, .notApplied,
                "key \(last.key) has no lease and blocks \(election): delete it if no client uses it"
            )
        }
        return Read(last, at: before.revision)
    }

    /// The keys of the first candidates, beginning with the leader's.
    static func queue(of election: Key, limit: Int64, _ client: HoldfastClient) async throws(HoldfastError)
        -> [KeyValue]
    {
        var request = range(of: election)
        request.sortOrder = .ascend
        return try await read(request, limit: limit, of: election, client).content
    }

    private static func range(of election: Key) -> RangeRequest {
        let range = KeyRange.prefix(candidates(of: election))
        var request = RangeRequest(key: range.start, rangeEnd: range.end)
        request.sortTarget = .create
        return request
    }

    /// Returns the candidates, without the keys of elections with nested names.
    private static func read(
        _ request: RangeRequest, limit: Int64, of election: Key, _ client: HoldfastClient
    ) async throws(HoldfastError) -> Read<[KeyValue]> {
        func isNested(_ found: KeyValue) -> Bool {
            guard found.key.bytes.dropFirst(election.bytes.count + 1).contains(UInt8(ascii: "/")) else { return false }
            #if Mutations
                if hasMutation(.electionReadsNestedElections) { return false }
            #endif
            return true
        }
        var request = request
        request.limit = limit
        while true {
            let response: RangeResponse = try await client.read(.kvRange, request)
            let own = response.kvs.map(KeyValue.init).filter { !isNested($0) }.prefix(limit == 0 ? .max : Int(limit))
            guard response.more, own.count < limit else {
                return Read(Array(own), at: client.revision(response.header))
            }
            request.limit *= 32
        }
    }
}
