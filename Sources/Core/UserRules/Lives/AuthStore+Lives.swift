internal import Bytes
public import Registries

/// Checks with the ``AccessRecord`` whether a login is still valid.
extension AuthStore {
    /// Whether the user of this login was deleted, or its certificate revoked. The name may have a new user.
    public func hasLifeEnded(_ principal: Principal) -> Bool {
        guard self[principal.user] != nil else { return true }
        guard let record else { return false }
        return principal.revision < record[principal.user].since || isRevoked(principal.certificateKey)
    }

    /// Whether ``hasLifeEnded(_:)``, or the login used a password that has been replaced since.
    public func hasEnded(_ principal: Principal) -> Bool {
        if hasLifeEnded(principal) { return true }
        guard principal.certificateKey == 0, let record else { return false }
        return principal.revision < record[principal.user].passwordSince
    }

    /// Whether a request may be made with this login, as far as changes since then decide that.
    public func isCurrent(_ principal: Principal) -> Bool {
        if principal.revision >= revision { return true }
        guard let record else { return false }
        return principal.revision >= record.validSince && !hasEnded(principal)
    }

    // MARK: Certificates

    public var revokedCount: Int { record?.revokedKeys.count ?? 0 }

    public func isRevoked(_ key: UInt64) -> Bool {
        let isRevoked = record?.revokedKeys[key] != nil
        return isRevoked
    }

    /// Whether the certificate may be that of an earlier user with its name. Its date cannot rule that out, because an
    /// issuer may go on renewing the certificate of a deleted user.
    public func isOfNamesake(_ certificate: UserCertificate) -> Bool {
        guard let life = record?.lives[certificate.user], life.certificatesAfter > 0 else { return false }
        // Root is always the operator, and may have no other login with which to accept a certificate.
        if certificate.user == .root, certificate.validity.begins > life.certificatesAfter { return false }
        return !life.accepted.contains { $0.covers(certificate) }
    }

    /// Whether the certificate names an existing user, and begins later than all other known certificates of that user.
    public func isNewest(_ certificate: UserCertificate) -> Bool {
        let (own, newest) = (certificate.validity, record?.lives[certificate.user]?.newest)
        return (own.begins, own.ends) > (newest?.begins ?? 0, newest?.ends ?? 0) && self[certificate.user] != nil
    }

    /// The users whose newest certificates end in this time, in seconds since 1970.
    public func certificates(endingIn time: Range<UInt64>) -> [UserName: UInt64] {
        record?.lives.compactMapValues { time.contains($0.newest.ends) ? $0.newest.ends : nil } ?? [:]
    }

    // MARK: Changes

    /// Updates the ``AccessRecord`` after a command that has raised the revision.
    mutating func noteLives(after command: AuthCommand, from earlier: AuthRevision, unixSeconds: UInt64) {
        let revision = revision
        if record == nil { record = AccessRecord(validSince: earlier) }
        switch command {
        case .addUser(let user, _): record?.beginLife(of: user, at: revision)
        case .deleteUser(let user): record?.endLife(of: user, atUnixSeconds: unixSeconds)
        case .changePassword(let user, _): record?[user].passwordSince = revision
        case .disable: record?.validSince = revision
        case .enable, .grantRole, .revokeRole, .addRole, .deleteRole, .grantPermission, .revokePermission,
            .authenticate, .extendToken, .revokeCertificate, .acceptCertificate, .noteCertificate:
            break
        }
    }

    /// A key stays revoked after its certificate has expired, as long as there is room: an issuer may have used it again.
    mutating func revoke(_ certificate: UserCertificate, unixSeconds: UInt64) throws(AuthError) {
        guard record?.revokedKeys[certificate.key] == nil else { return }
        var changed = record ?? AccessRecord(validSince: revision)
        if changed.revokedKeys.count >= AuthLimits.revokedKeysMax {
            changed.revokedKeys = changed.revokedKeys.filter { $0.value >= unixSeconds }
            guard changed.revokedKeys.count < AuthLimits.revokedKeysMax else { throw .tooManyRevocations }
        }
        changed.revokedKeys[certificate.key] = certificate.validity.ends
        if changed[certificate.user].newest == certificate.validity {
            changed[certificate.user].newest = CertificateValidity(begins: 0, ends: 0)
        }
        (record, revision) = (changed, revision.next)
    }

    mutating func accept(_ certificate: UserCertificate) throws(AuthError) {
        guard self[certificate.user] != nil else { throw .userNotFound }
        guard !isRevoked(certificate.key) else { throw .certificateRevoked }
        let new = AcceptedCertificate(
            key: certificate.key, holder: certificate.holder, begins: certificate.validity.begins)
        // An accepted key may come again with a holder, for the sake of its renewals.
        if let life = record?.lives[certificate.user], life.certificatesAfter > 0,
            !life.accepted.contains(where: { $0.holder == new.holder && $0.covers(certificate) })
        {
            record?[certificate.user].accepted = life.accepted.suffix(AuthLimits.acceptedKeysMax - 1) + [new]
            revision = revision.next
        }
        note(certificate)
    }

    mutating func note(_ certificate: UserCertificate) {
        guard isNewest(certificate), !isOfNamesake(certificate), !isRevoked(certificate.key) else { return }
        if record == nil { record = AccessRecord(validSince: revision) }
        record?[certificate.user].newest = certificate.validity
    }
}
