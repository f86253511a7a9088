internal import Bytes
public import MVCC
internal import Registries

/// The owner of a value, as the key of the claim stores it.
public struct ClaimRecord: Hashable, Sendable {
    public var owner: [UInt8]
    /// The revision at which the owner got the value: the claim's fencing token. Later owners have higher ones.
    public var token: Revision
    /// The value as its owner wrote it.
    public var original: [UInt8]
    /// Cluster time in nanoseconds at which the claim ends unless it is confirmed; 0 for a permanent one.
    public var expires: UInt64 = 0
    /// The claim ends with this lease.
    public var lease = LeaseID.none
    /// Whether there is an index key for its owner.
    public var isIndexed = false
    /// Data that the client stores with the claim.
    public var metadata: [UInt8] = []
    /// Its ``NameForms/lookalikes``, each of which has an index key.
    public var lookalikes: [[UInt8]] = []

    /// Whether the claim has ended by itself. Its record may still be stored for a while.
    public func isOver(at time: UInt64) -> Bool { expires != 0 && expires <= time }
}

extension ClaimRecord {
    private enum Flags {
        static let original: UInt8 = 1
        static let expires: UInt8 = 2
        static let metadata: UInt8 = 4
        static let indexed: UInt8 = 8
        static let lookalikes: UInt8 = 16
        static let all: UInt8 = 31
    }

    /// Encodes the record without the lease, which the key has. Whatever follows from the normalised value is omitted, because there are many claims.
    func encoded(under value: [UInt8]) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(owner.count + 8 + (original == value ? 0 : original.count + 2))
        bytes.append(
            (original == value ? 0 : Flags.original) | (expires == 0 ? 0 : Flags.expires)
                | (metadata.isEmpty ? 0 : Flags.metadata) | (isIndexed ? Flags.indexed : 0)
                | (lookalikes.isEmpty ? 0 : Flags.lookalikes))
        bytes.appendLengthPrefixed(owner)
        bytes.append(signed: token.number)
        if original != value { bytes.appendLengthPrefixed(original) }
        if expires != 0 { bytes.appendVarint(expires) }
        if !metadata.isEmpty { bytes.appendLengthPrefixed(metadata) }
        if !lookalikes.isEmpty { bytes.append(lookalikes: lookalikes) }
        return bytes
    }

    /// Reads what the key of the claim of `value` stores.
    public init(_ bytes: [UInt8], under value: [UInt8], lease: LeaseID) {
        guard let record = Self.read(bytes, under: value, lease: lease) else {
            unreachable("what the registry wrote of a claim can be read")
        }
        self = record
    }

    /// Nil for bytes that the registry did not write.
    package static func read(_ bytes: [UInt8], under value: [UInt8], lease: LeaseID) -> Self? {
        bytes.withUnsafeBytes { buffer in
            var reader = CommandReader(cursor: ByteCursor(buffer))
            return try? Self(&reader, under: value, lease: lease)
        }
    }

    private init(_ reader: inout CommandReader, under value: [UInt8], lease: LeaseID) throws(CommandReader.Malformed) {
        let flags = try reader.flags(Flags.all)
        owner = try reader.bytes()
        token = Revision(try reader.signed())
        original = flags & Flags.original == 0 ? value : try reader.bytes()
        if flags & Flags.expires != 0 { expires = try reader.varint() }
        if flags & Flags.metadata != 0 { metadata = try reader.bytes() }
        if flags & Flags.lookalikes != 0 { lookalikes = try reader.lookalikes() }
        isIndexed = flags & Flags.indexed != 0
        self.lease = lease
    }
}
