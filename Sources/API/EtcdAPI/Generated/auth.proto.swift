// swift-format-ignore-file
// Generated from Definitions/etcd/auth.proto. Change that file, and run `swift run APIGenerator`.

internal import Protobuf

/// Turns authentication on.
public struct AuthEnableRequest: EmptyMessage {
    public init() {}
}

/// Turns authentication off.
public struct AuthDisableRequest: EmptyMessage {
    public init() {}
}

/// Requests whether authentication is on.
public struct AuthStatusRequest: EmptyMessage {
    public init() {}
}

/// Requests an auth token in exchange for a password.
public struct AuthenticateRequest: DescribedMessage {
    public var name: String = ""
    public var password: String = ""

    public init() {}

    public init(
        name: String = "",
        password: String = ""
    ) {
        self.name = name
        self.password = password
    }

    public static let name = "etcdserverpb.AuthenticateRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
        .string(2, "password", \.password),
    ]
}

/// Adds a user.
public struct AuthUserAddRequest: DescribedMessage {
    public var name: String = ""
    public var password: String = ""
    public var options: UserAddOptions?
    /// The bcrypt hash of the password, for clients that do not send the password itself.
    public var hashedPassword: String = ""

    public init() {}

    public init(
        name: String = "",
        password: String = "",
        options: UserAddOptions? = nil,
        hashedPassword: String = ""
    ) {
        self.name = name
        self.password = password
        self.options = options
        self.hashedPassword = hashedPassword
    }

    public static let name = "etcdserverpb.AuthUserAddRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
        .string(2, "password", \.password),
        .message(3, "options", \.options),
        .string(4, "hashedPassword", \.hashedPassword),
    ]
}

/// Requests the roles of a user.
public struct AuthUserGetRequest: DescribedMessage {
    public var name: String = ""

    public init() {}

    public init(
        name: String = ""
    ) {
        self.name = name
    }

    public static let name = "etcdserverpb.AuthUserGetRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
    ]
}

/// Deletes a user.
public struct AuthUserDeleteRequest: DescribedMessage {
    public var name: String = ""

    public init() {}

    public init(
        name: String = ""
    ) {
        self.name = name
    }

    public static let name = "etcdserverpb.AuthUserDeleteRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
    ]
}

/// Changes a user's password and invalidates the user's auth tokens.
public struct AuthUserChangePasswordRequest: DescribedMessage {
    public var name: String = ""
    public var password: String = ""
    /// The bcrypt hash of the password, for clients that do not send the password itself.
    public var hashedPassword: String = ""

    public init() {}

    public init(
        name: String = "",
        password: String = "",
        hashedPassword: String = ""
    ) {
        self.name = name
        self.password = password
        self.hashedPassword = hashedPassword
    }

    public static let name = "etcdserverpb.AuthUserChangePasswordRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
        .string(2, "password", \.password),
        .string(3, "hashedPassword", \.hashedPassword),
    ]
}

/// Grants a role to a user.
public struct AuthUserGrantRoleRequest: DescribedMessage {
    public var user: String = ""
    public var role: String = ""

    public init() {}

    public init(
        user: String = "",
        role: String = ""
    ) {
        self.user = user
        self.role = role
    }

    public static let name = "etcdserverpb.AuthUserGrantRoleRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "user", \.user),
        .string(2, "role", \.role),
    ]
}

/// Revokes a role from a user.
public struct AuthUserRevokeRoleRequest: DescribedMessage {
    public var name: String = ""
    public var role: String = ""

    public init() {}

    public init(
        name: String = "",
        role: String = ""
    ) {
        self.name = name
        self.role = role
    }

    public static let name = "etcdserverpb.AuthUserRevokeRoleRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
        .string(2, "role", \.role),
    ]
}

/// Adds a role without permissions.
public struct AuthRoleAddRequest: DescribedMessage {
    public var name: String = ""

    public init() {}

    public init(
        name: String = ""
    ) {
        self.name = name
    }

    public static let name = "etcdserverpb.AuthRoleAddRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
    ]
}

/// Requests the permissions of a role.
public struct AuthRoleGetRequest: DescribedMessage {
    public var role: String = ""

    public init() {}

    public init(
        role: String = ""
    ) {
        self.role = role
    }

    public static let name = "etcdserverpb.AuthRoleGetRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "role", \.role),
    ]
}

