internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC

/// The first site of one attempt. Every read sends a cursor, so it fails unless the first site continues what was read before.
///
/// Each watch has a cursor of its own. ``confirm()`` makes the one of the other reads cover them all, and the second site stores that one.
final class MirrorSource {
    /// A history ID that no cluster has. A mirror stores it once the revision of an etcd has fallen, so that later runs fail even if the revision rises again.
    static let lostHistory = UInt64.max

    private let plain: HoldfastClient
    private let prefix: [UInt8]
    private(set) var cursor = ReaderCursor()
    private var watches: [ReaderCursor] = []
    private(set) var clusterID: UInt64 = 0
    /// Nil for etcd.
    private(set) var time: TimeResponse? = TimeResponse()
    private var etcdHolds = EtcdHolds()

    /// For how long a takeover must wait for the holders of the first site.
    var longestHoldMilliseconds: UInt64 { time?.longestHoldMilliseconds ?? etcdHolds.longestMilliseconds }

    init(_ client: HoldfastClient, prefix: [UInt8]) { (plain, self.prefix) = (client, prefix) }

    static func ranges(withPrefix prefix: [UInt8]) -> [Holdfast.KeyRange] {
        prefix.isEmpty ? [.prefix(Key(SystemKeyspace.prefix)), .all] : [.prefix(Key(prefix))]
    }

    var client: HoldfastClient { plain.reading(cursor) }

    /// For one watch.
    func makeWatchClient() -> HoldfastClient {
        let own = cursor.copy()
        watches.append(own)
        return plain.reading(own)
    }

    /// Fails unless the first site continues this copy.
    func resume(_ copy: MigrationResponse) async throws {
        guard copy.sourceHistory != Self.lostHistory else { throw MirrorError.sourceDiffers }
        cursor = copy.sourceCursor
        try await position()
        // A server without cursors cannot check that of a member.
        guard !cursor.isOwn || clusterID == copy.source else { throw MirrorError.sourceDiffers }
    }

    /// Reads the time, and makes ``cursor`` cover everything that the watches have delivered.
    func confirm() async throws {
        do throws(HoldfastError) {
            if time != nil { time = try await client.ask(.operationsTime, TimeRequest()) }
        } catch {
            guard error.code == .unsupported else { throw error }
            time = nil
        }
        // Any member that has reached the cursor can return the time, so that response may be older than the watches.
        if time == nil || cursor.isOwn || !watches.allSatisfy(cursor.covers) { try await position() }
        // Check the watches' cursors too: if the first site had lost their changes before the read above, it still lacks them.
        for watch in watches where !cursor.covers(watch) { _ = try await header(from: plain.reading(watch.copy())) }
    }

    /// The latest revision.
    @discardableResult
    func position() async throws -> MVCC.Revision {
        let header = try await header(from: client)
        defer { clusterID = header.clusterID }
        // After a move from etcd, the next attempt watches the registries and reads the time too.
        guard clusterID == 0 || clusterID == header.clusterID else {
            throw HoldfastError(.unavailable, .notApplied, "the first site was moved")
        }
        return MVCC.Revision(header.revision)
    }

    /// Makes ``longestHoldMilliseconds`` cover the holds among these versions. Returns whether it has risen.
    func noteHolds(in versions: [StoredVersion]) async throws -> Bool {
        guard time == nil else { return false }
        let before = longestHoldMilliseconds
        try await etcdHolds.note(versions, of: plain)
        return longestHoldMilliseconds > before
    }

    /// The leases of the keys with a TTL among these versions, in one call. No lease may have ended at `revision`.
    func keyLeases(of versions: [StoredVersion], at revision: MVCC.Revision) async throws -> [KeyLease] {
        let leased = versions.map(\.keyValue).filter { $0.lease != .none && !SystemKeyspace.contains($0.key) }
        guard time != nil, !leased.isEmpty else { return [] }
        var request = MigrationLeasesRequest()
        (request.ids, request.revision) = (Set(leased.map(\.lease.rawValue)).sorted(), revision.number)
        return try await client.ask(.migrationLeases, request).leases.map {
            KeyLease(
                MVCC.LeaseID($0.id), TimeToLive(milliseconds: $0.ttlMilliseconds), deadline: $0.deadlineNanoseconds)
        }
    }

    /// After a read has failed for its cursor: whether only the revision shows that, so that a later run might miss it.
    func hasOnlyLowerRevision() async -> Bool {
        cursor.isOwn ? (try? await header(from: plain))?.clusterID == clusterID : false
    }

    private func header(from client: HoldfastClient) async throws -> ResponseHeader {
        var request = RangeRequest(key: prefix.isEmpty ? [0] : prefix)
        request.countOnly = true
        let response: RangeResponse = try await client.ask(.kvRange, request)
        return response.header ?? ResponseHeader()
    }
}

extension MigrationResponse {
    /// The cursor of a mirror's copy. One of 0.3.0 may have only a history, or for etcd nothing.
    var sourceCursor: ReaderCursor {
        guard sourceBookmark.isEmpty else { return ReaderCursor(sourceBookmark) }
        guard sourceHistory == 0 else { return ReaderCursor(history: sourceHistory) }
        return ReaderCursor("0-\(String(source, radix: 16))-\(revision)")
    }
}

extension ReaderCursor {
    /// True if the other one is an earlier revision of the same timeline. Otherwise only a member can tell.
    fileprivate func covers(_ other: ReaderCursor) -> Bool {
        let (own, other) = (text.split(separator: "-"), other.text.split(separator: "-"))
        guard own.count > 2, other.count > 2, own[..<2] == other[..<2] else { return false }
        return Int64(own[2]) ?? 0 >= Int64(other[2]) ?? .max
    }
}
