internal import Bytes

/// Where a write came from, as the member that received it saw it.
public struct WriteOrigin: Hashable, Sendable {
    static let textBytesMax = 255

    public var member: UInt64
    /// The wall clock of that member.
    public var unixMilliseconds: UInt64
    /// The client's address, and the common name of its certificate; empty without one.
    public private(set) var address: [UInt8]
    public private(set) var certificate: [UInt8]

    public init(member: UInt64, unixMilliseconds: UInt64, address: String, certificate: String) {
        (self.member, self.unixMilliseconds) = (member, unixMilliseconds)
        self.address = Array(address.utf8.prefix(Self.textBytesMax))
        self.certificate = Array(certificate.utf8.prefix(Self.textBytesMax))
    }

    var encodedBytesMax: Int { 22 + address.count + certificate.count }

    func encode(to bytes: inout [UInt8]) { bytes.append(atMost: encodedBytesMax) { write(to: &$0) } }

    func write(to writer: inout ByteWriter) {
        writer.writeBigEndian(member)
        writer.writeVarint(unixMilliseconds)
        writer.writeLengthPrefixed(address)
        writer.writeLengthPrefixed(certificate)
    }

    /// Skips an origin without an allocation. Returns false if it is malformed.
    static func skip(in cursor: inout ByteCursor) -> Bool {
        guard cursor.readBigEndian(UInt64.self) != nil, cursor.readVarint() != nil,
            let address = cursor.skipLengthPrefixed(), let certificate = cursor.skipLengthPrefixed()
        else { return false }
        return max(address, certificate) <= textBytesMax
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        var fields = ReusedFields()
        try self.init(&reader, reusing: &fields)
    }

    init(_ reader: inout CommandReader, reusing fields: inout ReusedFields) throws(CommandReader.Malformed) {
        (member, unixMilliseconds) = (try reader.bigEndian(UInt64.self), try reader.varint())
        address = try reader.bytes(cachedIn: &fields.address)
        certificate = try reader.bytes(cachedIn: &fields.certificate)
        guard max(address.count, certificate.count) <= Self.textBytesMax else { throw CommandReader.Malformed() }
    }
}
