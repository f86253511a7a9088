/// A way to damage the data directory of a stopped member.
public enum DamageKind: String, Hashable, Sendable, CaseIterable {
    /// Flips one bit of a record in the middle of the log.
    case flip
    /// Removes the end of a segment that is not the last.
    case truncate
    /// Removes a segment that is not the last.
    case missing
    /// Removes the end of the last segment, or the whole segment.
    case tail
    /// Removes all files of the directory.
    case wipe

    /// The required reaction of the member.
    public enum Reaction: Hashable, Sendable {
        /// Report the damage, recover the lost data from other members, and take part again.
        case repair
        /// Report the reason and how to replace the member, and exit: it cannot prove its votes and acknowledged entries.
        case rejection
    }

    public var result: Reaction {
        switch self {
        case .flip, .truncate, .missing: .repair
        case .tail, .wipe: .rejection
        }
    }

    public static let repaired = allCases.filter { $0.result == .repair }
    public static let rejected = allCases.filter { $0.result == .rejection }
}
