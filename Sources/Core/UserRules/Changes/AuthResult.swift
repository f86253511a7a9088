/// The result of an ``AuthCommand`` that succeeded.
public enum AuthResult: Hashable, Sendable {
    case done
    /// The password is accepted, with the current revision of users and roles and the index of the entry.
    case authenticated(AuthRevision, index: UInt64)
    /// The password must be checked again, because the user has changed since the check.
    case checkAgain
}
