internal import Bytes

/// The versions of a keyspace, in the order in which they were appended.
///
/// A copy shares all chunks. An append then copies the open chunk, and a removal the list of 64 chunks that it changes.
struct VersionLog: Sendable {
    /// The chunks whose numbers differ only in the lowest six bits.
    private struct Page: Sendable {
        var present = SlotSet()
        var chunks: [VersionChunk] = []

        static let overheadBytes = 128
    }

    private var pages = IntegerMap<Page>()
    private var open = VersionChunk()
    /// The ID that the next version gets.
    private(set) var nextID = VersionID(number: 64)
    /// The chunks that are worth packing.
    private var sparse: [UInt64] = []
    /// The memory of the chunks in `pages`, and of all long values.
    private var bytes = 0

    var memoryBytes: Int { bytes + open.memoryBytes + pages.count * Page.overheadBytes }

    /// Nil if the version was removed.
    subscript(id: VersionID) -> VersionRecord? { withChunk(of: id) { $0.record(of: id) } }

    /// The version without its key and value. Its position in the chunk is valid only until the log changes.
    func layout(of id: VersionID) -> VersionLayout? { withChunk(of: id) { $0.layout(of: id) } }

    /// Empty if the version was removed.
    func value(of id: VersionID) -> [UInt8] { self[id]?.value ?? [] }

    @inline(__always)
    private func withChunk<Found>(of id: VersionID, _ body: (borrowing VersionChunk) -> Found?) -> Found? {
        if id.chunk == nextID.chunk { return body(open) }
        guard let page = pages[id.chunk >> 6], page.present[id.chunk & 63] else { return nil }
        return body(page.chunks[page.present.rank(of: id.chunk & 63)])
    }

    /// The version to which a tree refers.
    @inline(__always)
    func newest(_ id: VersionID) -> VersionRecord {
        guard let record = self[id] else { unreachable("the newest version of a key is stored") }
        return record
    }

    @inline(__always)
    func layout(ofNewest id: VersionID) -> VersionLayout {
        guard let layout = layout(of: id) else { unreachable("the newest version of a key is stored") }
        return layout
    }

    /// Stores a version as ``nextID``, and returns its bytes in the chunk.
    ///
    /// - Parameter shared: the value as an array, if the caller has one.
    mutating func append(
        _ header: VersionHeader, key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer, shared: [UInt8]? = nil
    ) -> Int {
        let size = open.append(nextID, header, key: key, value: value) { shared ?? [UInt8](value) }
        bytes &+= Self.memoryBytes(ofValue: value.count)
        if open.isFull { closeChunk() } else { nextID.number &+= 1 }
        return size
    }

    /// What a value takes beside its chunk.
    static func memoryBytes(ofValue count: Int) -> Int {
        count > VersionLayout.inlineValueBytesMax ? count + VersionChunk.allocationBytes + 8 : 0
    }

    @inline(never)
    private mutating func closeChunk() {
        add(open.packed(), number: nextID.chunk)
        open.reset()
    }

    /// Adds a chunk of a snapshot. Its number must not be below that of ``nextID``, and no version may have been appended.
    mutating func adopt(_ chunk: VersionChunk, number: UInt64) {
        add(chunk, number: number)
        for value in chunk.longValues { bytes += Self.memoryBytes(ofValue: value.count) }
    }

    private mutating func add(_ chunk: VersionChunk, number: UInt64) {
        pages.change(number >> 6, default: Page()) { page in
            page.present[number & 63] = true
            page.chunks.append(chunk)
        }
        bytes += chunk.memoryBytes
        nextID.number = (number + 1) << 6
    }

    mutating func remove(_ layout: VersionLayout) {
        let (id, size) = (layout.id, layout.size)
        bytes -= Self.memoryBytes(ofValue: layout.valueCount)
        guard id.chunk != nextID.chunk else { return open.remove(id, size: size) }
        var becameSparse = false
        change(id.chunk) { chunk in
            let wasSparse = chunk.isSparse
            chunk.remove(id, size: size)
            becameSparse = chunk.isSparse && !wasSparse
        }
        if becameSparse { sparse.append(id.chunk) }
    }

    /// The version must have a lease.
    mutating func clearLease(of id: VersionID) {
        if id.chunk == nextID.chunk { open.clearLease(of: id) } else { change(id.chunk) { $0.clearLease(of: id) } }
    }

    /// Packs sparse chunks, by copying the versions that were not removed. Returns whether no sparse chunk is left.
    mutating func pack(_ budget: inout Int) -> Bool {
        while budget > 0, let number = sparse.popLast() {
            budget -= 1
            change(number) { chunk in
                chunk = chunk.packed()
                budget -= 8
            }
        }
        if sparse.isEmpty { sparse = [] }
        return sparse.isEmpty
    }

    /// Changes a closed chunk if it still exists, and drops it if it is empty then.
    private mutating func change(_ number: UInt64, _ body: (inout VersionChunk) -> Void) {
        guard pages[number >> 6]?.present[number & 63] == true else { return }
        var (growth, isPageEmpty) = (0, false)
        pages.change(number >> 6, default: Page()) { page in
            let rank = page.present.rank(of: number & 63)
            growth -= page.chunks[rank].memoryBytes
            body(&page.chunks[rank])
            guard page.chunks[rank].isEmpty else { return growth += page.chunks[rank].memoryBytes }
            page.present[number & 63] = false
            page.chunks.remove(at: rank)
            if page.chunks.count < page.chunks.capacity / 4 { page.chunks = page.chunks.map { $0 } }
            isPageEmpty = page.present.isEmpty
        }
        bytes += growth
        if isPageEmpty { _ = pages.remove(number >> 6) }
    }
}

extension VersionLog {
    /// Goes through the chunks that have versions, in ascending order.
    struct ChunkCursor: Sendable {
        private let log: VersionLog
        /// The pages that are left, the lowest last.
        private var pages: [UInt64]
        private var slot: UInt64 = 0
        private var hasOpenChunk: Bool

        init(_ log: VersionLog) {
            (self.log, pages, hasOpenChunk) = (log, log.pages.keys { _, _ in true }.reversed(), !log.open.isEmpty)
        }

        mutating func next() -> (number: UInt64, chunk: VersionChunk)? {
            while let number = pages.last, let page = log.pages[number] {
                guard let found = (slot..<64).first(where: { page.present[$0] }) else {
                    pages.removeLast()
                    slot = 0
                    continue
                }
                slot = found + 1
                let chunk = page.chunks[page.present.rank(of: found)]
                if !chunk.isEmpty { return (number << 6 | found, chunk) }
            }
            defer { hasOpenChunk = false }
            return hasOpenChunk ? (log.nextID.chunk, log.open) : nil
        }
    }
}
