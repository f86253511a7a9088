internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import HoldfastAPI
internal import MVCC
internal import ServiceCore

/// Pages of lists of what one user may read. The work for a page does not depend on the size of the store.
struct Listings {
    static let rowsMax = 100
    /// A page of keys ends early when its keys have this many bytes.
    static let keyBytesMax = 256 << 10
    static let valueStartBytes = 120
    /// How many bytes of a record of the registry journal are listed. The web page needs them to decode the record.
    static let journalRecordBytes = 1_024
    /// The most leases or groups that one page examines, whether the user may read them or not.
    static let examinedMax = 1_000
    /// The keys of a lease with more than these are not examined.
    static let leaseKeysMax = 64

    @Indirect var state: CoordinationState
    let view: StoreView
    let times: RevisionTimes
    let now: UInt64
    let header: ResponseHeader
    private let principal: Principal?
    private let readable: [KeyRange]

    init(
        _ state: CoordinationState, for principal: Principal?, _ times: RevisionTimes, at now: UInt64,
        _ header: ResponseHeader
    ) throws(RequestError) {
        (self.state, view, self.principal) = (state, state.view, principal)
        (self.times, self.now, self.header) = (times, now, header)
        do throws(AuthError) { readable = try state.auth.readableRanges(principal) } catch { throw RequestError(error) }
    }

    func mayRead(_ range: KeyRange) -> Bool {
        state.auth.readError(range, principal) == nil && state.auth.consumerLockError(range, principal) == nil
    }

    func first(in range: KeyRange) -> MVCC.KeyValue? { try? view.range(RangeQuery(range, limit: 1)).keyValues.first }

    // MARK: Keys

    func keys(_ request: InspectRequest) -> KeyListing {
        var listing = KeyListing()
        listing.header = header
        var (rest, bytes) = (KeyRange.prefix(request.name).overlap(request.start), 0)
        while let range = rest, let found = readableParts(of: range).lazy.compactMap(first).first {
            guard listing.entries.count < Self.rowsMax, bytes < Self.keyBytesMax else {
                listing.next = found.key
                break
            }
            var entry = ListedKey()
            if !request.flat, let slash = found.key[request.name.count...].firstIndex(of: UInt8(ascii: "/")) {
                entry.key = Array(found.key[...slash])
                let folder = KeyRange.prefix(entry.key)
                entry.count = UInt64(readableParts(of: folder).reduce(0) { $0 + view.count($1) })
                rest = range.overlap(.from(folder.end))
            } else {
                (entry.key, entry.current) = (found.key, version(found))
                rest = range.overlap(.from(found.key + [0]))
            }
            bytes += entry.key.count
            listing.entries.append(entry)
        }
        return listing
    }

    /// A range that begins among the keys of the registries would read them, so it begins after them instead.
    func readableParts(of range: KeyRange) -> [KeyRange] {
        readable.compactMap { range.overlap($0) }.compactMap { part in
            SystemKeyspace.contains(part.key) ? part.overlap(.from(KeyRange.prefix(SystemKeyspace.prefix).end)) : part
        }
    }

    func history(_ request: InspectRequest) -> KeyHistory {
        var history = KeyHistory()
        (history.header, history.compacted) = (header, view.changesFloor(ofKeysLike: request.name).number)
        let through = request.number.map { Revision(Int64(clamping: $0)) } ?? view.revision
        let found = view.versions(of: request.name, through: through, atMost: Self.rowsMax + 1)
        history.versions = found.prefix(Self.rowsMax).map(version)
        if found.count > Self.rowsMax { history.next.appendBigEndian(found[Self.rowsMax].modified.number) }
        return history
    }

    func version(_ stored: MVCC.KeyValue) -> ListedVersion {
        var version = ListedVersion()
        (version.revision, version.version) = (stored.modified.number, stored.version)
        (version.lease, version.unixSeconds) = (stored.lease.rawValue, times[stored.modified])
        version.valueBytes = UInt64(stored.value.count)
        version.valueStart = Array(stored.value.prefix(Self.valueStartBytes))
        return version
    }

    // MARK: Leases

    /// In the order of the shards of the lease table. `next` is a shard and a position in it.
    func leases(_ request: InspectRequest) -> LeaseListing {
        var listing = LeaseListing()
        listing.header = header
        let (start, shards) = (request.number ?? 0, state.leases.shards)
        var examined = 0
        for shard in shards.indices.dropFirst(Int(start >> 32)) {
            let skipped = shard == start >> 32 ? Int(start & 0xFFFF_FFFF) : 0
            for (position, id) in shards[shard].keys.sorted().enumerated().dropFirst(skipped) {
                guard listing.leases.count < Self.rowsMax, examined < Self.examinedMax else {
                    listing.next.appendBigEndian(UInt64(shard) << 32 | UInt64(position))
                    return listing
                }
                examined += 1
                if let lease = lease(id) { listing.leases.append(lease) }
            }
        }
        return listing
    }

    /// Nil unless the user may read all keys of the lease.
    private func lease(_ id: MVCC.LeaseID) -> ListedLease? {
        let count = state.leases.attached.count(of: id)
        let keys = count <= Self.leaseKeysMax ? state.leases.attached.keys(of: id) : []
        let isVisible =
            count <= Self.leaseKeysMax
            ? state.auth.readError(attachedKeys: keys, principal) == nil : state.auth.adminError(principal) == nil
        guard isVisible, let lease = state.leases[id] else { return nil }
        var listed = ListedLease()
        (listed.id, listed.keyCount) = (id.rawValue, UInt64(count))
        listed.ttlMilliseconds = lease.timeToLive.nanoseconds / 1_000_000
        listed.remainingMilliseconds = (lease.deadline - min(now, lease.deadline)) / 1_000_000
        listed.keys = keys.prefix(3).map { Array($0.prefix(256)) }
        return listed
    }

    // MARK: Registries

    /// The names of a registry whose keys are `prefix`, a name, `end` and more.
    ///
    /// - Parameter hidden: names that begin with it are left out.
    func names(below prefix: [UInt8], endingWith end: UInt8, hiding hidden: [UInt8]? = nil, _ request: InspectRequest)
        -> (
            names: [[UInt8]], next: [UInt8]
        )
    {
        let wanted = KeyRange.prefix(prefix + request.name + (request.exact ? [end] : []))
        var (rest, names, examined) = (wanted.overlap(.from(prefix + request.from)), [[UInt8]](), 0)
        while let range = rest, let key = first(in: range)?.key {
            let name = Array(key.dropFirst(prefix.count).prefix { $0 != end })
            if let hidden, name.starts(with: hidden) {
                rest = range.overlap(.from(KeyRange.prefix(prefix + hidden).end))
                continue
            }
            guard names.count < Self.rowsMax, examined < Self.examinedMax else { return (names, name + [end]) }
            examined += 1
            let keys = KeyRange.prefix(prefix + name + [end])
            if mayRead(keys) { names.append(name) }
            rest = range.overlap(.from(keys.end))
        }
        return (names, [])
    }
}

extension InspectRequest {
    var start: KeyRange { from.isEmpty ? .all : .from(from) }

    /// `from` for lists that continue at a number.
    var number: UInt64? { from.count == 8 ? from.reduce(0) { $0 << 8 | UInt64($1) } : nil }
}
