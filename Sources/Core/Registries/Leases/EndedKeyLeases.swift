internal import Bytes
public import MVCC

/// What another cluster needs to continue a lease with ``Lease/endsWithKeys``.
public struct KeyLease: Hashable, Sendable {
    public var id: LeaseID
    public var timeToLive: TimeToLive
    /// In nanoseconds of the time of the cluster that has granted it.
    public var deadline: UInt64

    public init(_ id: LeaseID, _ timeToLive: TimeToLive, deadline: UInt64) {
        (self.id, self.timeToLive, self.deadline) = (id, timeToLive, deadline)
    }

    /// ID (8 bytes) · time to live in ms (varint) · deadline (8 bytes)
    package func encode(to bytes: inout [UInt8]) {
        bytes.appendBigEndian(id.rawValue)
        bytes.appendVarint(timeToLive.milliseconds)
        bytes.appendBigEndian(deadline)
    }

    package init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        self.init(try reader.lease(), try reader.timeToLive(), deadline: try reader.bigEndian(UInt64.self))
    }
}

/// The leases with ``Lease/endsWithKeys`` that have ended, for as long as the history has versions of their keys.
///
/// A mirror reads a version after it was written, and its key may have been written again by then.
public struct EndedKeyLeases: Sendable {
    private struct Entry: Sendable {
        var lease: KeyLease
        var revision: Revision
        var time: UInt64
    }

    /// A mirror may have received a version just before it was compacted.
    private static let nanosecondsKeptMin: UInt64 = 10_000_000_000

    /// Empty until the first lease ends. Each is in the order of the ends.
    private var shards: [[Entry]] = []
    private var oldest: (revision: Revision, time: UInt64)?
    private(set) var count = 0
    /// Every lease that has ended after this revision is known.
    public private(set) var forgottenThrough = Revision.zero

    /// An array has room for up to twice its entries.
    var memoryBytes: Int { 2 * MemoryLayout<Entry>.stride * count }

    subscript(id: LeaseID) -> KeyLease? {
        shards.isEmpty ? nil : shards[LeaseTable.shard(of: id)].last { $0.lease.id == id }?.lease
    }

    mutating func add(_ lease: KeyLease, endedAt revision: Revision, time: UInt64) {
        if shards.isEmpty { shards = Array(repeating: [], count: LeaseTable.shardCount) }
        shards[LeaseTable.shard(of: lease.id)].append(Entry(lease: lease, revision: revision, time: time))
        count += 1
        oldest = earlier(oldest ?? (revision, time), (revision, time))
    }

    /// Removes the leases that no read at `compacted` or later can see.
    mutating func forget(through compacted: Revision, at time: UInt64) {
        let limit = time - min(time, Self.nanosecondsKeptMin)
        // Waiting twice as long removes many at once.
        guard let first = oldest, first.revision <= compacted, first.time < limit - min(limit, Self.nanosecondsKeptMin)
        else { return }
        oldest = nil
        for index in shards.indices {
            let kept = shards[index].drop { $0.revision <= compacted && $0.time < limit }
            if let next = kept.first.map({ ($0.revision, $0.time) }) { oldest = earlier(oldest ?? next, next) }
            guard kept.startIndex > 0 else { continue }
            forgottenThrough = max(forgottenThrough, shards[index][kept.startIndex - 1].revision)
            count -= kept.startIndex
            shards[index] = Array(kept)
        }
    }
}

private func earlier(_ one: (Revision, UInt64), _ other: (Revision, UInt64)) -> (Revision, UInt64) {
    one < other ? one : other
}

/// A section of a snapshot: `forgottenThrough`, then for each entry of a shard: lease · revision (varint) · time (8 bytes).
extension EndedKeyLeases {
    /// The section of the next shard that has entries; nil after the last. The first shard also has one for `forgottenThrough` alone.
    package func encode(from next: inout Int) -> [UInt8]? {
        while next < LeaseTable.shardCount, count > 0 || forgottenThrough > .zero {
            let entries = shards.isEmpty ? [] : shards[next]
            next += 1
            guard next == 1 || !entries.isEmpty else { continue }
            var bytes: [UInt8] = []
            bytes.appendVarint(UInt64(forgottenThrough.number))
            for entry in entries {
                entry.lease.encode(to: &bytes)
                bytes.appendVarint(UInt64(entry.revision.number))
                bytes.appendBigEndian(entry.time)
            }
            return bytes
        }
        return nil
    }

    package mutating func read(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        forgottenThrough = try reader.revision(atLeast: .zero)
        while !reader.cursor.isAtEnd {
            add(
                try KeyLease(&reader), endedAt: try reader.revision(atLeast: .initial),
                time: try reader.bigEndian(UInt64.self))
        }
    }
}