/// Requests the names of all users.
public struct AuthUserListRequest: EmptyMessage {
    public init() {}
}

/// Requests the names of all roles.
public struct AuthRoleListRequest: EmptyMessage {
    public init() {}
}

/// Deletes a role and revokes it from all users.
public struct AuthRoleDeleteRequest: DescribedMessage {
    public var role: String = ""

    public init() {}

    public init(
        role: String = ""
    ) {
        self.role = role
    }

    public static let name = "etcdserverpb.AuthRoleDeleteRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "role", \.role),
    ]
}

/// Grants a permission to a role. Replaces a permission on the same range.
public struct AuthRoleGrantPermissionRequest: DescribedMessage {
    public var name: String = ""
    public var permission: Permission?

    public init() {}

    public init(
        name: String = "",
        permission: Permission? = nil
    ) {
        self.name = name
        self.permission = permission
    }

    public static let name = "etcdserverpb.AuthRoleGrantPermissionRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name),
        .message(2, "perm", \.permission),
    ]
}

/// Revokes a role's permission on exactly this range.
public struct AuthRoleRevokePermissionRequest: DescribedMessage {
    public var role: String = ""
    public var key: [UInt8] = []
    /// The exclusive end of the range. Empty: only `key`. One zero byte: all keys from `key` on.
    public var rangeEnd: [UInt8] = []

    public init() {}

    public init(
        role: String = "",
        key: [UInt8] = [],
        rangeEnd: [UInt8] = []
    ) {
        self.role = role
        self.key = key
        self.rangeEnd = rangeEnd
    }

    public static let name = "etcdserverpb.AuthRoleRevokePermissionRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "role", \.role),
        .bytes(2, "key", \.key),
        .bytes(3, "range_end", \.rangeEnd),
    ]
}

/// Authentication is on.
public struct AuthEnableResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Authentication is off.
public struct AuthDisableResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Whether authentication is on.
public struct AuthStatusResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var enabled: Bool = false
    /// Counts the changes of users, roles and permissions.
    public var authRevision: UInt64 = 0

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        enabled: Bool = false,
        authRevision: UInt64 = 0
    ) {
        self.header = header
        self.enabled = enabled
        self.authRevision = authRevision
    }

    public static let name = "etcdserverpb.AuthStatusResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .bool(2, "enabled", \.enabled),
        .uint64(3, "authRevision", \.authRevision),
    ]
}

/// The auth token to send as `token` metadata with every call.
public struct AuthenticateResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var token: String = ""

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        token: String = ""
    ) {
        self.header = header
        self.token = token
    }

    public static let name = "etcdserverpb.AuthenticateResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .string(2, "token", \.token),
    ]
}

/// The user was added.
public struct AuthUserAddResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// The roles of the user.
public struct AuthUserGetResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var roles: [String] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        roles: [String] = []
    ) {
        self.header = header
        self.roles = roles
    }

    public static let name = "etcdserverpb.AuthUserGetResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .strings(2, "roles", \.roles),
    ]
}

/// The user was deleted.
public struct AuthUserDeleteResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// The password was changed.
public struct AuthUserChangePasswordResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// The user has the role.
public struct AuthUserGrantRoleResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// The user no longer has the role.
public struct AuthUserRevokeRoleResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// The role was added.
public struct AuthRoleAddResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// The permissions of the role.
public struct AuthRoleGetResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var permissions: [Permission] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        permissions: [Permission] = []
    ) {
        self.header = header
        self.permissions = permissions
    }

    public static let name = "etcdserverpb.AuthRoleGetResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .messages(2, "perm", \.permissions),
    ]
}

/// The names of all roles.
public struct AuthRoleListResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var roles: [String] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        roles: [String] = []
    ) {
        self.header = header
        self.roles = roles
    }

    public static let name = "etcdserverpb.AuthRoleListResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .strings(2, "roles", \.roles),
    ]
}

/// The names of all users.
public struct AuthUserListResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var users: [String] = []

    public init() {}

    public init(
        header: ResponseHeader? = nil,
        users: [String] = []
    ) {
        self.header = header
        self.users = users
    }

    public static let name = "etcdserverpb.AuthUserListResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header),
        .strings(2, "users", \.users),
    ]
}

