internal import Determinism

/// One file: its contents in the page cache and on the medium.
///
///     write ──► cached, sector marked dirty ──flush──► medium
///                        └─ a failed flush only removes the mark
struct DiskFile: Sendable {
    /// Never reused for another file of the disk.
    let number: Int
    /// The contents that reads return.
    private(set) var cached: [UInt8] = []
    /// The contents after a power loss.
    var medium: [UInt8] = []
    /// For each sector, whether it was written since the last flush.
    private var isDirty: [Bool] = []
    /// The dirty sectors, in the order of their first write.
    private(set) var dirty: [Int] = []
    /// Contents that dirty sectors had between two writes: the cache may have written them to the medium.
    private(set) var rewrites: [Rewrite] = []
    /// The minimum length since the last flush.
    private(set) var shortest = 0
    /// Whether there is something to flush.
    private(set) var isChanged = false
    /// Whether the cache and the medium differ because of a failed flush.
    private var hasDropped = false

    struct Rewrite: Sendable {
        var sector: Int
        var bytes: [UInt8]
    }

    /// Maximum number of such contents. Later ones are not recorded.
    static let rewritesMax = 32

    init(number: Int) { self.number = number }

    init(number: Int, contents: [UInt8]) {
        self.number = number
        settle(on: contents)
    }

    private static let sectorBytes = SimulatedDisk.sectorBytes

    /// Number of sectors for this number of bytes.
    static func sectors(_ bytes: Int) -> Int { (bytes + sectorBytes - 1) / sectorBytes }

    func isDirty(_ sector: Int) -> Bool { sector < isDirty.count && isDirty[sector] }

    /// Whether the cache equals the medium, so that a crash changes nothing.
    var isSettled: Bool { !isChanged && !hasDropped }

    mutating func write(_ bytes: ArraySlice<UInt8>, at offset: Int) {
        guard !bytes.isEmpty else { return }
        prepare(offset..<offset + bytes.count)
        bytes.withUnsafeBytes { source in
            cached.withUnsafeMutableBytes { target in
                UnsafeMutableRawBufferPointer(rebasing: target[offset..<offset + source.count]).copyMemory(from: source)
            }
        }
    }

    mutating func zeroFill(_ range: Range<Int>) {
        guard !range.isEmpty else { return }
        prepare(range)
        cached.withUnsafeMutableBytes { target in
            _ = UnsafeMutableRawBufferPointer(rebasing: target[range]).initializeMemory(as: UInt8.self, repeating: 0)
        }
    }

    /// Marks the sectors of a range as dirty before a write, and extends the file if necessary.
    private mutating func prepare(_ range: Range<Int>) {
        let sectors = range.lowerBound / Self.sectorBytes..<Self.sectors(range.upperBound)
        if isDirty.count < sectors.upperBound {
            isDirty += [Bool](repeating: false, count: sectors.upperBound - isDirty.count)
        }
        for sector in sectors {
            if isDirty[sector] {
                rememberRewrite(of: sector)
            } else {
                isDirty[sector] = true
                dirty.append(sector)
            }
        }
        if cached.count < range.upperBound { cached += [UInt8](repeating: 0, count: range.upperBound - cached.count) }
        isChanged = true
    }

    private mutating func rememberRewrite(of sector: Int) {
        guard rewrites.count < Self.rewritesMax else { return }
        let start = sector * Self.sectorBytes
        let end = min(start + Self.sectorBytes, cached.count)
        guard start < end else { return }
        rewrites.append(Rewrite(sector: sector, bytes: Array(cached[start..<end])))
    }

    /// Truncates the file to length 0, like opening it with O_TRUNC.
    mutating func empty() {
        cached = []
        forgetDirty()
        shortest = 0
        isChanged = true
    }

    /// Shortens the file.
    mutating func truncate(to length: Int) {
        guard length > 0 else { return empty() }
        cached.removeLast(cached.count - length)
        shortest = min(shortest, length)
        isChanged = true
    }

    /// Writes the dirty sectors to the medium, and records their previous contents in `stale`.
    mutating func flush(_ stale: inout StaleSectors) {
        guard isChanged else { return }
        let before = min(medium.count, shortest)
        adoptLength(cached.count)
        for sector in dirty { writeOut(sector, before, &stale) }
        forgetDirty()
        shortest = medium.count
        isChanged = false
    }

    /// Sets the length of the medium, and applies every truncation since the last flush.
    mutating func adoptLength(_ length: Int) {
        let kept = min(shortest, length)
        if medium.count > kept { medium.removeLast(medium.count - kept) }
        if medium.count < length { medium += [UInt8](repeating: 0, count: length - medium.count) }
    }

    /// Copies a sector from the cache to the medium, up to the end of the file there. Records its previous contents if it was below the
    /// previous length of the medium.
    mutating func writeOut(_ sector: Int, _ lengthBefore: Int, _ stale: inout StaleSectors) {
        let start = sector * Self.sectorBytes
        let end = min(start + Self.sectorBytes, cached.count, medium.count)
        guard start < end else { return }
        let place = StaleSectors.Place(file: number, sector: sector)
        cached.withUnsafeBytes { source in
            medium.withUnsafeMutableBytes { target in
                let sectorOnMedium = UnsafeMutableRawBufferPointer(rebasing: target[start..<end])
                if start < lengthBefore { stale.remember(place, UnsafeRawBufferPointer(sectorOnMedium)) }
                sectorOnMedium.copyMemory(from: UnsafeRawBufferPointer(rebasing: source[start..<end]))
            }
        }
    }

    /// Does what Linux does after a failed write: the pages are marked clean, stay readable, and are never written again.
    mutating func failFlush(writingSome: Bool, _ stale: inout StaleSectors, _ chance: inout SplitMix64) {
        guard isChanged else { return }
        if writingSome {
            for sector in dirty where chance.draw(below: 2) == 0 { writeOut(sector, medium.count, &stale) }
        }
        forgetDirty()
        hasDropped = true
    }

    /// Sets the same contents in the cache and on the medium, with nothing left to flush.
    mutating func settle(on contents: [UInt8]) {
        medium = contents
        cached = contents
        forgetDirty()
        shortest = contents.count
        isChanged = false
        hasDropped = false
    }

    /// Reads the page of a clean sector again from the medium.
    mutating func readAgain(_ sector: Int) {
        let start = sector * Self.sectorBytes
        let end = min(start + Self.sectorBytes, cached.count, medium.count)
        guard !isDirty(sector), start < end else { return }
        cached.replaceSubrange(start..<end, with: medium[start..<end])
    }

    private mutating func forgetDirty() {
        for sector in dirty { isDirty[sector] = false }
        dirty.removeAll(keepingCapacity: true)
        rewrites.removeAll(keepingCapacity: true)
    }
}
