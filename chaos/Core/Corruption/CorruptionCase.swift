internal import Determinism

/// One kind of corruption of one kind of file, on as many members at once as a cluster can lose.
public struct CorruptionCase: Hashable, Sendable {
    public var file: StoredFile
    public var corruption: FileCorruption
    /// The corrupted members, numbered from 1, ascending.
    public var victims: [Int]
    /// Selects the position in the file.
    public var choice: UInt64

    /// Returns all cases for a cluster of this size. The members take turns.
    public static func all(members: Int, seed: UInt64) -> [CorruptionCase] {
        var chance = SplitMix64(seed: seed)
        let first = Int(chance.next() % UInt64(members))
        let pairs = StoredFile.allCases.flatMap { file in FileCorruption.allCases.map { (file, $0) } }
        return pairs.enumerated().map { number, pair in
            let victims = (0..<(members - 1) / 2).map { (first + number + $0) % members + 1 }.sorted()
            return CorruptionCase(file: pair.0, corruption: pair.1, victims: victims, choice: chance.next())
        }
    }

    /// Whether the corruption may be undetectable: the log only ends earlier, at a point where it really did end once.
    var mayBeUnnoticed: Bool { file == .lastSegment && corruption == .stale }

    /// Whether a member may need no repair and log nothing: if the log reaches back to an older snapshot, losing the newest one leaves no gap.
    var mayBeElsewhere: Bool { file == .snapshot && corruption == .missing }
}

extension CorruptionCase: CustomStringConvertible {
    public var description: String { "\(file.rawValue), \(corruption.rawValue)" }
}
