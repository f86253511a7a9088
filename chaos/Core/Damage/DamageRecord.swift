/// A damage that was injected, and the reaction of the member.
public struct DamageRecord: Hashable, Sendable {
    public var kind: DamageKind
    /// The member's number, from 1.
    public var member: Int
    /// A description of the damage.
    public var damage: String
    public var finding: DamageResult
    /// When the damaged member was started, and when its reaction was known, in nanoseconds since the start of the run.
    public var start: UInt64
    public var end: UInt64

    public init(kind: DamageKind, member: Int, damage: String, finding: DamageResult, start: UInt64, end: UInt64) {
        self.kind = kind
        self.member = member
        self.damage = damage
        self.finding = finding
        self.start = start
        self.end = end
    }

    /// Whether the member stayed out of the cluster from then on.
    public var leavesMemberOut: Bool { kind.result == .rejection }
}
