internal import Determinism

/// The order of the damage in a run. The same seed gives the same plan.
///
/// Damage that members can repair comes first and is repeated. Damage that makes them fail to start comes last, each kind at most once, because
/// such a member stays out: only a membership change can replace it, and an older copy of its directory would lack votes and entries. The others must
/// still be a majority.
public struct DamagePlan: Hashable, Sendable {
    /// The damage of one member.
    public struct Round: Hashable, Sendable {
        public var kind: DamageKind
        /// Selects the member, the file, the position in it, and the following pause.
        public var choice: UInt64
    }

    /// With fewer members, the cluster has no majority when one is out.
    public static let membersMin = 3
    /// Milliseconds between the end of one round and the start of the next.
    static let rests = 300...1_500

    /// The rounds at the end of the fault phase, after which members fail to start.
    public let rejections: [Round]
    private var chance: SplitMix64
    private var kinds: [DamageKind] = []

    public init(seed: UInt64, members: Int) {
        var seeds = SplitMix64(seed: seed ^ 0x6A09_E667_F3BC_C909)
        chance = SplitMix64(seed: seeds.next())
        let most = max(0, (members - 1) / 2)
        var rejections: [Round] = []
        for kind in DamageKind.rejected.shuffled(using: &chance).prefix(most) {
            rejections.append(Round(kind: kind, choice: chance.next()))
        }
        self.rejections = rejections
    }

    /// Returns the next round that members can repair. Every kind comes once before any is repeated.
    public mutating func nextRepair() -> Round {
        if kinds.isEmpty { kinds = DamageKind.repaired.shuffled(using: &chance) }
        return Round(kind: kinds.removeLast(), choice: chance.next())
    }

    /// Returns another round of the same kind, for another member or position, if a round lost no data.
    public mutating func again(_ round: Round) -> Round { Round(kind: round.kind, choice: chance.next()) }

    /// Returns the milliseconds between the end of a round and the next one.
    public static func rest(after round: Round) -> Int {
        rests.lowerBound + Int(round.choice % UInt64(rests.count))
    }
}
