/// The file names in a data directory.
extension FileName {
    static let identity = FileName("identity")
    static let identityTemporary = FileName("identity.tmp")
    /// A preallocated segment that has no number yet.
    static let spare = FileName("spare")
    /// The member's own snapshot while it is being written.
    static let snapshotTemporary = FileName("snapshot.tmp")
    /// A leader's snapshot while it is being received.
    static let incomingTemporary = FileName("incoming.tmp")

    /// Whether the log reads, writes or deletes files with this name in its directory.
    public var belongsToLog: Bool {
        let others: [FileName] = [.identity, .identityTemporary, .spare, .snapshotTemporary, .incomingTemporary]
        return others.contains(self) || segmentNumber != nil || snapshotIdentity != nil
    }

    public var isSegment: Bool { segmentNumber != nil }

    static func segment(_ number: UInt64) -> FileName { FileName("wal-" + hexadecimal(number)) }

    static func snapshot(index: UInt64, term: UInt64) -> FileName {
        FileName("snapshot-" + hexadecimal(index) + "-" + hexadecimal(term))
    }

    /// The segment number in the file name; nil for any other name.
    var segmentNumber: UInt64? {
        guard rawValue.hasPrefix("wal-"), let number = UInt64(rawValue.dropFirst(4), radix: 16),
            self == .segment(number), number > 0, number <= UInt64.max / 4
        else { return nil }
        return number
    }

    /// The snapshot's index and term in the file name; nil for any other name.
    var snapshotIdentity: (index: UInt64, term: UInt64)? {
        guard rawValue.hasPrefix("snapshot-") else { return nil }
        let parts = rawValue.dropFirst(9).split(separator: "-")
        guard parts.count == 2, let index = UInt64(parts[0], radix: 16), let term = UInt64(parts[1], radix: 16),
            self == .snapshot(index: index, term: term), index <= UInt64.max / 4, term <= UInt64.max / 4
        else { return nil }
        return (index, term)
    }

    /// Formats the number with sixteen digits. Written by hand, because every operation of the log uses it.
    private static func hexadecimal(_ number: UInt64) -> String {
        String(unsafeUninitializedCapacity: 16) { digits in
            for place in 0..<16 {
                let digit = UInt8(truncatingIfNeeded: number >> (60 - 4 * UInt64(place)) & 0xF)
                digits[place] = digit < 10 ? 0x30 + digit : 0x57 + digit
            }
            return 16
        }
    }
}
