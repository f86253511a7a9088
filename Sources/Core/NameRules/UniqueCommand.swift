public import MVCC
public import Registries
public import TopicRules

/// A request to the registry of unique names.
public enum UniqueCommand: Equatable, Sendable {
    /// Executes all steps, or none. The error names every step that cannot be executed.
    case change([ClaimStep])
    /// Like `change`, for clients that read the outcome from a topic: a ``ClaimsOutcome`` there contains what was done,
    /// or why nothing was.
    case submit([ClaimStep], outcome: Topic)
    /// Allocates this many numbers, none of which was allocated before.
    case allocate(sequence: [UInt8], count: UInt64)
    /// Creates or changes a namespace.
    case define(UniqueDefinition)
    /// Changes only the rules that it names.
    case update(NamespaceUpdate)
    /// Begins a *standstill*: stops new claims in the namespace for a while, so that a member can read all claims for a
    /// new policy.
    case standStill(namespace: [UInt8], version: UInt64)
    /// Gives claims and blocks the look-alike forms of a new policy, and extends the standstill that began at that revision.
    /// The forms of claims have no effect without the step `lookalike`, so any number of entries can precede the policy that adds it.
    /// If that is not defined, the blocks stay extended.
    case index(namespace: [UInt8], standstill: Revision, [NameForms])
    /// Gives a namespace new steps after a standstill, and begins a ``PolicyConversion`` with up to `count` names. The definition has no moves.
    case redefine(UniqueDefinition, count: Int)
    /// From a member: ends the standstill of this version, if there is one, because its client has gone.
    case resume(namespace: [UInt8], version: UInt64)
    /// From a member: converts up to `count` further names. It does nothing if all are done.
    case convert(namespace: [UInt8], count: Int)
    /// Deletes a namespace. Unless it is forced, there must be no claims and blocks.
    case remove(namespace: [UInt8], isForced: Bool)
}

/// The new definition of a namespace.
public struct UniqueDefinition: Hashable, Sendable {
    /// A claim or a block whose value has another normalised form with the new policy.
    public struct Move: Hashable, Sendable {
        public var from: [UInt8]
        public var to: [UInt8]

        public init(from: [UInt8], to: [UInt8]) {
            self.from = from
            self.to = to
        }
    }

    public var name: [UInt8]
    /// Its version is the one to replace; 0 for a new namespace.
    public var namespace: UniqueNamespace
    /// The revision since which new claims are stopped, if the new policy normalises values differently.
    public var standstill: Revision
    public var claims: [Move]
    public var blocks: [Move]

    public init(
        _ name: [UInt8], _ namespace: UniqueNamespace, standstill: Revision = .zero, claims: [Move] = [],
        blocks: [Move] = []
    ) {
        self.name = name
        self.namespace = namespace
        self.standstill = standstill
        self.claims = claims
        self.blocks = blocks
    }
}

/// The result of a ``UniqueCommand``.
public enum UniqueResult: Hashable, Sendable {
    /// The resulting claims, in the order of the steps.
    case claims([Claim])
    /// The offset of the outcome in its topic.
    case submitted(Int64)
    /// The first of the numbers. The others follow it.
    case allocated(UInt64)
    /// The version of the namespace's policy.
    case namespace(version: UInt64)
}

/// A value with its owner.
public struct Claim: Hashable, Sendable {
    public var name: ClaimName
    public var record: ClaimRecord

    public init(_ name: ClaimName, _ record: ClaimRecord) {
        self.name = name
        self.record = record
    }

    /// Reads a key of the registry; nil if it is not that of a claim.
    public init?(_ keyValue: KeyValue) {
        guard let name = ClaimName(claimKey: keyValue.key) else { return nil }
        self.init(name, ClaimRecord(keyValue.value, under: name.value, lease: keyValue.lease))
    }
}
