#if Mutations
    internal import Mutations
#endif

internal import MVCC

/// Checks the permissions for an entry before it is applied.
extension CoordinationState {
    /// Nil if the command may be applied. Authentication must be on. The envelope is `inout` only to prevent a copy.
    mutating func denial(of envelope: inout CommandEnvelope) -> AuthError? {
        guard case .put(let put) = envelope.command, put.lease == .none,
            envelope.conditions.fences.isEmpty, let principal = envelope.principal,
            principal.revision >= auth.revision, principal.revision != .none, !SystemKeyspace.contains(put.key)
        else { return checkPermissions(&envelope) }
        if checkedPermissions.allowsWrite(by: principal.user, of: put.key, andRead: put.returnsPrevious) { return nil }
        if let denial = checkPermissions(&envelope) { return denial }
        if let range = auth.writableRange(around: put.key, of: principal.user) {
            checkedPermissions.note(
                principal.user, mayWrite: range, isReadable: auth.readError(range, principal) == nil)
        }
        return nil
    }

    /// Call this when users or roles may have changed.
    mutating func forgetPermissions() {
        #if Mutations
            if auth.isEnabled, hasMutation(.keepsRevokedPermission) { return }
        #endif
        checkedPermissions = CheckedPermissions()
    }

    /// The keys that are attached to a lease determine the permissions for it.
    @inline(never)
    private mutating func checkPermissions(_ envelope: inout CommandEnvelope) -> AuthError? {
        let command = envelope.conditions.fences.isEmpty ? envelope.command : envelope.nested
        return auth.rejection(of: command, by: envelope.principal) { [attached = leases.attached] lease in
            attached.keys(of: lease).filter { !ClaimName.isFollower($0) }
        }
    }
}
