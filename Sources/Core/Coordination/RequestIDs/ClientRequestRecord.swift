internal import Bytes
internal import MVCC

/// What is stored of a request: enough to recognise it, and to return the same result again.
struct ClientRequestRecord: Equatable, Sendable {
    /// The stored result, as ``CachedResult`` encodes it.
    enum CommandResult: Equatable, Sendable {
        /// A whole result of more than ``InlineBytes/countMax`` bytes.
        case whole([UInt8])
        case inline(InlineBytes)
        /// Without the keys and values that the request read.
        case shortened([UInt8])
        /// A client asked for the outcome before the request arrived, so the request will not be executed.
        case abandoned

        init(whole bytes: [UInt8]) { self = InlineBytes(bytes).map(Self.inline) ?? .whole(bytes) }
    }

    /// A ``StableHash`` of the request; 0 if it was abandoned.
    var digest: UInt64
    /// The revision in the header of the response.
    var revision: Revision
    var result: CommandResult

    /// The bytes that the record counts towards ``ClientRequestLimits/bytesMax``.
    var bytes: Int {
        switch result {
        case .whole(let result), .shortened(let result): ClientRequestLimits.recordBytes + result.count
        case .inline(let result): ClientRequestLimits.recordBytes + result.count
        case .abandoned: ClientRequestLimits.recordBytes
        }
    }

    func add(to hash: inout StableHash) {
        ByteWriter.withBytes(atMost: bytes, { write(to: &$0) }, { hash.add($0) })
    }

    func encode(to bytes: inout [UInt8]) { bytes.append(atMost: self.bytes) { write(to: &$0) } }

    private func write(to writer: inout ByteWriter) {
        writer.writeBigEndian(digest)
        writer.writeVarint(UInt64(bitPattern: revision.number))
        switch result {
        case .whole(let result):
            writer.write(0)
            writer.writeLengthPrefixed(result)
        case .inline(let result):
            writer.write(0)
            writer.writeVarint(UInt64(result.count))
            result.withUnsafeBytes { for byte in $0 { writer.write(byte) } }
        case .shortened(let result):
            writer.write(1)
            writer.writeLengthPrefixed(result)
        case .abandoned: writer.write(2)
        }
    }

    init(digest: UInt64, revision: Revision, result: CommandResult) {
        self.digest = digest
        self.revision = revision
        self.result = result
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        digest = try reader.bigEndian(UInt64.self)
        revision = Revision(try reader.signed())
        switch try reader.byte() {
        case 0: result = CommandResult(whole: try reader.bytes())
        case 1: result = .shortened(try reader.bytes())
        case 2: result = .abandoned
        default: throw CommandReader.Malformed()
        }
    }
}
