internal import Bytes
internal import Registries

/// Which credentials have ended. A deleted user's name can be used again, so each login is compared with the *life* of
/// its user: the time from `user add` to `user delete`.
///
/// The record begins with the first change at ``Feature/accessRecord``. Until then every change of users or roles
/// outdates all logins.
package struct AccessRecord: Hashable, Sendable {
    /// The time from `user add` to `user delete`.
    struct Life: Hashable, Sendable {
        /// Logins from before this revision belong to an earlier user with this name.
        var since = AuthRevision.none
        /// Logins with a password from before this revision have ended.
        var passwordSince = AuthRevision.none
        /// When the name was last deleted, in seconds since 1970. Unless it is 0, a certificate must be accepted.
        var certificatesAfter: UInt64 = 0
        /// Oldest first.
        var accepted: [AcceptedCertificate] = []
        /// The validity of the certificate that began last, of those that members have seen.
        var newest = CertificateValidity(begins: 0, ends: 0)
    }

    /// Older logins are outdated: they are from before the record, or of another history.
    var validSince: AuthRevision
    /// A user that is missing here has the values of a new ``Life``.
    var lives: [UserName: Life] = [:]
    /// When each name that has no user was deleted, in seconds since 1970.
    private(set) var deletions: [UserName: UInt64] = [:]
    /// Deletions up to this time were dropped from the record, so any name may have been deleted until then.
    private(set) var forgottenThrough: UInt64 = 0
    /// The keys of revoked certificates, each with the end of its certificate.
    var revokedKeys: [UInt64: UInt64] = [:]

    init(validSince: AuthRevision) { self.validSince = validSince }

    subscript(user: UserName) -> Life {
        get { lives[user] ?? Life() }
        set { lives[user] = newValue == Life() ? nil : newValue }
    }

    package var memoryBytes: Int { 256 * (lives.count + deletions.count) + 32 * revokedKeys.count }

    mutating func beginLife(of user: UserName, at revision: AuthRevision) {
        let deleted = deletions.removeValue(forKey: user) ?? forgottenThrough
        self[user] = Life(since: revision, passwordSince: revision, certificatesAfter: deleted)
    }

    mutating func endLife(of user: UserName, atUnixSeconds time: UInt64) {
        // The clock may have gone back. Two lives of a name never have the same time.
        deletions[user] = max(time, self[user].certificatesAfter + 1)
        lives[user] = nil
        guard deletions.count > AuthLimits.deletedNamesMax else { return }
        forgottenThrough = max(forgottenThrough, deletions.values.sorted()[deletions.count / 2])
        deletions = deletions.filter { [forgottenThrough] in $0.value > forgottenThrough }
    }

    /// Invalidates earlier logins. For a history whose revisions of users do not continue those in the record.
    mutating func outdateLogins(before revision: AuthRevision) {
        validSince = revision
        for user in Array(lives.keys) { (self[user].since, self[user].passwordSince) = (.none, .none) }
    }
}

/// The format, in varints: valid since · forgotten through · lives: count · name, since, password since, certificates after, begin and end
/// of the newest certificate, count and key, holder and begin of the accepted ones · deletions: count · name and time of each · count · revoked key and end of each.
///
/// Names and revoked keys are in ascending order.
extension AccessRecord {
    func encode(to bytes: inout [UInt8]) {
        func append(_ numbers: UInt64...) { for number in numbers { bytes.appendVarint(number) } }
        append(validSince.number, forgottenThrough, UInt64(lives.count))
        for (user, life) in lives.sorted(by: { $0.key < $1.key }) {
            bytes.appendLengthPrefixed(user.utf8)
            append(life.since.number, life.passwordSince.number, life.certificatesAfter)
            append(life.newest.begins, life.newest.ends, UInt64(life.accepted.count))
            for accepted in life.accepted { append(accepted.key, accepted.holder, accepted.begins) }
        }
        append(UInt64(deletions.count))
        for (user, time) in deletions.sorted(by: { $0.key < $1.key }) {
            bytes.appendLengthPrefixed(user.utf8)
            append(time)
        }
        append(UInt64(revokedKeys.count))
        for (key, ends) in revokedKeys.sorted(by: { $0.key < $1.key }) { append(key, ends) }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        self.init(validSince: AuthRevision(try reader.varint()))
        forgottenThrough = try reader.unixSeconds()
        for _ in 0..<(try reader.varint()) {
            let user = try reader.userName()
            var life = Life(since: AuthRevision(try reader.varint()), passwordSince: AuthRevision(try reader.varint()))
            (life.certificatesAfter, life.newest) = (try reader.unixSeconds(), try CertificateValidity(&reader))
            for _ in 0..<(try reader.varint()) {
                life.accepted.append(
                    AcceptedCertificate(
                        key: try reader.varint(), holder: try reader.varint(), begins: try reader.unixSeconds()))
            }
            self[user] = life
        }
        for _ in 0..<(try reader.varint()) {
            let user = try reader.userName()
            deletions[user] = try reader.unixSeconds()
        }
        for _ in 0..<(try reader.varint()) {
            let key = try reader.varint()
            revokedKeys[key] = try reader.unixSeconds()
        }
    }
}
