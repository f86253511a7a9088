/// The settings and the records of one audited prefix. Each range has its own limits, so a busy one displaces no records of the others.
public struct AuditRange: Sendable {
    /// The memory that a record needs beside its bytes.
    static let recordOverheadBytes = 48
    /// A copy of the state shares the chunks, and a change copies only one of them.
    private static let chunkCount = 1_024

    public internal(set) var settings: AuditSettings
    public private(set) var count = 0
    public private(set) var bytes = 0
    /// Encoded ``WriteRecord``s, oldest first. All chunks but the last are full, and the first `dropped` records are deleted.
    private var chunks: [[[UInt8]]] = []
    private var dropped = 0
    /// The time of the oldest record.
    private var oldest = UInt64.max

    init(_ settings: AuditSettings) { self.settings = settings }

    subscript(position: Int) -> [UInt8] {
        chunks[(position + dropped) / Self.chunkCount][(position + dropped) % Self.chunkCount]
    }

    mutating func append(_ record: [UInt8]) {
        if (count + dropped).isMultiple(of: Self.chunkCount) { chunks.append([]) }
        chunks[chunks.count - 1].append(record)
        if count == 0 { oldest = WriteRecord.head(of: record).time }
        count += 1
        bytes += record.count + Self.recordOverheadBytes
    }

    /// Deletes the records that are too old, and the oldest ones while all are too large. The newest may exceed the size alone.
    mutating func trim(at time: UInt64) {
        while count > 0, isExpired(at: time) || (bytes > settings.bytes && count > 1) {
            bytes -= self[0].count + Self.recordOverheadBytes
            chunks[0][dropped] = []
            (count, dropped) = (count - 1, dropped + 1)
            if dropped == Self.chunkCount {
                chunks.removeFirst()
                dropped = 0
            }
            oldest = count > 0 ? WriteRecord.head(of: self[0]).time : .max
        }
    }

    func isExpired(at time: UInt64) -> Bool { time > oldest && time - oldest > settings.milliseconds * 1_000_000 }

    /// The number of records with a lower number than this.
    func count(before number: UInt64) -> Int {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if WriteRecord.head(of: self[middle]).number < number { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
