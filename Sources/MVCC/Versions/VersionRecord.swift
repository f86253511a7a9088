internal import Bytes

/// What is stored of a version beside its key and value. A tombstone has version 0.
struct VersionHeader: Hashable, Sendable {
    var created: Int64
    var modified: Int64
    var version: Int64
    var lease: Int64
    /// The position of the change within its revision.
    var order: UInt32
    var link = VersionLink()

    var isTombstone: Bool { version == 0 }

    static func tombstone(modified: Int64, order: UInt32) -> VersionHeader {
        VersionHeader(created: 0, modified: modified, version: 0, lease: 0, order: order)
    }

    func keyValue(_ key: [UInt8], _ value: [UInt8]) -> KeyValue {
        KeyValue(
            key: key, value: value, created: Revision(created), modified: Revision(modified), version: version,
            lease: LeaseID(lease))
    }
}

/// The place of a version in the chain of its key. The versions that it names may have been swept.
struct VersionLink: Hashable, Sendable {
    /// 0 for the first version or tombstone of the chain.
    var depth: UInt64 = 0
    var previous = VersionID.none
    /// A version further back, so that a search in a long chain takes logarithmic time.
    var skip = VersionID.none
}

/// One version, read from its chunk. It keeps the chunk, so do not hold it while the log changes: that would copy the open chunk.
///
///     flags (1 byte) · lease (8 bytes) · modified · order · modified - created · version · depth · distance to the previous version
///     · distance to the skipped-to version · length of the key · length of the value · key · value
///
/// The flags say which fields exist. Integers are varints.
struct VersionRecord: Sendable {
    /// A longer value is an array of its own, which results and watch events share instead of copying it.
    static let inlineValueBytesMax = 256
    static let headerBytesMax = 9 + 9 * ByteWriter.varintBytesMax
    static let leaseBytes = 1..<9

    let id: VersionID
    let header: VersionHeader
    let keyCount: Int
    let valueCount: Int
    /// Its bytes in the chunk.
    let size: Int
    private let keyStart: Int
    private let chunk: [UInt8]
    private let longValue: [UInt8]?

    private enum Flag {
        static let isTombstone: UInt8 = 1
        static let hasLease: UInt8 = 2
        static let hasOrder: UInt8 = 4
        static let isUpdate: UInt8 = 8
        static let hasPrevious: UInt8 = 16
        static let hasSkip: UInt8 = 32
    }

    var created: Int64 { header.created }
    var modified: Int64 { header.modified }
    var version: Int64 { header.version }
    var lease: Int64 { header.lease }
    var isTombstone: Bool { header.isTombstone }

    var key: [UInt8] { withKey { [UInt8]($0) } }

    var value: [UInt8] { longValue ?? withValue { [UInt8]($0) } }

    var keyValue: KeyValue { keyValue(key) }

    /// - Parameter key: its key, if the caller has it already.
    func keyValue(_ key: [UInt8]) -> KeyValue { header.keyValue(key, value) }

    @inline(__always)
    func withKey<R>(_ body: (UnsafeRawBufferPointer) -> R) -> R {
        chunk.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[keyStart..<(keyStart &+ keyCount)])) }
    }

    @inline(__always)
    func withValue<R>(_ body: (UnsafeRawBufferPointer) -> R) -> R {
        if let longValue { return longValue.withUnsafeBytes(body) }
        let start = keyStart &+ keyCount
        return chunk.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[start..<(start &+ valueCount)])) }
    }

    /// Reads what ``write(_:_:key:value:to:)`` has written.
    @inline(__always)
    init(_ id: VersionID, in chunk: [UInt8], at start: Int, longValue: [UInt8]?) {
        (self.id, self.chunk, self.longValue) = (id, chunk, longValue)
        (header, keyStart, keyCount, valueCount) = chunk.withUnsafeBytes { bytes in
            var cursor = ByteCursor(UnsafeRawBufferPointer(rebasing: bytes[start...]))
            let flags: UInt8 = cursor.readBigEndian() ?? 0
            let lease: Int64 = flags & Flag.hasLease == 0 ? 0 : cursor.readBigEndian() ?? 0
            var header = VersionHeader.tombstone(modified: Int64(bitPattern: cursor.readVarint() ?? 0), order: 0)
            if flags & Flag.hasOrder != 0 { header.order = UInt32(truncatingIfNeeded: cursor.readVarint() ?? 0) }
            if flags & Flag.isTombstone == 0 {
                (header.created, header.version, header.lease) = (header.modified, 1, lease)
            }
            if flags & Flag.isUpdate != 0 {
                header.created &-= Int64(bitPattern: cursor.readVarint() ?? 0)
                header.version = Int64(bitPattern: cursor.readVarint() ?? 0)
            }
            if flags & Flag.hasPrevious != 0 {
                header.link.depth = cursor.readVarint() ?? 0
                header.link.previous.number = id.number &- (cursor.readVarint() ?? 0)
            }
            if flags & Flag.hasSkip != 0 { header.link.skip.number = id.number &- (cursor.readVarint() ?? 0) }
            let keyCount = Int(truncatingIfNeeded: cursor.readVarint() ?? 0)
            let valueCount = Int(truncatingIfNeeded: cursor.readVarint() ?? 0)
            return (header, bytes.count &- cursor.count, keyCount, valueCount)
        }
        size = keyStart &- start &+ keyCount &+ (longValue == nil ? valueCount : 0)
    }

    /// Leaves out a long value.
    @inline(__always)
    static func write(
        _ id: VersionID, _ header: VersionHeader, key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer,
        to writer: inout ByteWriter
    ) {
        let link = header.link
        let isUpdate = !header.isTombstone && (header.version != 1 || header.created != header.modified)
        var flags = header.isTombstone ? Flag.isTombstone : isUpdate ? Flag.isUpdate : 0
        if header.lease != 0 { flags |= Flag.hasLease }
        if header.order != 0 { flags |= Flag.hasOrder }
        if link.previous != .none { flags |= Flag.hasPrevious }
        if link.skip != .none { flags |= Flag.hasSkip }
        writer.write(flags)
        if header.lease != 0 { writer.writeBigEndian(header.lease) }
        writer.writeVarint(UInt64(bitPattern: header.modified))
        if header.order != 0 { writer.writeVarint(UInt64(header.order)) }
        if isUpdate {
            writer.writeVarint(UInt64(bitPattern: header.modified &- header.created))
            writer.writeVarint(UInt64(bitPattern: header.version))
        }
        if link.previous != .none {
            writer.writeVarint(link.depth)
            writer.writeVarint(id.number &- link.previous.number)
        }
        if link.skip != .none { writer.writeVarint(id.number &- link.skip.number) }
        writer.writeVarint(UInt64(key.count))
        writer.writeVarint(UInt64(value.count))
        writer.write(key)
        if value.count <= inlineValueBytesMax { writer.write(value) }
    }
}
