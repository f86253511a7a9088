package import MVCC

/// One access that a request can make, in any of its branches.
package enum KeyAccess: Hashable, Sendable {
    /// Reveals something about these keys: values, revisions, their number, or the result of a condition.
    case reads(KeyRange)
    case writes(KeyRange)
    /// Attaches a key to the lease, or ends the lease. Either affects all keys that are attached to it, so all of them must be writable.
    case attaches(LeaseID)
}
