/// The type of a record. The numbers are part of the format.
enum RecordKind: UInt8, Sendable {
    /// The first record of each segment. Repeats identity, hard state and latest configuration.
    case segmentHeader = 1
    case entry = 2
    case hardState = 3
    /// The log was replaced by a snapshot whose last entry is (index, term).
    case base = 4
    /// Contains only a header, which states the end of the log and how much of it is synced.
    case seal = 5
    /// The log ends with (index, term) from here on, because a part of what followed was lost.
    /// The previous end is the promised end in the preceding hard state.
    case cut = 7
    /// Stored in the last sector of a segment, outside the chain of records. It states that the first batch of the next segment is synced.
    case closing = 6
}
