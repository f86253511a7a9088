internal import EtcdAPI

/// A candidate in an election: a key below the election's name that is named after its lease. The oldest candidate is
/// the winner.
///
/// etcd's own clients use the same keys, for their locks too. Other keys below the name do not count.
struct ElectionCandidate {
    let session: Session
    let election: Key

    var key: Key { Key(Self.candidates(of: election).bytes + "\(session.lease)".utf8) }

    static func candidates(of election: Key) -> Key { Key(election.bytes + [UInt8(ascii: "/")]) }

    /// The fencing token of this candidate, if it has entered at this revision.
    func token(_ entered: Revision) -> FencingToken {
        FencingToken("lock", session.client.absolute(election).bytes, entered.number)
    }

    /// The latest candidate that entered before a revision; nil if there is none.
    func last(before entered: Revision) async throws(HoldfastError) -> Read<KeyValue>? {
        let before = try await Self.queue(of: election, limit: 1, before: entered, session.client)
        return before.content.first.map { Read($0, at: before.revision) }
    }

    /// The keys of the first candidates, beginning with the winner's.
    ///
    /// - Parameter entered: lists those before this revision instead, beginning with the latest.
    static func queue(of election: Key, limit: Int, before entered: Revision? = nil, _ client: HoldfastClient)
        async throws(HoldfastError) -> Read<[KeyValue]>
    {
        let prefix = candidates(of: election)
        // With the values: etcd 3.7 omits the lease from results without them.
        var request = RangeRequest(key: prefix.bytes, rangeEnd: KeyRange.prefix(prefix).end)
        (request.sortTarget, request.sortOrder) = (.create, entered == nil ? .ascend : .descend)
        (request.limit, request.maxCreateRevision) = (Int64(limit), entered.map { $0.number - 1 } ?? 0)
        while true {
            let response: RangeResponse = try await client.read(.kvRange, request)
            let own = response.kvs.map(KeyValue.init).filter { found in
                guard let lease = found.lease else { return false }
                // etcd writes a negative ID with a sign.
                return ["\(lease)", String(lease.number, radix: 16)].contains {
                    found.key.bytes == prefix.bytes + $0.utf8
                }
            }
            guard response.more, own.count < limit else {
                return Read(Array(own.prefix(limit)), at: client.revision(response.header))
            }
            request.limit *= 32
        }
    }
}

extension HoldfastError {
    static func deletedCandidate(_ election: Key) -> HoldfastError {
        HoldfastError(
            .sessionExpired, .notApplied,
            "this client's key in the queue of \(election) was deleted: another client may hold it")
    }
}
