public import Coordination
internal import GRPC
internal import HoldfastAPI
internal import Replica
internal import ServerConfiguration

/// holdfast.v1.Certificates, and logins with a certificate.
extension AuthService {
    var routesOfCertificates: [Route] {
        [
            Route(.certificatesRevoke) { [self] request, call throws(RequestError) in
                let certificate = try UserCertificate(request)
                // A mirror copies the revocation of its own certificate.
                guard certificate.key != call.certificate?.key || member.isMigrating else {
                    throw RequestError(
                        .failedPrecondition,
                        "holdfast: this connection uses that certificate; issue a new one, and revoke the old one with it"
                    )
                }
                try member.write(.auth(.revokeCertificate(certificate)), call)
            },
            Route(.certificatesAccept) { [self] request, call throws(RequestError) in
                try member.write(.auth(.acceptCertificate(try UserCertificate(request))), call)
            },
        ]
    }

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
            services.auth.noting.insert(certificate.user).inserted
        else { return }
        submit(.write(command: Command.auth(.noteCertificate(certificate)).encode())) { [unowned self] _ in
            services.auth.noting.remove(certificate.user)
        }
    }
}

extension UserCertificate {
    fileprivate init(_ request: ClientCertificate) throws(RequestError) {
        guard request.keyHash.count == 32, request.user.utf8.count <= AuthLimits.nameBytesMax else {
            throw RequestError(
                .invalidArgument,
                "holdfast: key_hash has 32 bytes, and a name has at most \(AuthLimits.nameBytesMax) bytes")
        }
        self.init(
            of: UserName(request.user), keyHash: request.keyHash, subjectSerial: request.subjectSerial,
            CertificateValidity(begins: request.begins, ends: request.ends))
    }
}
