/// Why a request was rejected because of users and roles. The error is the same on every member, and changes nothing.
public enum AuthError: UInt8, Error, Hashable, Sendable, CaseIterable {
    /// The request names no user.
    case userEmpty = 1
    case permissionDenied = 2
    /// The login of the request is outdated: see ``AuthStore/isCurrent(_:)``.
    case oldRevision = 3
    case rootUserNotFound = 4
    case rootRoleNotGranted = 5
    case userExists = 6
    case userNotFound = 7
    case roleEmpty = 8
    case roleExists = 9
    case roleNotFound = 10
    case roleNotGranted = 11
    case permissionNotGranted = 12
    /// Root cannot be removed while authentication is enabled, or a permission has an empty range.
    case invalidManagement = 13
    case notEnabled = 14
    case authenticationFailed = 15
    case nameTooLong = 16
    case malformedHash = 17
    case storeFull = 18
    case tooManyTokens = 19
    case tooManyRoles = 20
    case tooManyPermissions = 21
    case certificateRevoked = 22
    case tooManyRevocations = 23
}
