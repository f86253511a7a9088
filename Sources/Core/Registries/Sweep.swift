package import MVCC

/// How much a registry does in one entry. What is larger takes effect at once, and a ``Sweep`` does the rest.
///
/// This is not part of the state: all members must use the same numbers. Simulations use smaller ones.
public struct RegistryBounds: Hashable, Sendable {
    /// Keys of a range that a client's command deletes, beyond as many as it adds.
    public var keysAtOnce = 256
    /// Keys that an entry of a sweep deletes or counts.
    public var keysPerSweep = 4_096
    /// The workers and successors with which a group is still placed in the entry that changes it.
    public var membersAtOnce = 128

    /// The number of partitions up to which a group is placed in the entry that changes it.
    package static let partitionsAtOnce = 256
    /// Groups that one entry places.
    package static let groupsAtOnce = 32
    /// A deletion ends after the key with which its values reach this size.
    static let bytesAtOnce = 8 << 20

    public init() {}
}

/// Work that was too large for the entry that caused it. The leader proposes it in pieces, with other writes in
/// between.
///
///     a client's entry ─► the record \0holdfast/sweep/<kind><name> ─► pieces ─► the last deletes it
///
/// The record is the sweep's only state. So a sweep continues after a restart, a Raft election, a restore or a
/// takeover.
package struct Sweep: Hashable {
    package enum Kind: UInt8, CaseIterable {
        /// ``HiddenKeys``. The name is their prefix, without that of all registries.
        case keys = 0x6B
        /// The claims and blocks of the namespace with the name that have ended.
        case endedNames = 0x6E
        /// The ``PendingPlacement`` of the group with the name.
        case placement = 0x70
        /// The ``QuotaCount`` of the prefix that is its name.
        case quota = 0x71

        package var prefix: [UInt8] { Sweep.root + [rawValue] }
    }

    package static let root = SystemKeyspace.prefix + Array("sweep/".utf8)

    package let kind: Kind
    package let name: [UInt8]

    package init(_ kind: Kind, _ name: [UInt8]) { (self.kind, self.name) = (kind, name) }

    /// - Parameter name: the name of the sweep's ``Deadline``, which is the rest of its key.
    package init?(named name: [UInt8]) {
        guard let kind = name.first.flatMap(Kind.init(rawValue:)) else { return nil }
        self.init(kind, Array(name.dropFirst()))
    }

    package var key: [UInt8] { kind.prefix + name }

    package var deletion: MVCC.Operation { .deleteRange(DeleteRangeOperation(KeyRange(key: key))) }
}

/// Tells the leader which sweeps to continue. No entry depends on it.
package struct SweepTurns: Sendable {
    /// Whether a sweep has begun or advanced since the last check.
    package var hasChanged = false
    /// The key of the last sweep of each kind that had its turn.
    package var last: [Sweep.Kind: [UInt8]] = [:]

    package init() {}
}
