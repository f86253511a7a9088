internal import Bytes

/// The settings and the records of one audited prefix. Each range has its own limits, so a busy one displaces no records of the others.
public struct AuditRange: Sendable {
    /// The memory that a record needs beside its bytes.
    static let recordOverheadBytes = 48

    public internal(set) var settings: AuditSettings
    public private(set) var bytes = 0
    private(set) var records = AuditRecords()
    /// The time of the oldest record.
    private var oldest = UInt64.max
    /// The number of oldest records that are known to have no values.
    private var withoutValues = 0
    /// The time of the newest record that was deleted before its age; 0 if none was.
    public private(set) var lostThrough: UInt64 = 0
    /// The value of `lostThrough` that snapshots store, from the level of ``OldFeature/reclaim`` on.
    private(set) var storedLostThrough: UInt64 = 0

    init(_ settings: AuditSettings) { self.settings = settings }

    public var count: Int { records.count }

    mutating func append(_ record: WriteRecord) {
        if record.value == nil, record.previous == nil, withoutValues == count { withoutValues += 1 }
        if count == 0 { oldest = record.time }
        bytes += records.append(record) + Self.recordOverheadBytes
    }

    /// Appends the records that end a section of a snapshot. `last` is the highest number that one may have.
    mutating func read(_ reader: inout CommandReader, through last: UInt64) throws(CommandReader.Malformed) {
        repeat {
            let before = count > 0 ? records.head(at: count - 1).number : 0
            guard let record = WriteRecord(decoding: try reader.bytes()), record.number > before, record.number <= last
            else { throw CommandReader.Malformed() }
            append(record)
        } while !reader.cursor.isAtEnd
    }

    /// Deletes the records that are too old, and the oldest ones while the range exceeds its size limit. The newest may
    /// exceed the size alone. Returns how many were deleted before their age.
    ///
    /// - Parameter sparesRecords: whether all values are deleted, the oldest first, before any record is.
    @discardableResult
    mutating func trim(at time: UInt64, sparesRecords: Bool) -> Int {
        expire(at: time)
        while sparesRecords, bytes > settings.bytes, withoutValues < count { removeNextValues() }
        let before = count
        while bytes > settings.bytes, count > 1 {
            noteLoss(through: oldest, isStored: sparesRecords)
            removeOldest()
        }
        return before - count
    }

    mutating func expire(at time: UInt64) {
        while count > 0, isExpired(at: time) { removeOldest() }
    }

    /// The new record must have the time and the number of the old one, and no additional values.
    mutating func replace(at position: Int, by record: WriteRecord) {
        bytes += records.replace(at: position, by: record)
    }

    mutating func removeAll() {
        guard count > 0 else { return }
        let newest = records.head(at: count - 1).time
        self = AuditRange(settings)
        noteLoss(through: newest, isStored: true)
    }

    mutating func noteLoss(through time: UInt64, isStored: Bool) {
        lostThrough = time
        if isStored { storedLostThrough = time }
    }

    /// Whether records that should still be there are missing.
    public func lacksRecords(at time: UInt64) -> Bool {
        lostThrough > 0 && time - min(time, lostThrough) <= settings.milliseconds * 1_000_000
    }

    private mutating func removeNextValues() {
        bytes -= records.removeValues(at: withoutValues)
        withoutValues += 1
    }

    private mutating func removeOldest() {
        bytes -= records.removeFirst() + Self.recordOverheadBytes
        withoutValues = max(withoutValues - 1, 0)
        oldest = count > 0 ? records.head(at: 0).time : .max
    }

    func isExpired(at time: UInt64) -> Bool { time > oldest && time - oldest > settings.milliseconds * 1_000_000 }

    /// The number of records with a lower number than this.
    func count(before number: UInt64) -> Int {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if records.head(at: middle).number < number { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
