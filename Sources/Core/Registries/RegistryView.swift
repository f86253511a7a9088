package import MVCC
package import OldRules

/// Everything on which a registry's decision depends: the state before its entry.
///
/// This is a class, because it is passed on many times for each entry, and a copy of the state would retain a dozen references.
package final class RegistryView: Sendable {
    let locks: LockView
    package var store: StoreView { locks.store }
    package var leases: LeaseTable { locks.leases }
    /// Cluster time at the entry, in nanoseconds.
    package var time: UInt64 { locks.time }
    /// The entry's time in nanoseconds since 1970, if a leader has logged the time of day.
    package let timeOfDay: UInt64?
    /// The user who sent the command; empty if authentication is off.
    package let user: UserName
    /// The request ID of the command; nil if it has none.
    package let operation: ClientRequestID?
    /// The cluster's feature level, for decisions that differ between releases.
    package let featureLevel: UInt32
    /// The tokens of the locks and elections among the command's fences.
    let enclosingTokens: [Int64]
    package let bounds: RegistryBounds

    package init(
        locks: LockView, timeOfDay: UInt64? = nil, user: UserName, operation: ClientRequestID?, featureLevel: UInt32,
        enclosingTokens: [Int64] = [], bounds: RegistryBounds = RegistryBounds()
    ) {
        (self.locks, self.timeOfDay, self.user, self.operation) = (locks, timeOfDay, user, operation)
        (self.featureLevel, self.enclosingTokens, self.bounds) = (featureLevel, enclosingTokens, bounds)
    }

    package func allows(_ feature: Feature) -> Bool { featureLevel >= feature.level }

    /// The revision that all changes of the entry get.
    package var revision: Revision { store.revision.next }

    /// The value of a registry's key.
    package subscript(key: [UInt8]) -> KeyValue? { store.get(key) }
}

extension RegistryView {
    package func allows(_ feature: OldFeature) -> Bool { featureLevel >= feature.level }
}
