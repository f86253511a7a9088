public import Registries

/// A login: the user on whose behalf a request is made, and the revision of users and roles at which the user was authenticated.
///
/// Permissions are checked when the request is applied. The request is rejected then if the login has ended in the meantime.
public struct Principal: Hashable, Sendable {
    public var user: UserName
    public var revision: AuthRevision
    /// The ``UserCertificate/key``; 0 for a login with a password. Entries have it from ``Feature/accessRecord`` on.
    public var certificateKey: UInt64

    public init(_ user: UserName, at revision: AuthRevision, certificateKey: UInt64 = 0) {
        (self.user, self.revision, self.certificateKey) = (user, revision, certificateKey)
    }
}
