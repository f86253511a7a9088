public import MVCC
public import Registries

/// One change of a claim. Several steps are executed in order, either all or none.
public struct ClaimStep: Hashable, Sendable {
    /// How long a claim lasts.
    public struct Terms: Hashable, Sendable {
        /// The claim ends with this lease.
        public var lease: LeaseID
        /// For a reservation: it ends after this cluster time. 0 for a permanent claim.
        public var milliseconds: UInt64

        public init(lease: LeaseID = .none, milliseconds: UInt64 = 0) {
            self.lease = lease
            self.milliseconds = milliseconds
        }
    }

    public enum Action: Hashable, Sendable {
        /// Claims the value for the owner if it is free. If the owner already has it, the claim gets these terms.
        case claim(original: [UInt8], Terms, metadata: [UInt8])
        /// Claims the first value that is free, starting with the step's own and then the others. For random codes.
        case claimFree(others: [[UInt8]], Terms, metadata: [UInt8])
        /// Gives the owner's claim other terms, for example to extend a reservation or to make it permanent. The claim must not have ended.
        case confirm(Terms)
        case release
        /// Transfers the claim to another owner. No other client can claim the value in between.
        case transfer(to: [UInt8])
        /// Releases the value and claims another one in the same namespace, for the same owner. The claim keeps the terms and metadata that are left out.
        case rename(to: [UInt8], original: [UInt8], Terms, metadata: [UInt8])
        /// Prevents claims of the value for this time; 0 for forever. A current owner keeps it.
        case block(milliseconds: UInt64)
        /// Like `block`, with the value as it was written. If the step has an owner, that owner can still claim the
        /// value: a quarantine.
        case blockAsWritten(original: [UInt8], milliseconds: UInt64)
        case unblock
    }

    public struct Options: OptionSet, Hashable, Sendable {
        public let rawValue: UInt8

        public init(rawValue: UInt8) { self.rawValue = rawValue }

        /// The claim gets the metadata of the step even if that is empty.
        public static let replacesMetadata = Self(rawValue: 1)
        /// A claim from an export: the limits of the namespace, and the rule that owners are users, do not apply.
        public static let restores = Self(rawValue: 2)
        static let all: UInt8 = 3
    }

    public var name: ClaimName
    /// The version of the policy that normalised the value.
    public var policy: UInt64
    /// The owner of the value, or the one that claims it. Empty if the action needs none.
    public var owner: [UInt8]
    /// The token that the claim must have; 0 for any.
    public var token: Int64
    public var action: Action
    /// The ``NameForms/lookalikes`` of the value that is claimed, blocked or unblocked. A step that has them has no other random codes.
    public var lookalikes: [[UInt8]] = []
    public var options: Options = []

    /// Whether it needs ``OldFeature/nameRules``.
    package var isOfNameRules: Bool { if case .blockAsWritten = action { true } else { !options.isEmpty } }

    public init(_ name: ClaimName, policy: UInt64, owner: [UInt8], token: Int64 = 0, _ action: Action) {
        self.name = name
        self.policy = policy
        self.owner = owner
        self.token = token
        self.action = action
    }
}
