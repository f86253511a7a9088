internal import MVCC

/// Checks the permissions for an entry before it is applied.
extension AuthStore {
    /// Nil if the command may be applied.
    ///
    /// - Parameter attached: the keys that are attached to leases, which determine the permissions for the leases.
    func rejection(of envelope: borrowing CommandEnvelope, _ attached: LeasedKeys) -> AuthError? {
        let isFenced = envelope.conditions?.fences.isEmpty == false
        return rejection(of: isFenced ? envelope.nested : envelope.command, by: envelope.principal) { lease in
            attached.keys(of: lease).filter { !ClaimName.isFollower($0) }
        }
    }
}
