internal import Protobuf

// The Auth service: roles and their permissions.

/// Adds a role without permissions.
public struct AuthRoleAddRequest: DescribedMessage {
    public var name = ""

    public init() {}

    public init(name: String = "") {
        self.name = name
    }

    public static let name = "etcdserverpb.AuthRoleAddRequest"
    public static let fields: MessageFields<Self> = [.string(1, "name", \.name)]
}

/// The role was added.
public struct AuthRoleAddResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Requests the permissions of a role.
public struct AuthRoleGetRequest: DescribedMessage {
    public var role = ""

    public init() {}

    public init(role: String = "") {
        self.role = role
    }

    public static let name = "etcdserverpb.AuthRoleGetRequest"
    public static let fields: MessageFields<Self> = [.string(1, "role", \.role)]
}

/// The permissions of the role.
public struct AuthRoleGetResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var permissions: [Permission] = []

    public init() {}

    public init(header: ResponseHeader? = nil, permissions: [Permission] = []) {
        self.header = header
        self.permissions = permissions
    }

    public static let name = "etcdserverpb.AuthRoleGetResponse"
    public static let fields: MessageFields<Self> = [.responseHeader(\.header), .messages(2, "perm", \.permissions)]
}

/// Requests the names of all roles.
public struct AuthRoleListRequest: EmptyMessage {
    public init() {}
}

/// The names of all roles.
public struct AuthRoleListResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var roles: [String] = []

    public init() {}

    public init(header: ResponseHeader? = nil, roles: [String] = []) {
        self.header = header
        self.roles = roles
    }

    public static let name = "etcdserverpb.AuthRoleListResponse"
    public static let fields: MessageFields<Self> = [.responseHeader(\.header), .strings(2, "roles", \.roles)]
}

/// Deletes a role and revokes it from all users.
public struct AuthRoleDeleteRequest: DescribedMessage {
    public var role = ""

    public init() {}

    public init(role: String = "") {
        self.role = role
    }

    public static let name = "etcdserverpb.AuthRoleDeleteRequest"
    public static let fields: MessageFields<Self> = [.string(1, "role", \.role)]
}

/// The role was deleted.
public struct AuthRoleDeleteResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Grants a permission to a role. Replaces a permission on the same range.
public struct AuthRoleGrantPermissionRequest: DescribedMessage {
    public var name = ""
    public var permission: Permission?

    public init() {}

    public init(name: String = "", permission: Permission? = nil) {
        self.name = name
        self.permission = permission
    }

    public static let name = "etcdserverpb.AuthRoleGrantPermissionRequest"
    public static let fields: MessageFields<Self> = [.string(1, "name", \.name), .message(2, "perm", \.permission)]
}

/// The role has the permission.
public struct AuthRoleGrantPermissionResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Revokes a role's permission on exactly this range.
public struct AuthRoleRevokePermissionRequest: DescribedMessage {
    public var role = ""
    public var key: [UInt8] = []
    /// The exclusive end of the range. Empty: only `key`. One zero byte: all keys from `key` on.
    public var rangeEnd: [UInt8] = []

    public init() {}

    public init(role: String = "", key: [UInt8] = [], rangeEnd: [UInt8] = []) {
        self.role = role
        self.key = key
        self.rangeEnd = rangeEnd
    }

    public static let name = "etcdserverpb.AuthRoleRevokePermissionRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "role", \.role), .bytes(2, "key", \.key), .bytes(3, "range_end", \.rangeEnd),
    ]
}

/// The role no longer has the permission.
public struct AuthRoleRevokePermissionResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}
