/// Limits for users, roles and auth tokens, with their units and the effect of exceeding them. They are checked when an
/// entry is applied, so that no member's settings matter.
public enum AuthLimits {
    /// Bytes of a name. Above this: ``AuthError/nameTooLong``.
    public static let nameBytesMax = 1_024
    /// Bytes of a password's hash. Above this: ``AuthError/malformedHash``.
    public static let hashBytesMax = 128
    /// Bytes of all users, roles and permissions. Above this: ``AuthError/storeFull``.
    public static let recordBytesMax = 16 << 20
    /// Bytes that a user, a role, a granted role or a permission counts in addition to its own.
    package static let recordOverheadBytes = 64
    /// Roles of one user. Above this: ``AuthError/tooManyRoles``.
    public static let rolesPerUserMax = 256
    /// Permissions of one role. Above this: ``AuthError/tooManyPermissions``.
    public static let permissionsPerRoleMax = 4_096
    /// Auth tokens of one user. Above this, a new token replaces the one that expires first.
    public static let tokensPerUserMax = 1_024
    /// Auth tokens of all users. Above this: ``AuthError/tooManyTokens``.
    public static let tokensMax = 65_536
    /// Keys of revoked certificates. At this number the expired ones are forgotten; if there are none: ``AuthError/tooManyRevocations``.
    public static let revokedKeysMax = 65_536
    /// Accepted certificates of one user. Above this, the one that was accepted first is rejected again.
    public static let acceptedKeysMax = 64
    /// Names of deleted users. Above this, the older half is dropped, and every new user is treated as if its name had
    /// been deleted at that time.
    package static let deletedNamesMax = 16_384
}
