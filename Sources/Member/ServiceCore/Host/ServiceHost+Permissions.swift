package import Coordination
internal import Credentials
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import LinuxSystem
package import MVCC
internal import Raft
internal import Reactor
internal import Replica

/// Checks the permissions of callers.
extension ServiceHost {
    /// Changes whenever the permissions of a user may have changed. Open streams are then checked again.
    struct PermissionsVersion: Hashable {
        var isEnabled = false
        var revision = AuthRevision.initial
    }

    /// Checks the open calls, if the last step has changed users or roles.
    func checkOpenCalls() {
        let version = PermissionsVersion(isEnabled: node.state.auth.isEnabled, revision: node.state.auth.revision)
        guard version != permissionsVersion else { return }
        permissionsVersion = version
        endCallsWithoutPermission()
    }

    package func principal(of call: Call) throws(RequestError) -> Principal? { try logins.principal(of: call) }

    /// The command for the log: see ``attribute(_:to:)``.
    package func authorised(_ command: Command, _ call: Call) throws(RequestError) -> Command {
        var envelope = CommandEnvelope(command)
        try attribute(&envelope, to: call)
        return envelope.nested
    }

    /// Adds the user while authentication is enabled, and the origin if the audit log may need that.
    package func attribute(_ envelope: inout CommandEnvelope, to call: Call) throws(RequestError) {
        if isAuthEnabled { envelope.principal = try principal(of: call) ?? Principal(UserName(""), at: .none) }
        if node.isBelowFloor { envelope.principal?.certificateKey = 0 }
        addOrigin(to: &envelope, of: call)
    }

    @inline(__always)
    func addOrigin(to envelope: inout CommandEnvelope, of call: Call) {
        guard needsOrigin(envelope.command) else { return }
        if lastOrigin?.connection != call.connectionNumber {
            let (address, certificate) = (call.peer.description, call.certificate?.user.text ?? "")
            let origin = WriteOrigin(
                member: id.rawValue, unixMilliseconds: 0, address: address, certificate: certificate)
            lastOrigin = (call.connectionNumber, origin)
        }
        envelope.origin = lastOrigin?.origin
        envelope.origin?.unixMilliseconds = Clocks.realtime() / 1_000_000
    }

    private func needsOrigin(_ command: Command) -> Bool {
        switch command {
        case .policy(.audit), .policy(.reclaim(.clear(.audit, _))): true
        case .auth, .policy(.quota), .policy(.updateQuota), .policy(.memberRequest),
            .policy(.reclaim(.clear(.tokens, _))):
            !node.isBelowFloor
        case .put, .deleteRange, .transaction, .revokeLease, .breakLease, .registry(_, .some),
            .registry(.hold(.leave), _), .registry(.key, _):
            flags.isAudited
        default: false
        }
    }

    /// Rejects a call if its caller may not use the method at all.
    func checkAccess(_ access: AnyMethod.Access, _ call: Call) throws(RequestError) {
        switch access {
        case .everybody, .byContents: break
        case .anyUser: try requirePermission(call) { $0.anyUserError($1) }
        case .root: try requireRoot(call)
        }
    }

    /// For methods of which only some requests require the role root.
    package func requireRoot(_ call: Call) throws(RequestError) {
        try requirePermission(call) { $0.adminError($1) }
    }

    /// Rejects a read of these keys if the caller has no permission in the state that is about to be read.
    package func requireReadable(_ range: KeyRange, _ call: Call) throws(RequestError) {
        try requirePermission(call) { $0.readError(range, $1) }
        try requireVisibleKeys(range, call)
    }

    func requireReadable(_ transaction: Transaction, _ call: Call) throws(RequestError) {
        try requirePermission(call) { $0.readError(transaction, $1) }
        try requireVisibleKeys(transaction, call)
    }

    /// The parts of a range of the registries that the caller may read, in ascending order. Lists show only these.
    package func readableParts(of range: KeyRange, _ call: Call) throws(RequestError) -> [KeyRange] {
        guard isAuthEnabled else { return [range] }
        let principal = try principal(of: call)
        do throws(AuthError) {
            return try node.state.auth.readableRangesOfRegistries(principal).compactMap(range.overlap)
        } catch {
            throw RequestError(error)
        }
    }

    /// For information about these keys that only callers with write permission for all of them may get.
    package func requireWritable(_ keys: [[UInt8]], _ call: Call) throws(RequestError) {
        try requirePermission(call) { $0.writeError(keys, $1) }
    }

    /// Rejects the call if `rule` returns an error for the caller.
    package func requirePermission(
        _ call: Call, _ rule: (AuthStore, Principal?) -> AuthError?
    ) throws(RequestError) {
        guard isAuthEnabled else { return }
        let auth = node.state.auth
        if let rejection = rule(auth, try principal(of: call)) { throw RequestError(rejection) }
    }
}
