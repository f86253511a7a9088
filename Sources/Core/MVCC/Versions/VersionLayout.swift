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

/// A version without its key and value, and where these are in its chunk.
///
///     flags (1 byte) · lease (8 bytes) · modified · order · modified - created · version · depth · distance to the previous version
///     · distance to the skipped-to version · length of the key · length of the value · key · value
///
/// The flags say which fields exist. Integers are varints. Snapshots store these bytes, so a change needs another ``SnapshotFormat``.
struct VersionLayout: Sendable {
    /// A longer value is an array of its own, which results and watch events share instead of copying it.
    static let inlineValueBytesMax = 256
    static let headerBytesMax = 9 + 9 * ByteWriter.varintBytesMax
    static let leaseBytes = 1..<9

    let id: VersionID
    let header: VersionHeader
    let keyStart: Int
    let keyCount: Int
    let valueCount: Int
    /// Its bytes in the chunk.
    let size: Int

    var hasLongValue: Bool { valueCount > Self.inlineValueBytesMax }

    private enum Flag {
        static let isTombstone: UInt8 = 1
        static let hasLease: UInt8 = 2
        static let hasOrder: UInt8 = 4
        static let isUpdate: UInt8 = 8
        static let hasPrevious: UInt8 = 16
        static let hasSkip: UInt8 = 32
    }

    /// Reads what ``write(_:_:key:value:to:)`` has written. With other bytes the result may reach beyond them, but nothing is read there.
    init(_ id: VersionID, in bytes: UnsafeRawBufferPointer, at start: Int) {
        var position = start
        @inline(__always)
        func next() -> UInt8 {
            defer { position &+= 1 }
            return position < bytes.count ? bytes[position] : 0
        }
        @inline(__always)
        func varint() -> UInt64 {
            var byte = next()
            var (value, shift) = (UInt64(byte & 0x7F), UInt64(7))
            while byte >= 0x80 {
                byte = next()
                (value, shift) = (value | UInt64(byte & 0x7F) &<< shift, shift &+ 7)
            }
            return value
        }
        let flags = next()
        var lease: Int64 = 0
        if flags & Flag.hasLease != 0 {
            if position &+ 8 <= bytes.count {
                lease = Int64(bigEndian: bytes.loadUnaligned(fromByteOffset: position, as: Int64.self))
            }
            position &+= 8
        }
        var header = VersionHeader.tombstone(modified: Int64(bitPattern: varint()), order: 0)
        if flags & Flag.hasOrder != 0 { header.order = UInt32(truncatingIfNeeded: varint()) }
        if flags & Flag.isTombstone == 0 {
            (header.created, header.version, header.lease) = (header.modified, 1, lease)
        }
        if flags & Flag.isUpdate != 0 {
            header.created &-= Int64(bitPattern: varint())
            header.version = Int64(bitPattern: varint())
        }
        if flags & Flag.hasPrevious != 0 {
            header.link.depth = varint()
            header.link.previous.number = id.number &- varint()
        }
        if flags & Flag.hasSkip != 0 { header.link.skip.number = id.number &- varint() }
        let (keyCount, valueCount) = (Int(truncatingIfNeeded: varint()), Int(truncatingIfNeeded: varint()))
        (self.id, self.header, keyStart, self.keyCount, self.valueCount) = (id, header, position, keyCount, valueCount)
        size = position &- start &+ keyCount &+ (valueCount > Self.inlineValueBytesMax ? 0 : valueCount)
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
