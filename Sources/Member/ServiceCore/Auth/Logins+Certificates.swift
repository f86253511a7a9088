public import Coordination
internal import GRPC
internal import HoldfastAPI
internal import Replica
internal import ServerConfiguration

/// Logins with a certificate.
extension Logins {
    /// The user that a certificate names; nil if it names none.
    @inline(never)
    func principal(of certificate: UserCertificate) throws(RequestError) -> Principal? {
        guard !certificate.user.isEmpty else { return nil }
        if let error = member.revocationError(of: certificate) { throw error }
        guard !member.node.state.auth.isOfNamesake(certificate) else {
            throw RequestError(
                .permissionDenied,
                "holdfast: this certificate may be that of a deleted user with the same name; if it was issued for the present user, root accepts it with: holdfast cert accept FILE"
            )
        }
        return Principal(certificate.user, at: member.node.state.auth.revision, certificateKey: certificate.key)
    }
}

extension ServiceHost {
    /// A revoked certificate is always rejected, even with an auth token and while authentication is off.
    public func revocationError(of certificate: UserCertificate) -> RequestError? {
        flags.revokedCount > 0 && node.state.auth.isRevoked(certificate.key) ? RequestError(.certificateRevoked) : nil
    }

    public var revokedCount: Int { flags.revokedCount }

    /// Call this for each new connection. It records a user's new certificate in the Raft log, so that every member
    /// knows when it expires.
    public func note(_ certificate: UserCertificate) {
        let auth = node.state.auth
        guard !node.isBelowFloor, settings.authenticatesByCertificate, auth.isNewest(certificate),
            !auth.isOfNamesake(certificate), !auth.isRevoked(certificate.key),
            logins.noting.insert(certificate.user).inserted
        else { return }
        submit(.write(command: Command.auth(.noteCertificate(certificate)).encode())) { [unowned self] _ in
            logins.noting.remove(certificate.user)
        }
    }
}
