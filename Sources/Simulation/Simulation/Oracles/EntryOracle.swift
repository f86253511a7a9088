internal import Bytes
internal import Raft

/// Every entry that any member ever wrote. The same index and term must always mean the same entry (S3).
struct EntryOracle {
    struct Entry {
        var term: UInt64
        var kind: UInt8
        var stamp: UInt64
        var payload: [UInt8]
        fileprivate var hash: UInt64
    }

    private var places: [[Entry]] = []

    /// Records an entry. Returns whether it equals the one already recorded for this index and term.
    mutating func wrote(index: UInt64, term: UInt64, kind: UInt8, stamp: UInt64, payload: UnsafeRawBufferPointer)
        -> Bool
    {
        let slot = Int(index)
        while places.count <= slot { places.append([]) }
        var hash = StableHash()
        hash.add(payload)
        hash.add(stamp)
        hash.add(UInt64(kind))
        for entry in places[slot] where entry.term == term { return entry.hash == hash.value }
        places[slot].append(
            Entry(term: term, kind: kind, stamp: stamp, payload: [UInt8](payload), hash: hash.value))
        return true
    }

    /// The entry with this index and term, if any member ever wrote it.
    func entry(index: UInt64, term: UInt64) -> Entry? {
        guard index < UInt64(places.count) else { return nil }
        return places[Int(index)].first { $0.term == term }
    }
}

extension EntryOracle.Entry {
    init(_ entry: Raft.Entry) {
        self.init(
            term: entry.term.number, kind: entry.kind.rawValue, stamp: entry.stamp.nanoseconds, payload: entry.payload,
            hash: 0)
    }
}
