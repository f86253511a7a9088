package import Coordination
internal import GRPC
package import MVCC
internal import Replica

/// The login with which an open call was admitted. The call may outlive its auth token, but not its password, its
/// certificate or its user.
package struct Caller {
    let principal: Principal
    /// Detects a password change even while the cluster lacks the feature `accessRecord`.
    let credential: AuthUser.Credential?

    package var user: UserName { principal.user }
}

extension ServiceHost {
    /// Nil while authentication is off.
    package func caller(of call: Call) throws(RequestError) -> Caller? {
        guard isAuthEnabled, let principal = try principal(of: call) else { return nil }
        return Caller(principal: principal, credential: node.state.auth[principal.user]?.credential)
    }
}

extension AuthStore {
    /// The error if the login of an open call is no longer valid, although a user with that name exists. Its code makes
    /// clients log in again.
    package func loginError(of caller: Caller?) -> RequestError? {
        guard isEnabled, let caller, let user = self[caller.user] else { return nil }
        let hasNewPassword = caller.principal.certificateKey == 0 && user.credential != caller.credential
        guard hasNewPassword || hasEnded(caller.principal) else { return nil }
        return RequestError(.unavailable, "holdfast: the user of this call was deleted or changed; log in again")
    }

    /// The error if an open call may not read these keys now.
    package func openCallError(_ range: KeyRange, of caller: Caller?) -> RequestError? {
        loginError(of: caller) ?? readError(range, caller.map(principal)).map { RequestError($0) }
    }

    /// The user of an open call, with its present permissions.
    package func principal(of caller: Caller) -> Principal { Principal(caller.user, at: revision) }
}
