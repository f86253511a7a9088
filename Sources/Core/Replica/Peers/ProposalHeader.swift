internal import Bytes
public import Raft

/// The first bytes of every command entry, and the tag of a configuration entry. It identifies the request and the member that received it.
///
/// That member recognises the entry by this header when it applies it, whichever member proposed it and in whichever term.
/// So a response never depends on a message that may be lost, duplicated or reordered.
public struct ProposalHeader: Hashable, Sendable {
    /// The member that received the request from a client.
    public var origin: MemberID
    /// ``Coordination/MemberIncarnation/number`` of that member, so that requests of earlier incarnations are not confused with current ones.
    public var incarnationID: UInt64
    /// Strictly increasing within one incarnationID, in the order in which requests were handed over. In a batch, that of its first request.
    public var sequence: UInt64

    public init(origin: MemberID, incarnationID: UInt64, sequence: UInt64) {
        self.origin = origin
        self.incarnationID = incarnationID
        self.sequence = sequence
    }

    /// The number of bytes of an encoded header.
    public static let byteCount = 24

    /// The header followed by the command, as an entry's payload.
    public func payload(with command: [UInt8]) -> [UInt8] { payload(with: command[...]) }

    func payload(with command: ArraySlice<UInt8>) -> [UInt8] {
        [UInt8](atMost: Self.byteCount + command.count) { writer in
            write(to: &writer)
            command.withUnsafeBytes { writer.write($0) }
        }
    }

    func write(to writer: inout ByteWriter) {
        writer.writeBigEndian(origin.rawValue)
        writer.writeBigEndian(incarnationID)
        writer.writeBigEndian(sequence)
    }

    /// The header alone: the tag of a configuration entry.
    var encoded: [UInt8] { payload(with: [UInt8]()) }

    /// Reads the header at the front of a payload. Returns nil if the payload is too short.
    public init?(frontOf payload: [UInt8]) {
        let header = payload.withUnsafeBytes { bytes -> ProposalHeader? in
            var cursor = ByteCursor(bytes)
            return ProposalHeader(decoding: &cursor)
        }
        guard let header else { return nil }
        self = header
    }

    init?(decoding cursor: inout ByteCursor) {
        guard let origin = cursor.readBigEndian(UInt64.self), let incarnationID = cursor.readBigEndian(UInt64.self),
            let sequence = cursor.readBigEndian(UInt64.self)
        else { return nil }
        self.init(origin: MemberID(origin), incarnationID: incarnationID, sequence: sequence)
    }
}
