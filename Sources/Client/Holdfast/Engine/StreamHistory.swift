#if Mutations
    internal import Mutations
#endif
internal import EtcdAPI
internal import HoldfastAPI

/// The history in which a stream has its position. A cluster that is rebuilt at the same addresses uses the same revisions and offsets
/// for other data, so a stream that resumed there would skip some.
struct StreamHistory: Sendable {
    /// A restore or a takeover raises revisions above this, so it repeats none.
    private static let raisedRevisionsMin: Int64 = 1 << 50
    private static let attemptsWithoutID = 100

    private(set) var time: TimeResponse
    /// The header of the last response, if that is of an earlier term than the bookmark. It has waited, and may be lost since.
    private var overtaken: ResponseHeader?

    /// Nil for etcd, and if the member rejects the call.
    ///
    /// - Parameter revision: one that the member must have applied.
    init?(of client: HoldfastClient, after earlier: StreamHistory? = nil, at revision: Revision? = nil)
        async throws(HoldfastError)
    {
        do throws(HoldfastError) {
            time = try await client.time(for: earlier?.seen ?? TimeRequest(), at: revision)
        } catch {
            guard error.isOutage || error.kind == .cancelled else { return nil }
            throw error
        }
    }

    /// The cluster's history now, as compared with this one. It waits for a new cluster to name it.
    func present(of client: HoldfastClient) async throws(HoldfastError) -> StreamHistory {
        var now = try await StreamHistory(of: client, after: self) ?? self
        for _ in 0..<Self.attemptsWithoutID where hasID && !now.hasID {
            try await client.pause(for: .milliseconds(100))
            now = try await StreamHistory(of: client, after: self) ?? self
        }
        return now
    }

    /// Whether the cluster no longer has something that was read in this history.
    func isLost(in client: HoldfastClient) async throws(HoldfastError) -> Bool {
        guard hasID else { return false }
        return try await !present(of: client).continues(self)
    }

    /// How far the stream has come, for a member to compare.
    var seen: TimeRequest {
        var request = TimeRequest(bookmark: TimeRequest.bookmark(time.bookmark, of: time.history))
        if let header = overtaken ?? time.header {
            (request.revision, request.term) = (header.revision, header.raftTerm)
        }
        return request
    }

    /// False in the first moments of a cluster.
    var hasID: Bool { time.history != 0 }

    var revision: Revision { Revision(time.header?.revision ?? 0) }

    /// Whether a response may be of a later timeline than the bookmark.
    func isOutdated(by header: ResponseHeader) -> Bool {
        let term = time.bookmark.isEmpty ? time.header?.raftTerm ?? .max : time.bookmarkTerm
        return hasID && header.raftTerm > term && header.revision > revision.number
    }

    /// Records how far the stream has come in this history.
    mutating func advance(to reached: ResponseHeader?) {
        if let reached, reached.raftTerm > 0 { overtaken = reached.raftTerm < time.bookmarkTerm ? reached : nil }
        guard let reached, reached.revision > revision.number else { return }
        time.header?.revision = reached.revision
        time.header?.raftTerm = reached.raftTerm
    }

    /// Whether a later response of Time covers all that the stream has delivered.
    func isCovered(by later: TimeResponse) -> Bool {
        overtaken == nil && time.history == later.history
            && time.bookmark.split(separator: "-").dropLast() == later.bookmark.split(separator: "-").dropLast()
    }

    func continues(_ earlier: StreamHistory) -> Bool {
        guard earlier.hasID, time.history != earlier.time.history else { return !time.setBack }
        #if Mutations
            if hasMutation(.streamIgnoresHistory) { return true }
        #endif
        guard !time.setBack, !time.unrelated, time.mayHaveData(of: earlier.time.dataID) else { return false }
        if time.previousHistory == earlier.time.history {
            return time.continues(earlier.time.history, through: earlier.revision.number)
        }
        return revision >= earlier.revision && revision.number >= Self.raisedRevisionsMin
    }
}
