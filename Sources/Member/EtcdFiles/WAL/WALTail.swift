internal import Bytes
internal import Protobuf

/// The end of an etcd member's write-ahead log, read from its last file. It shows whether the member's database has all entries.
///
///     frame:  length (8, little-endian; if its top bit is set, bits 56 to 58 count the padding) · record · padding
///     record: type (field 1) · CRC-32C of all data so far (2) · data (3)
///     entry:  type (field 1) · term (2) · index (3) · data (4)
///     metadata: member (field 1) · cluster (2)
///
/// The data of ordinary entries is not decoded: nothing in the log shows which of them were committed.
public struct WALTail: Hashable, Sendable {
    /// The index of the last entry.
    public private(set) var lastIndex: UInt64
    /// Its term; 0 if it is in an earlier file.
    public private(set) var lastTerm: UInt64 = 0
    /// No entry after this index has data. The empty entry with which a term begins changes no database.
    public private(set) var lastIndexWithData: UInt64

    public private(set) var memberID: UInt64 = 0
    public private(set) var clusterID: UInt64 = 0
    /// The members that the entries of the first term add, each in JSON.
    public private(set) var firstMembers: [[UInt8]] = []

    /// Whether the log has nothing but its members, as `etcdutl snapshot restore` leaves it. The first election begins term 2.
    public var isFromRestore: Bool { lastTerm == 1 && lastIndex == firstMembers.count }

    private enum RecordType: UInt64 {
        case metadata = 1
        case entry = 2
        /// Continues the checksum of the previous file.
        case checksum = 4
    }

    /// The index of the first entry of a file named `SEQUENCE-INDEX.wal`; nil for other names. Names sort in the order of the files.
    public static func firstIndex(ofFileNamed name: String) -> UInt64? {
        let parts = name.dropLast(4).split(separator: "-")
        guard name.hasSuffix(".wal"), parts.map(\.count) == [16, 16], UInt64(parts[0], radix: 16) != nil else {
            return nil
        }
        return UInt64(parts[1], radix: 16)
    }

    /// Returns nil if a record is damaged or incomplete, because entries may follow it.
    public init?(_ file: FileContents, firstIndex: UInt64) {
        lastIndex = max(firstIndex, 1) - 1
        lastIndexWithData = lastIndex
        var checksum = CRC32C()
        var offset = 0
        while offset < file.size {
            let frame = file.read(8, offset)
            guard frame.count == 8 else { return nil }
            let field = frame.withUnsafeBytes { $0.littleEndian(UInt64.self, at: 0) }
            // etcd fills a file with zeros before it uses it.
            guard field != 0 else { return }
            let length = Int(field & (1 << 56 - 1))
            guard length <= file.size - offset - 8 else { return nil }
            guard (try? add(file.read(length, offset + 8), &checksum)) == true else { return nil }
            offset += 8 + length + (field >> 63 == 1 ? Int(field >> 56 & 7) : 0)
        }
    }

    /// Returns false if the record's checksum is wrong.
    private mutating func add(_ bytes: [UInt8], _ checksum: inout CRC32C) throws(ProtobufError) -> Bool {
        let record = try Record(decoding: bytes)
        if record.type == RecordType.checksum.rawValue { checksum = CRC32C(continuing: record.checksum) }
        checksum.add(record.data)
        guard checksum.value == record.checksum else { return false }
        if record.type == RecordType.metadata.rawValue {
            // The metadata is decoded as an entry, because its two numbers have the field numbers of an entry's first
            // two.
            let metadata = try Entry(decoding: record.data)
            (memberID, clusterID) = (metadata.type, metadata.term)
        }
        guard record.type == RecordType.entry.rawValue else { return true }
        let entry = try Entry(decoding: record.data)
        (lastIndex, lastTerm) = (entry.index, entry.term)
        if entry.term == 1, entry.type == Entry.configuration, firstMembers.count < BackupFile.etcdMembersMax {
            // A configuration change is decoded as an entry too: its context, which describes the member, has the field
            // number of the data.
            firstMembers.append((try? Entry(decoding: entry.data))?.data ?? [])
        }
        // An entry replaces those from its index on.
        lastIndexWithData = entry.data.isEmpty ? min(lastIndexWithData, max(entry.index, 1) - 1) : entry.index
        return true
    }

    struct Record: ProtobufMessage {
        var type: UInt64 = 0
        var checksum: UInt32 = 0
        var data: [UInt8] = []

        mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
            while let field = try reader.nextField() {
                switch field {
                case 1: try reader.read(into: &type)
                case 2: try reader.read(into: &checksum)
                case 3: try reader.read(into: &data)
                default: try reader.skipField()
                }
            }
        }

        func encode(to bytes: inout [UInt8]) {
            bytes.appendField(1, type)
            bytes.appendField(2, checksum)
            bytes.appendField(3, data)
        }
    }

    struct Entry: ProtobufMessage {
        static let configuration: UInt64 = 1

        var type: UInt64 = 0
        var term: UInt64 = 0
        var index: UInt64 = 0
        var data: [UInt8] = []

        mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
            while let field = try reader.nextField() {
                switch field {
                case 1: try reader.read(into: &type)
                case 2: try reader.read(into: &term)
                case 3: try reader.read(into: &index)
                case 4: try reader.read(into: &data)
                default: try reader.skipField()
                }
            }
        }

        func encode(to bytes: inout [UInt8]) {
            bytes.appendField(1, type)
            bytes.appendField(2, term)
            bytes.appendField(3, index)
            bytes.appendField(4, data)
        }
    }
}
