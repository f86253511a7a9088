internal import Bytes
public import Raft

/// Requests that a member forwards to the leader.
///
/// They are valid for one term only, and accepted only in the order of their sequence numbers. The network may duplicate a forward minutes later,
/// and a request must not be appended twice.
public struct Forward: Hashable, Sendable {
    /// The term in which the recipient is leader.
    public var term: Term
    /// Entry payloads, each starting with its ``ProposalHeader``, in ascending order of their sequence numbers.
    public var payloads: [[UInt8]]

    public init(term: Term, payloads: [[UInt8]]) {
        self.term = term
        self.payloads = payloads
    }
}

/// A leader's rejection of forwarded requests that it did not append. They are certainly not applied, so their origin may send them again.
public struct ForwardError: Hashable, Sendable {
    /// The term of the forward.
    public var term: Term
    /// The incarnationID of the origin that sent them.
    public var incarnationID: UInt64
    /// The sequence numbers in the headers of the rejected entries.
    public var sequences: [UInt64]

    public init(term: Term, incarnationID: UInt64, sequences: [UInt64]) {
        self.term = term
        self.incarnationID = incarnationID
        self.sequences = sequences
    }
}

extension Forward {
    /// Maximum number of entries in one forward.
    public static let payloadsMax = 8_192
    /// Maximum bytes of commands in one forward. A single longer command is sent alone.
    public static let bytesMax = 1 << 20

    func encode(into bytes: inout [UInt8]) {
        bytes.appendBigEndian(term.number)
        bytes.appendVarint(UInt64(payloads.count))
        for payload in payloads { bytes.appendLengthPrefixed(payload) }
    }

    init?(decoding cursor: inout ByteCursor) {
        guard let term = cursor.readBigEndian(UInt64.self), let count = cursor.readVarint(),
            count <= UInt64(Self.payloadsMax)
        else { return nil }
        var payloads: [[UInt8]] = []
        for _ in 0..<count {
            guard let payload = cursor.readLengthPrefixed() else { return nil }
            payloads.append(payload)
        }
        self.init(term: Term(term), payloads: payloads)
    }
}

extension ForwardError {
    func encode(into bytes: inout [UInt8]) {
        bytes.appendBigEndian(term.number)
        bytes.appendBigEndian(incarnationID)
        bytes.appendVarint(UInt64(sequences.count))
        for sequence in sequences { bytes.appendVarint(sequence) }
    }

    init?(decoding cursor: inout ByteCursor) {
        guard let term = cursor.readBigEndian(UInt64.self), let incarnationID = cursor.readBigEndian(UInt64.self),
            let count = cursor.readVarint(), count <= UInt64(Forward.payloadsMax)
        else { return nil }
        var sequences: [UInt64] = []
        for _ in 0..<count {
            guard let sequence = cursor.readVarint() else { return nil }
            sequences.append(sequence)
        }
        self.init(term: Term(term), incarnationID: incarnationID, sequences: sequences)
    }
}
