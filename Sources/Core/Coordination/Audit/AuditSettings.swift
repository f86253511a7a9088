internal import Bytes

/// Whether and for how long the writes to the keys with a prefix are recorded.
public struct AuditSettings: Hashable, Sendable {
    public static let millisecondsMax: UInt64 = 10 * 366 * 86_400_000
    public static let bytesMax: UInt64 = 1 << 40

    public var prefix: [UInt8]
    /// The age limit of records, in cluster time. The oldest records are also deleted when the range reaches its size
    /// limit.
    public var milliseconds: UInt64
    public var bytes: UInt64
    /// Whether records contain the new and the replaced value, which then outlive compactions.
    public var keepsValues = false
    /// A disabled range gets no more records, and is removed when its last record expires.
    public var isEnabled = true

    /// Only in a command: the limit for the sizes of all ranges, which concurrent commands could otherwise exceed together.
    public var totalBytesMax: UInt64?

    /// Only in a command: the settings that a range keeps, or a new one takes from the range around it, as a sum of 1 for the age, 2 for the size and 4 for the values.
    public var kept: UInt8 = 0

    public init(prefix: [UInt8], milliseconds: UInt64, bytes: UInt64) {
        (self.prefix, self.milliseconds, self.bytes) = (prefix, milliseconds, bytes)
    }

    mutating func takeKept(from old: AuditSettings?) {
        defer { kept = 0 }
        guard let old else { return }
        if kept & 1 != 0 { milliseconds = old.milliseconds }
        if kept & 2 != 0 { bytes = old.bytes }
        if kept & 4 != 0 { keepsValues = old.keepsValues }
    }

    func encode(to encoded: inout [UInt8]) {
        encoded.appendLengthPrefixed(prefix)
        encoded.appendVarint(milliseconds)
        encoded.appendVarint(bytes)
        let flags: UInt8 = (keepsValues ? 1 : 0) | (isEnabled ? 2 : 0) | kept << 3
        encoded.append(totalBytesMax == nil ? flags : flags | 4)
        if let totalBytesMax { encoded.appendVarint(totalBytesMax) }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        (prefix, milliseconds, bytes) = (try reader.policyName(), try reader.varint(), try reader.varint())
        let flags = try reader.flags(63)
        kept = flags >> 3
        if flags & 4 != 0 { totalBytesMax = try reader.varint() }
        (keepsValues, isEnabled) = (flags & 1 != 0, flags & 2 != 0)
        guard milliseconds <= Self.millisecondsMax, bytes <= Self.bytesMax else { throw CommandReader.Malformed() }
    }
}
