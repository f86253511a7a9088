internal import Bytes
public import Raft

/// Log entries that a member applied in a row. Integers are big-endian.
///
///     file:   "HOLDFAST LOG 1\n\0" · chunks
///     chunk:  length of the body (4) · CRC-32C of the body (4) · body
///     body:   wall clock (8) · cluster time (8) · last index (8) · revision (8) · hash (8) · number of entries (4) · entries
///     entry:  term (8) · stamp (8) · kind (1) · payload, with its length as a varint
///
/// A chunk without entries shows that nothing else was committed up to its time.
public struct LogChunk: Hashable, Sendable {
    public static let fileStart = Array("HOLDFAST LOG 1\n\0".utf8)
    public static let headerBytes = 8
    /// A member ends a chunk long before it has this size, with one entry of the largest size.
    public static let bodyBytesMax = 256 << 20

    /// When the chunk was made: nanoseconds since 1970, and cluster time.
    public var unixNanoseconds: UInt64 = 0
    public var clusterTime: UInt64 = 0
    /// The applied index, the revision and the rolling hash of the state after the entries.
    public var lastIndex: UInt64 = 0
    public var revision: Int64 = 0
    public var hash: UInt64 = 0
    public var entries: [Entry] = []

    public init() {}

    /// The index of the last entry before this chunk.
    public var previousIndex: UInt64 { lastIndex - UInt64(entries.count) }

    /// When the leader appended the entry, by the wall clock of the member that wrote the chunk.
    func unixNanoseconds(of entry: Entry) -> UInt64 {
        unixNanoseconds - min(clusterTime - min(entry.stamp.nanoseconds, clusterTime), unixNanoseconds)
    }

    public var encoded: [UInt8] {
        var body: [UInt8] = []
        for number in [unixNanoseconds, clusterTime, lastIndex, UInt64(bitPattern: revision), hash] {
            body.appendBigEndian(number)
        }
        body.appendBigEndian(UInt32(entries.count))
        for entry in entries {
            body.appendBigEndian(entry.term.number)
            body.appendBigEndian(entry.stamp.nanoseconds)
            body.append(entry.kind.rawValue)
            body.appendLengthPrefixed(entry.payload)
        }
        var header: [UInt8] = []
        header.appendBigEndian(UInt32(body.count))
        header.appendBigEndian(CRC32C.of(body))
        return header + body
    }

    /// The length of the chunk that begins with these bytes; nil if they are too few, or it is too long.
    public static func length(header: [UInt8]) -> Int? {
        let body = header.prefix(4).reduce(0) { $0 << 8 | Int($1) }
        return header.count >= headerBytes && body <= bodyBytesMax ? headerBytes + body : nil
    }

    /// Nil unless the bytes are exactly one intact chunk.
    public init?(decoding bytes: [UInt8]) {
        guard Self.length(header: bytes) == bytes.count, bytes.withUnsafeBytes({ read($0) }) else { return nil }
    }

    private mutating func read(_ bytes: UnsafeRawBufferPointer) -> Bool {
        var cursor = ByteCursor(bytes)
        guard cursor.readSlice(4) != nil, cursor.readBigEndian(UInt32.self) == CRC32C.of(cursor.rest) else {
            return false
        }
        let numbers = (0..<5).compactMap { _ in cursor.readBigEndian(UInt64.self) }
        guard numbers.count == 5, let count = cursor.readBigEndian(UInt32.self), count <= numbers[2] else {
            return false
        }
        (unixNanoseconds, clusterTime, lastIndex) = (numbers[0], numbers[1], numbers[2])
        (revision, hash) = (Int64(bitPattern: numbers[3]), numbers[4])
        for remaining in (0..<UInt64(count)).reversed() {
            guard let term = cursor.readBigEndian(UInt64.self), let stamp = cursor.readBigEndian(UInt64.self),
                let kind = cursor.readBigEndian(UInt8.self).flatMap(Entry.Kind.init),
                let payload = cursor.readLengthPrefixed()
            else { return false }
            entries.append(
                Entry(
                    index: LogIndex(lastIndex - remaining), term: Term(term), stamp: ClusterTime(nanoseconds: stamp),
                    kind: kind,
                    payload: payload))
        }
        return cursor.isAtEnd
    }
}
