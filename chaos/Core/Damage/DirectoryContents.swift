/// The contents of a member's data directory, derived from the file names and the headers of the last two segments.
public struct DirectoryContents: Hashable, Sendable {
    private static let segmentPrefix = "wal-"
    private static let snapshotPrefix = "snapshot-"
    /// The number of bytes to read from a segment: the header of its first record up to the index.
    public static let headBytes = 40
    private static let coveredThousandthsMax = 750

    /// Ascending; the last segment is being written.
    public var segments: [String]
    /// Ascending by the log index that they cover.
    public var snapshots: [String]
    public var names: [String]
    /// The highest log index that a snapshot covers; 0 without a snapshot.
    public var covered: UInt64
    /// The last log index before the last segment; 0 if unknown.
    public var closed: UInt64
    /// How much of the newest closed segment a snapshot covers, in thousandths, assuming entries of equal size.
    public var coveredThousandths: Int

    /// Returns the names of the last two segments, the last one first.
    public static func lastSegments(_ names: [String]) -> [String] {
        Array(names.filter { $0.hasPrefix(segmentPrefix) }.sorted(by: >).prefix(2))
    }

    /// - Parameter heads: the first bytes of the last segment and of the one before it.
    public init(_ names: [String], heads: [[UInt8]]) {
        self.names = names.sorted()
        segments = self.names.filter { $0.hasPrefix(Self.segmentPrefix) }
        let indexed = self.names.filter { $0.hasPrefix(Self.snapshotPrefix) }.compactMap { name in
            UInt64(name.dropFirst(Self.snapshotPrefix.count).prefix { $0 != "-" }, radix: 16).map { (name, $0) }
        }.sorted { $0.1 < $1.1 }
        snapshots = indexed.map(\.0)
        covered = indexed.last?.1 ?? 0
        closed = heads.first.flatMap(Self.index) ?? 0
        let first = heads.dropFirst().first.flatMap(Self.index) ?? 0
        coveredThousandths =
            first < covered && first < closed ? Int(min(1_000, (covered - first) * 1_000 / (closed - first))) : 0
    }

    /// Returns the last index of the log at the start of a segment, from the segment's first bytes.
    private static func index(_ head: [UInt8]) -> UInt64? {
        let index = head.prefix(headBytes).dropFirst(headBytes - 8)
        return index.count < 8 ? nil : index.reduce(0) { $0 << 8 | UInt64($1) }
    }

    /// The newest closed segment, if no snapshot covers a large part of it. Damage to the covered part would lose nothing.
    var newestUncovered: String? {
        closed > covered && coveredThousandths <= Self.coveredThousandthsMax ? segments.dropLast().last : nil
    }

    /// Returns the file to damage; empty for the whole directory; nil if there is no suitable file yet.
    public func target(of round: DamagePlan.Round, sparing damaged: Set<String>) -> String? {
        switch round.kind {
        case .flip, .truncate, .missing: return newestUncovered.flatMap { damaged.contains($0) ? nil : $0 }
        case .tail: return segments.last
        case .wipe: return segments.isEmpty ? nil : ""
        }
    }
}