/// The role was deleted.
public struct AuthRoleDeleteResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// The role has the permission.
public struct AuthRoleGrantPermissionResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// The role no longer has the permission.
public struct AuthRoleRevokePermissionResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// etcdserverpb.Auth.
extension AnyMethod {
    public static let authEnable = Method<AuthEnableRequest, AuthEnableResponse>(
        "/etcdserverpb.Auth/AuthEnable", .unary, json: .etcd(["/v3/auth/enable"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: [.write])
    public static let authDisable = Method<AuthDisableRequest, AuthDisableResponse>(
        "/etcdserverpb.Auth/AuthDisable", .unary, json: .etcd(["/v3/auth/disable"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: [.write])
    public static let authStatus = Method<AuthStatusRequest, AuthStatusResponse>(
        "/etcdserverpb.Auth/AuthStatus", .unary, json: .etcd(["/v3/auth/status"]), page: .none,
        access: .everybody, effect: .read, needs: [.joined, .voter])
    public static let authenticate = Method<AuthenticateRequest, AuthenticateResponse>(
        "/etcdserverpb.Auth/Authenticate", .unary, json: .etcd(["/v3/auth/authenticate"]), page: .call,
        access: .everybody, effect: .login, needs: [.joined, .current])
    public static let userAdd = Method<AuthUserAddRequest, AuthUserAddResponse>(
        "/etcdserverpb.Auth/UserAdd", .unary, json: .etcd(["/v3/auth/user/add"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: [.write])
    public static let userGet = Method<AuthUserGetRequest, AuthUserGetResponse>(
        "/etcdserverpb.Auth/UserGet", .unary, json: .etcd(["/v3/auth/user/get"]), page: .none,
        access: .byContents, effect: .read, needs: [.read])
    public static let userList = Method<AuthUserListRequest, AuthUserListResponse>(
        "/etcdserverpb.Auth/UserList", .unary, json: .etcd(["/v3/auth/user/list"]), page: .none,
        access: .byContents, effect: .read, needs: [.read])
    public static let userDelete = Method<AuthUserDeleteRequest, AuthUserDeleteResponse>(
        "/etcdserverpb.Auth/UserDelete", .unary, json: .etcd(["/v3/auth/user/delete"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: [.write])
    public static let userChangePassword = Method<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse>(
        "/etcdserverpb.Auth/UserChangePassword", .unary, json: .etcd(["/v3/auth/user/changepw"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: MemberRequirements([.write]).subtracting([.noMigration]))
    public static let userGrantRole = Method<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse>(
        "/etcdserverpb.Auth/UserGrantRole", .unary, json: .etcd(["/v3/auth/user/grant"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: [.write])
    public static let userRevokeRole = Method<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse>(
        "/etcdserverpb.Auth/UserRevokeRole", .unary, json: .etcd(["/v3/auth/user/revoke"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: [.write])
    public static let roleAdd = Method<AuthRoleAddRequest, AuthRoleAddResponse>(
        "/etcdserverpb.Auth/RoleAdd", .unary, json: .etcd(["/v3/auth/role/add"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: [.write])
    public static let roleGet = Method<AuthRoleGetRequest, AuthRoleGetResponse>(
        "/etcdserverpb.Auth/RoleGet", .unary, json: .etcd(["/v3/auth/role/get"]), page: .none,
        access: .byContents, effect: .read, needs: [.read])
    public static let roleList = Method<AuthRoleListRequest, AuthRoleListResponse>(
        "/etcdserverpb.Auth/RoleList", .unary, json: .etcd(["/v3/auth/role/list"]), page: .none,
        access: .byContents, effect: .read, needs: [.read])
    public static let roleDelete = Method<AuthRoleDeleteRequest, AuthRoleDeleteResponse>(
        "/etcdserverpb.Auth/RoleDelete", .unary, json: .etcd(["/v3/auth/role/delete"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: [.write])
    public static let roleGrantPermission = Method<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse>(
        "/etcdserverpb.Auth/RoleGrantPermission", .unary, json: .etcd(["/v3/auth/role/grant"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: [.write])
    public static let roleRevokePermission = Method<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse>(
        "/etcdserverpb.Auth/RoleRevokePermission", .unary, json: .etcd(["/v3/auth/role/revoke"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: [.write])
}
