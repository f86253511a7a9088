internal import Bytes
public import MVCC

/// The change of one key, or of the settings of a range, with who made it and when. It needs nothing else to be read.
///
///     cluster time (8) · number (8) · key · action (1) · flags (1) · revision · lease (8) · length of the value · user · request ID
///     · origin, value and replaced value, as the flags say
public struct WriteRecord: Hashable, Sendable {
    public enum Action: UInt8, Hashable, Sendable, CaseIterable {
        case create, update, delete
        /// The key was deleted with its lease, which a client revoked, or which expired.
        case revoke, expire
        /// The settings of the range were changed. The key is its prefix.
        case configure, disable
    }

    /// Who sent a command. Members add the origin only while they know of an audited range.
    public struct Author: Hashable, Sendable {
        public var user: [UInt8] = []
        public var requestID: [UInt8] = []
        public var origin: WriteOrigin?
    }

    /// A longer key is cut, and a longer value is left out.
    public static let keyBytesMax = 64 << 10
    public static let valueBytesMax = 4 << 20

    /// Cluster time in nanoseconds.
    public var time: UInt64
    /// The records of all ranges are numbered in the order of their writes, from 1.
    public var number: UInt64
    public var key: [UInt8]
    public var action: Action
    public var revision: Revision
    /// The lease of the new version, or of the deleted one.
    public var lease = LeaseID.none
    public var valueBytes: UInt64 = 0
    public var author: Author
    public var value: [UInt8]?
    public var previous: [UInt8]?

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        let variable =
            key.count + author.user.count + author.requestID.count + (value?.count ?? 0) + (previous?.count ?? 0)
        bytes.reserveCapacity(64 + variable + (author.origin.map { $0.address.count + $0.certificate.count } ?? 0))
        bytes.appendBigEndian(time)
        bytes.appendBigEndian(number)
        bytes.appendLengthPrefixed(key)
        bytes.append(action.rawValue)
        bytes.append((author.origin == nil ? 0 : 1) | (value == nil ? 0 : 2) | (previous == nil ? 0 : 4))
        bytes.append(signed: revision.number)
        bytes.appendBigEndian(lease.rawValue)
        bytes.appendVarint(valueBytes)
        bytes.appendLengthPrefixed(author.user)
        bytes.appendLengthPrefixed(author.requestID)
        author.origin?.encode(to: &bytes)
        if let value { bytes.appendLengthPrefixed(value) }
        if let previous { bytes.appendLengthPrefixed(previous) }
        return bytes
    }

    /// The time and the number of an encoded record.
    static func head(of encoded: [UInt8]) -> (time: UInt64, number: UInt64) {
        encoded.withUnsafeBytes { bytes in
            var cursor = ByteCursor(bytes)
            return (cursor.readBigEndian() ?? 0, cursor.readBigEndian() ?? 0)
        }
    }

    static func key(of encoded: [UInt8]) -> [UInt8] {
        encoded.withUnsafeBytes { bytes in
            var cursor = ByteCursor(bytes)
            return cursor.readSlice(16).flatMap { _ in cursor.readLengthPrefixed() } ?? []
        }
    }
}

extension WriteRecord {
    /// Nil for bytes that are not a record.
    init?(decoding bytes: [UInt8]) {
        let record = bytes.withUnsafeBytes { buffer in
            var reader = CommandReader(cursor: ByteCursor(buffer))
            return (try? WriteRecord(&reader)).flatMap { reader.cursor.isAtEnd ? $0 : nil }
        }
        guard let record else { return nil }
        self = record
    }

    private init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        (time, number, key) = (try reader.bigEndian(UInt64.self), try reader.bigEndian(UInt64.self), try reader.bytes())
        guard let action = Action(rawValue: try reader.byte()) else { throw CommandReader.Malformed() }
        let flags = try reader.flags(7)
        (self.action, revision) = (action, Revision(try reader.signed()))
        (lease, valueBytes) = (LeaseID(try reader.bigEndian(Int64.self)), try reader.varint())
        author = Author(user: try reader.bytes(), requestID: try reader.bytes())
        if flags & 1 != 0 { author.origin = try WriteOrigin(&reader) }
        if flags & 2 != 0 { value = try reader.bytes() }
        if flags & 4 != 0 { previous = try reader.bytes() }
    }
}
