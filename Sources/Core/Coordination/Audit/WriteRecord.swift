internal import Bytes
public import MVCC

/// The change of one key, or of the settings of a range, with who made it and when. A record is self-contained.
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
        /// An operator deleted the records of the range.
        case clear
        /// Users, roles, certificates, quotas or members were changed. The key is ``AuditLog/accessPrefix`` and a text that says how.
        case access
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

    /// Appends the encoding without its end, the values.
    func encodeWithoutValues(to bytes: inout [UInt8]) {
        let origin = author.origin?.encodedBytesMax ?? 0
        bytes.append(atMost: 76 + key.count + author.user.count + author.requestID.count + origin) { writer in
            writer.writeBigEndian(time)
            writer.writeBigEndian(number)
            writer.writeLengthPrefixed(key)
            writer.write(action.rawValue)
            writer.write((author.origin == nil ? 0 : 1) | (value == nil ? 0 : 2) | (previous == nil ? 0 : 4))
            writer.writeVarint(UInt64(bitPattern: revision.number))
            writer.writeBigEndian(lease.rawValue)
            writer.writeVarint(valueBytes)
            writer.writeLengthPrefixed(author.user)
            writer.writeLengthPrefixed(author.requestID)
            author.origin?.write(to: &writer)
        }
    }

    /// The end of the encoding. Empty without values.
    var encodedValues: [UInt8] {
        guard value != nil || previous != nil else { return [] }
        return [UInt8](atMost: 10 + (value?.count ?? 0) + (previous?.count ?? 0)) { writer in
            if let value { writer.writeLengthPrefixed(value) }
            if let previous { writer.writeLengthPrefixed(previous) }
        }
    }

    /// Changes the flags of an encoded record, so that it has no values.
    static func removeValueFlags(_ encoded: UnsafeMutableRawBufferPointer) {
        var cursor = ByteCursor(UnsafeRawBufferPointer(encoded))
        guard cursor.readSlice(16) != nil, cursor.readLengthPrefixedSlice() != nil else { return }
        encoded[encoded.count - cursor.count + 1] &= 1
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
