/// The dynamic table of RFC 7541 §2.3.2, newest entry first, with a maximum accounted size.
///
///     arena:  [ dead │ oldest … newest │ free ]      names and values, concatenated
///     ring:   position of each entry in the arena
///
/// New entries are appended to the arena. When it is full, the bytes of the current entries move to its front. The arena has at
/// least twice the size that these may have, so moving costs less than one byte for each byte written.
struct DynamicTable: Sendable {
    struct Entry: Sendable {
        var field: HeaderField
        /// The hash of name and value, for the encoder's search; 0 in a decoder.
        var hash: UInt32
    }

    private(set) var arena: [UInt8] = []
    private var ring: [Entry] = []
    private var oldest = 0
    private(set) var count = 0
    /// The sum of both lengths plus 32 for each entry.
    private(set) var accountedBytes = 0
    /// The current maximum of `accountedBytes`.
    private(set) var accountedBytesMax: Int
    /// Counts insertions and evictions. While it is unchanged, every index refers to the same entry.
    private(set) var generation: UInt64 = 0

    init(accountedBytesMax: Int) { self.accountedBytesMax = accountedBytesMax }

    /// The entry that was inserted `age` insertions before the newest one. `age` must be below `count`.
    subscript(age: Int) -> Entry { ring[(oldest &+ count &- 1 &- age) & (ring.count &- 1)] }

    mutating func setMaximum(_ bytes: Int) {
        accountedBytesMax = bytes
        evict(until: bytes)
    }

    /// Inserts a field whose name and value are adjacent in `source`. A field larger than the table empties it (§4.4).
    mutating func insert(_ field: HeaderField, from source: UnsafeRawBufferPointer, hash: UInt32 = 0) {
        generation &+= 1
        guard field.accountedBytes <= accountedBytesMax else { return evict(until: 0) }
        evict(until: accountedBytesMax &- field.accountedBytes)
        makeRoom(for: source.count)
        var kept = field
        kept.start = UInt32(truncatingIfNeeded: arena.count)
        arena.append(contentsOf: source)
        if count == ring.count { growRing() }
        ring[(oldest &+ count) & (ring.count &- 1)] = Entry(field: kept, hash: hash)
        count &+= 1
        accountedBytes &+= field.accountedBytes
    }

    private mutating func evict(until bytes: Int) {
        while accountedBytes > bytes, count > 0 {
            accountedBytes &-= ring[oldest].field.accountedBytes
            oldest = (oldest &+ 1) & (ring.count &- 1)
            count &-= 1
            generation &+= 1
        }
        if count == 0 { arena.removeAll(keepingCapacity: true) }
    }

    private mutating func makeRoom(for bytes: Int) {
        let capacity = max(512, 2 &* accountedBytesMax)
        guard arena.count &+ bytes > capacity, count > 0 else { return }
        let dead = ring[oldest].field.start
        arena.removeFirst(Int(dead))
        for position in 0..<count { ring[(oldest &+ position) & (ring.count &- 1)].field.start &-= dead }
    }

    private mutating func growRing() {
        let entries = (0..<count).map { ring[(oldest &+ $0) & (ring.count &- 1)] }
        let spare = Entry(
            field: HeaderField(start: 0, nameCount: 0, valueCount: 0, name: .other, marks: []), hash: 0)
        ring = entries + Array(repeating: spare, count: max(16, ring.count * 2) - count)
        oldest = 0
    }
}
