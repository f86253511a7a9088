/// Restrictions on membership changes beyond what safety requires.
///
/// Quorums overlap without these rules. The rules prevent changes after which one more failure would leave the cluster without a quorum.
public struct MembershipRules: Hashable, Sendable {
    /// Maximum number of learners. Another one is rejected with ``MembershipError/tooManyLearners``. Nil sets no limit besides the one for members.
    public var learnersMax: Int?
    /// Whether enough voters must have been started before a voter is added or removed, and all voters must respond before a member is added.
    /// This is etcd's `--strict-reconfig-check`.
    public var isStrict: Bool
    /// Whether a change waits for an earlier one to finish, until its request times out, instead of being rejected with
    /// ``MembershipError/changeInProgress``.
    public var takesTurns: Bool

    /// Whether a change first appends an entry, and counts only the members that acknowledge it.
    public var probesMembers: Bool

    public init(learnersMax: Int? = nil, isStrict: Bool = false, takesTurns: Bool = false, probesMembers: Bool = false)
    {
        self.probesMembers = probesMembers
        self.learnersMax = learnersMax
        self.isStrict = isStrict
        self.takesTurns = takesTurns
    }

    /// Only the rules that safety requires.
    public static let lenient = MembershipRules()
    /// etcd's default rules.
    public static let etcd = MembershipRules(learnersMax: 1, isStrict: true, takesTurns: true)
}
