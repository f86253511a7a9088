internal import Bytes

/// Encodes a view in pieces. In ``SnapshotFormat/byKey`` equal states have equal encodings on every member.
public struct SnapshotEncoder: Sendable {
    private let view: StoreView
    /// The last revision to include.
    private let last: Int64
    private var keyspace: Keyspace
    private var live: TreeCursor
    private var deleted: TreeCursor
    /// The versions of the key that is being encoded.
    private var chain = ChainCursor()
    private var hasWrittenKey = false
    private var writesChunks = false
    /// The chunks that are left, and the long values of the last one.
    private var chunks: VersionLog.ChunkCursor?
    private var longValues: ArraySlice<[UInt8]> = []
    private var stage = Stage.users
    private var buffer: [UInt8] = []
    /// The number of bytes in the buffer that were already returned.
    private var sent = 0
    /// The checksum of all bytes encoded so far.
    private var checksum = CRC32C()

    private enum Stage: Sendable { case users, system, ended }

    /// Above this many returned bytes, the rest of the buffer is moved to the front.
    private static let sentBytesMax = 1 << 20

    /// - Parameter revision: encodes the store as of this revision, if it is an earlier one. Later compactions still apply.
    public init(_ view: StoreView, through revision: Revision? = nil) { self.init(view, .byKey, through: revision) }

    public init(_ view: StoreView, format: SnapshotFormat) { self.init(view, format, through: nil) }

    private init(_ view: StoreView, _ format: SnapshotFormat, through revision: Revision?) {
        invariant(format == .byKey || view.isSwept, "chunks in a snapshot have no compacted versions")
        writesChunks = format == .chunks
        if writesChunks { chunks = VersionLog.ChunkCursor(view.users.versions) }
        self.view = view
        last = min(revision ?? view.revision, view.revision).number
        keyspace = view.users
        live = TreeCursor(view.users.live)
        deleted = TreeCursor(view.users.deleted)
        buffer.append(format.rawValue)
        buffer.appendVarint(UInt64(bitPattern: last))
        buffer.appendVarint(UInt64(bitPattern: view.users.floor.number + 1))
        buffer.appendVarint(UInt64(bitPattern: view.system.floor.number + 1))
        checksum.add(buffer)
    }

    /// Starts at a key and without a header, for ``hashNext(_:)``. System keys come after all other keys.
    init(_ view: StoreView, from key: [UInt8]) {
        self.view = view
        last = view.revision.number
        stage = SystemKeyspace.contains(key) ? .system : .users
        keyspace = stage == .users ? view.users : view.system
        (live, deleted) = (TreeCursor(keyspace.live, at: key), TreeCursor(keyspace.deleted, at: key))
    }

    /// Adds the next version to a hash instead of returning it. Returns its size in bytes; nil at the end.
    mutating func hashNext(_ hash: inout StableHash) -> Int? {
        guard stage != .ended else { return nil }
        buffer.removeAll(keepingCapacity: true)
        writeNext()
        // Versions that are compacted but not swept yet produce no bytes, so they do not affect the hash.
        if !buffer.isEmpty { buffer.withUnsafeBytes { hash.add($0) } }
        return buffer.count
    }

    /// The next key that has data left, if no key is in progress; empty at the end.
    var nextKey: [UInt8]? {
        guard chain.isAtEnd else { return nil }
        var ahead = self
        ahead.buffer = []
        while ahead.stage != .ended {
            if let id = ahead.writeNext() { return ahead.keyspace.versions[id]?.key }
            if !ahead.buffer.isEmpty { return ahead.stage == .ended ? [] : SystemKeyspace.prefix }
        }
        return []
    }

    /// Returns the next bytes, between 1 and `bytesMax`; nil at the end.
    public mutating func next(bytesMax: Int) -> [UInt8]? {
        let wanted = max(bytesMax, 1)
        if stage != .ended {
            let start = buffer.count
            while buffer.count - sent < wanted, stage != .ended {
                if writesChunks { writeNextOfChunks() } else { writeNext() }
            }
            buffer.withUnsafeBytes { checksum.add(UnsafeRawBufferPointer(rebasing: $0[start...])) }
            if stage == .ended { buffer.appendBigEndian(checksum.value) }
        }
        guard sent < buffer.count else { return nil }
        let piece = Array(buffer[sent..<min(sent + wanted, buffer.count)])
        sent += piece.count
        if sent == buffer.count || sent > Self.sentBytesMax {
            buffer.removeSubrange(..<sent)
            sent = 0
        }
        return piece
    }

