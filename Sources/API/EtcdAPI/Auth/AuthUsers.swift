internal import Protobuf

// The Auth service: users.

/// Adds a user.
public struct AuthUserAddRequest: DescribedMessage {
    public var name = ""
    public var password = ""
    public var options: UserAddOptions?
    /// The bcrypt hash of the password, for clients that do not send the password itself.
    public var hashedPassword = ""

    public init() {}

    public init(
        name: String = "", password: String = "", options: UserAddOptions? = nil, hashedPassword: String = ""
    ) {
        self.name = name
        self.password = password
        self.options = options
        self.hashedPassword = hashedPassword
    }

    public static let name = "etcdserverpb.AuthUserAddRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name), .string(2, "password", \.password), .message(3, "options", \.options),
        .string(4, "hashedPassword", \.hashedPassword),
    ]
}

/// The user was added.
public struct AuthUserAddResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Requests the roles of a user.
public struct AuthUserGetRequest: DescribedMessage {
    public var name = ""

    public init() {}

    public init(name: String = "") {
        self.name = name
    }

    public static let name = "etcdserverpb.AuthUserGetRequest"
    public static let fields: MessageFields<Self> = [.string(1, "name", \.name)]
}

/// The roles of the user.
public struct AuthUserGetResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var roles: [String] = []

    public init() {}

    public init(header: ResponseHeader? = nil, roles: [String] = []) {
        self.header = header
        self.roles = roles
    }

    public static let name = "etcdserverpb.AuthUserGetResponse"
    public static let fields: MessageFields<Self> = [.responseHeader(\.header), .strings(2, "roles", \.roles)]
}

/// Requests the names of all users.
public struct AuthUserListRequest: EmptyMessage {
    public init() {}
}

/// The names of all users.
public struct AuthUserListResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var users: [String] = []

    public init() {}

    public init(header: ResponseHeader? = nil, users: [String] = []) {
        self.header = header
        self.users = users
    }

    public static let name = "etcdserverpb.AuthUserListResponse"
    public static let fields: MessageFields<Self> = [.responseHeader(\.header), .strings(2, "users", \.users)]
}

/// Deletes a user.
public struct AuthUserDeleteRequest: DescribedMessage {
    public var name = ""

    public init() {}

    public init(name: String = "") {
        self.name = name
    }

    public static let name = "etcdserverpb.AuthUserDeleteRequest"
    public static let fields: MessageFields<Self> = [.string(1, "name", \.name)]
}

/// The user was deleted.
public struct AuthUserDeleteResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Changes a user's password and invalidates the user's auth tokens.
public struct AuthUserChangePasswordRequest: DescribedMessage {
    public var name = ""
    public var password = ""
    /// The bcrypt hash of the password, for clients that do not send the password itself.
    public var hashedPassword = ""

    public init() {}

    public init(name: String = "", password: String = "", hashedPassword: String = "") {
        self.name = name
        self.password = password
        self.hashedPassword = hashedPassword
    }

    public static let name = "etcdserverpb.AuthUserChangePasswordRequest"
    public static let fields: MessageFields<Self> = [
        .string(1, "name", \.name), .string(2, "password", \.password), .string(3, "hashedPassword", \.hashedPassword),
    ]
}

/// The password was changed.
public struct AuthUserChangePasswordResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Grants a role to a user.
public struct AuthUserGrantRoleRequest: DescribedMessage {
    public var user = ""
    public var role = ""

    public init() {}

    public init(user: String = "", role: String = "") {
        self.user = user
        self.role = role
    }

    public static let name = "etcdserverpb.AuthUserGrantRoleRequest"
    public static let fields: MessageFields<Self> = [.string(1, "user", \.user), .string(2, "role", \.role)]
}

/// The user has the role.
public struct AuthUserGrantRoleResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Revokes a role from a user.
public struct AuthUserRevokeRoleRequest: DescribedMessage {
    public var name = ""
    public var role = ""

    public init() {}

    public init(name: String = "", role: String = "") {
        self.name = name
        self.role = role
    }

    public static let name = "etcdserverpb.AuthUserRevokeRoleRequest"
    public static let fields: MessageFields<Self> = [.string(1, "name", \.name), .string(2, "role", \.role)]
}

/// The user no longer has the role.
public struct AuthUserRevokeRoleResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}
