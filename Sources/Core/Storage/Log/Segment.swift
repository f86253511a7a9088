/// A segment file of the log.
struct Segment: Equatable, Sendable {
    let number: UInt64
    /// Stored, because every batch uses it.
    let file: FileName
    /// The log's last index when the segment was started. A snapshot at or above it makes all earlier segments unnecessary.
    var startIndex: UInt64
    /// The sequence number of its first record.
    let firstSequence: UInt64
    /// Its intended length.
    var bytes: Int
    /// Whether the file has its intended length and is not damaged. Other files are neither extended nor reused.
    var isWhole: Bool

    init(number: UInt64, firstSequence: UInt64, startIndex: UInt64, bytes: Int, isWhole: Bool) {
        self.number = number
        self.firstSequence = firstSequence
        file = .segment(number)
        self.startIndex = startIndex
        self.bytes = bytes
        self.isWhole = isWhole
    }

    /// The end of the space for records. The last sector is reserved for the closing record.
    var recordsEnd: Int { bytes - Format.sectorBytes }
}