    /// Passes one version, and returns it if it was encoded. After the last one, ends the keyspace.
    @discardableResult
    private mutating func writeNext() -> VersionID? {
        if chain.isAtEnd {
            guard let newest = nextKeysVersion() else {
                endKeyspace()
                return nil
            }
            chain.begin(at: newest, floor: keyspace.floor.number, in: keyspace.versions)
            hasWrittenKey = false
        }
        guard let id = chain.next(floor: keyspace.floor.number, in: keyspace.versions),
            let record = keyspace.versions[id], record.modified <= last
        else { return nil }
        write(record)
        return id
    }

    /// Writes a long value, a chunk, or the newest version of a key. After the last of these, ends the keyspace.
    private mutating func writeNextOfChunks() {
        if let value = longValues.popFirst() {
            buffer.append(SnapshotFormat.Item.longValue.rawValue)
            return buffer.appendLengthPrefixed(value)
        }
        if let (number, chunk) = chunks?.next() {
            buffer.append(SnapshotFormat.Item.chunk.rawValue)
            buffer.appendVarint(number)
            buffer.appendBigEndian(chunk.alive.bits)
            chunk.appendVersions(to: &buffer)
            return longValues = chunk.longValues[...]
        }
        let isDeleted = isDeletedKeyNext
        guard isDeleted || !live.isAtEnd else { return endKeyspace() }
        if isDeleted { Self.writeNewest(&deleted, to: &buffer) } else { Self.writeNewest(&live, to: &buffer) }
    }

    private static func writeNewest(_ cursor: inout TreeCursor, to buffer: inout [UInt8]) {
        let id = cursor.id
        cursor.withKey { key in
            buffer.append(atMost: 1 + 2 * ByteWriter.varintBytesMax + key.count) { writer in
                writer.write(SnapshotFormat.Item.newest.rawValue)
                writer.writeVarint(id.number)
                writer.writeVarint(UInt64(key.count))
                writer.write(key)
            }
        }
        cursor.advance()
    }

    @inline(__always)
    private var isDeletedKeyNext: Bool { !deleted.isAtEnd && (live.isAtEnd || deleted.precedes(live)) }

    private mutating func nextKeysVersion() -> VersionID? {
        if isDeletedKeyNext {
            defer { deleted.advance() }
            return deleted.id
        }
        guard !live.isAtEnd else { return nil }
        defer { live.advance() }
        return live.id
    }

    private mutating func endKeyspace() {
        buffer.append(SnapshotFormat.Item.endOfKeyspace.rawValue)
        guard stage == .users else {
            stage = .ended
            return
        }
        stage = .system
        keyspace = view.system
        if writesChunks { chunks = VersionLog.ChunkCursor(keyspace.versions) }
        live = TreeCursor(keyspace.live)
        deleted = TreeCursor(keyspace.deleted)
    }

    private mutating func write(_ record: VersionRecord) {
        let (header, writesKey) = (record.header, !hasWrittenKey)
        hasWrittenKey = true
        buffer.append(atMost: 2 + 7 * ByteWriter.varintBytesMax + (writesKey ? record.layout.keyCount : 0)) { writer in
            if writesKey {
                writer.write(SnapshotFormat.Item.key.rawValue)
                writer.writeVarint(UInt64(record.layout.keyCount))
                record.withKey { writer.write($0) }
            }
            writer.write((header.isTombstone ? SnapshotFormat.Item.tombstone : .version).rawValue)
            if !header.isTombstone { writer.writeVarint(UInt64(bitPattern: header.created)) }
            writer.writeVarint(UInt64(bitPattern: header.modified))
            writer.writeVarint(UInt64(header.order))
            guard !header.isTombstone else { return }
            writer.writeVarint(UInt64(bitPattern: header.version))
            writer.writeVarint(UInt64(bitPattern: header.lease))
            writer.writeVarint(UInt64(record.layout.valueCount))
        }
        record.withValue { buffer.append(contentsOf: $0) }
    }
}
