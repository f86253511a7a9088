public import Bytes
public import MVCC
public import Registries

/// A change of users, roles, permissions or auth tokens. It contains hashes of passwords and digests of auth tokens, so
/// the log holds no secrets.
public enum AuthCommand: Equatable, Sendable {
    case enable
    case disable
    case addUser(UserName, AuthUser.Credential)
    case deleteUser(UserName)
    /// For a user who authenticates without a password, only the revision changes, as in etcd.
    case changePassword(UserName, hash: [UInt8])
    case grantRole(RoleName, to: UserName)
    case revokeRole(RoleName, from: UserName)
    case addRole(RoleName)
    case deleteRole(RoleName)
    case grantPermission(KeyPermission, to: RoleName)
    case revokePermission(KeyRange, from: RoleName)
    /// A member has checked the user's password, against the users and roles at this revision.
    case authenticate(UserName, checkedAt: AuthRevision, NewToken?)
    /// Extends the lifetime of an auth token that was used.
    case extendToken(SHA256Digest)
    /// Rejects every certificate with this key.
    case revokeCertificate(UserCertificate)
    /// Lets a certificate name its user, although it begins before that name was deleted.
    case acceptCertificate(UserCertificate)
    /// A member has seen a user's new certificate, and all members can warn before it expires.
    case noteCertificate(UserCertificate)

    /// An auth token for the token table. Self-contained tokens are not stored there.
    public struct NewToken: Hashable, Sendable {
        public var digest: SHA256Digest
        /// How long the token is valid without being used, in nanoseconds.
        public var lifetime: UInt64

        public init(digest: SHA256Digest, lifetime: UInt64) {
            self.digest = digest
            self.lifetime = lifetime
        }
    }
}
