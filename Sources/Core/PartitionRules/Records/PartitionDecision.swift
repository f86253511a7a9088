internal import Bytes
public import MVCC
internal import Registries

/// The last decision of an operator about moves of partitions. Earlier decisions are in the history of its key.
///
/// Its encoding is the message `holdfast.v1.PartitionDecision`.
public struct PartitionDecision: Hashable, Sendable {
    public enum Verdict: UInt8, CaseIterable, Hashable, Sendable {
        /// The moves are executed.
        case approve = 0
        /// The moves are not executed, and unfinished moves of the plan before are cancelled as well.
        case reject = 1
        /// Partitions return to the owners that they had when the last plan was approved.
        case rollBack = 2
    }

    public var verdict: Verdict
    /// The ``PartitionPlan/id`` of the plan.
    public var plan: UInt64
    /// The reason, for people.
    public var note: [UInt8]
    /// The revision of the store before the decision.
    public var before = Revision.zero
    /// The user who decided; empty if authentication is off.
    public var user: [UInt8] = []

    public init(_ verdict: Verdict, plan: UInt64, note: [UInt8] = []) {
        self.verdict = verdict
        self.plan = plan
        self.note = note
    }

    /// Nil for bytes that are not a decision.
    public init?(_ bytes: [UInt8]) {
        self.init(.approve, plan: 0)
        guard RecordReader.read(bytes, { try read(&$0) }) != nil else { return nil }
    }

    private mutating func read(_ reader: inout RecordReader) throws(CommandReader.Malformed) {
        while let (number, field) = try reader.next() {
            switch number {
            case 1:
                let value = UInt8(try field.integer(atMost: 255))
                guard let known = Verdict(rawValue: value) else { throw CommandReader.Malformed() }
                verdict = known
            case 2: plan = try field.integer()
            case 3: note = try field.text()
            case 4: before = Revision(try field.revision())
            case 5: user = try field.text(atMost: AuthLimits.nameBytesMax)
            default: throw CommandReader.Malformed()
            }
        }
    }

    public var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(field: 1, UInt64(verdict.rawValue))
        bytes.append(field: 2, plan)
        bytes.append(field: 3, note)
        bytes.append(field: 4, UInt64(before.number))
        bytes.append(field: 5, user)
        return bytes
    }
}
