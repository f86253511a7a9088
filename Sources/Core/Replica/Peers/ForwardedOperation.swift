internal import Bytes
internal import Coordination
public import Raft

/// A membership change or leadership transfer that a member forwards to the leader, under the same rules as a ``Forward``.
public struct ForwardedOperation: Hashable, Sendable {
    public enum Operation: Hashable, Sendable {
        case change(MembershipChange)
        /// Nil leaves the choice to the leader.
        case transfer(to: MemberID?)
    }

    /// The term in which the recipient is leader.
    public var term: Term
    public var header: ProposalHeader
    public var operation: Operation

    public init(term: Term, header: ProposalHeader, operation: Operation) {
        self.term = term
        self.header = header
        self.operation = operation
    }
}

/// Why a leader did not start a ``ForwardedOperation``, or why the operation failed. Retrying it unchanged would not help.
public struct OperationError: Hashable, Sendable {
    /// The term of the operation.
    public var term: Term
    /// The incarnationID of the origin that sent it.
    public var incarnationID: UInt64
    public var sequence: UInt64
    public var reason: MembershipError

    public init(term: Term, incarnationID: UInt64, sequence: UInt64, reason: MembershipError) {
        self.term = term
        self.incarnationID = incarnationID
        self.sequence = sequence
        self.reason = reason
    }
}

extension ForwardedOperation {
    private enum Kind: UInt8 {
        case change = 1
        case transfer = 2
        case fencedChange = 3
    }

    func encode(into bytes: inout [UInt8]) {
        bytes.appendBigEndian(term.number)
        bytes.append(contentsOf: header.encoded)
        switch operation {
        case .change(let change):
            bytes.append((change.fences.isEmpty ? Kind.change : .fencedChange).rawValue)
            change.encode(into: &bytes)
            if !change.fences.isEmpty { Fence.encode(change.fences, to: &bytes) }
        case .transfer(let target):
            bytes.append(Kind.transfer.rawValue)
            bytes.appendVarint(target?.rawValue ?? 0)
        }
    }

    init?(decoding cursor: inout ByteCursor) {
        guard let term = cursor.readBigEndian(UInt64.self), let header = ProposalHeader(decoding: &cursor),
            let kind = cursor.readBigEndian(UInt8.self).flatMap(Kind.init(rawValue:))
        else { return nil }
        let operation: Operation
        switch kind {
        case .change:
            guard let change = MembershipChange(decoding: &cursor) else { return nil }
            operation = .change(change)
        case .fencedChange:
            guard let change = MembershipChange(decoding: &cursor), let fences = Fence.decode(&cursor) else {
                return nil
            }
            operation = .change(MembershipChange(change.steps, fences: fences))
        case .transfer:
            guard let target = cursor.readVarint() else { return nil }
            operation = .transfer(to: target == 0 ? nil : MemberID(target))
        }
        self.init(term: Term(term), header: header, operation: operation)
    }
}

extension OperationError {
    func encode(into bytes: inout [UInt8]) {
        bytes.appendBigEndian(term.number)
        bytes.appendBigEndian(incarnationID)
        bytes.appendBigEndian(sequence)
        reason.encode(into: &bytes)
    }

    init?(decoding cursor: inout ByteCursor) {
        guard let term = cursor.readBigEndian(UInt64.self), let incarnationID = cursor.readBigEndian(UInt64.self),
            let sequence = cursor.readBigEndian(UInt64.self), let reason = MembershipError(decoding: &cursor)
        else { return nil }
        self.init(term: Term(term), incarnationID: incarnationID, sequence: sequence, reason: reason)
    }
}
