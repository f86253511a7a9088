/// The user on whose behalf a request is made, and the revision of users and roles at which the user was authenticated.
///
/// Permissions are checked when the request is applied. A principal of an earlier revision is then rejected, because the user may have changed since.
public struct Principal: Hashable, Sendable {
    public var user: UserName
    public var revision: AuthRevision

    public init(_ user: UserName, at revision: AuthRevision) {
        self.user = user
        self.revision = revision
    }
}
