extension FileDamage {
    private static let pageBytes = 4_096
    /// Segment files are reused. Only the first bytes of the current segment are certain to be from its current use.
    private static let lastSegmentBytes = 65_536

    /// Chooses the damage for a file with these bytes: in the middle of the written part, and outside of what a snapshot covers.
    public init(_ item: CorruptionCase, named name: String, bytes: [UInt8], contents: DirectoryContents) {
        let written = item.file == .lastSegment ? Array(bytes.prefix(Self.lastSegmentBytes)) : bytes
        let spared = item.file == .closedSegment ? contents.coveredThousandths : 0
        let place = Self.place(in: written, sparing: spared, choice: item.choice) ?? bytes.count / 2
        switch item.corruption {
        case .flip: self = .flipped(file: name, offset: place, bit: UInt8(item.choice >> 40 & 7))
        case .zero:
            let start = place / Self.pageBytes * Self.pageBytes
            self = .zeroed(file: name, offset: start, count: min(Self.pageBytes, bytes.count - start))
        case .truncate: self = .cut(file: name, to: place, from: bytes.count)
        case .missing: self = .removed(file: name)
        case .stale: self = .aged(file: name)
        }
    }
}
