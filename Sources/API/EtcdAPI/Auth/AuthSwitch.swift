internal import Protobuf

// The Auth service: enabling and disabling authentication, and auth tokens.

/// Turns authentication on.
public struct AuthEnableRequest: EmptyMessage {
    public init() {}
}

/// Authentication is on.
public struct AuthEnableResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Turns authentication off.
public struct AuthDisableRequest: EmptyMessage {
    public init() {}
}

/// Authentication is off.
public struct AuthDisableResponse: HeaderMessage {
    public var header: ResponseHeader?

    public init() {}
}

/// Requests whether authentication is on.
public struct AuthStatusRequest: EmptyMessage {
    public init() {}
}

/// Whether authentication is on.
public struct AuthStatusResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var enabled = false
    /// Counts the changes of users, roles and permissions.
    public var authRevision: UInt64 = 0

    public init() {}

    public init(header: ResponseHeader? = nil, enabled: Bool = false, authRevision: UInt64 = 0) {
        self.header = header
        self.enabled = enabled
        self.authRevision = authRevision
    }

    public static let name = "etcdserverpb.AuthStatusResponse"
    public static let fields: MessageFields<Self> = [
        .responseHeader(\.header), .bool(2, "enabled", \.enabled), .uint64(3, "authRevision", \.authRevision),
    ]
}

/// Requests an auth token in exchange for a password.
public struct AuthenticateRequest: DescribedMessage {
    public var name = ""
    public var password = ""

    public init() {}

    public init(name: String = "", password: String = "") {
        self.name = name
        self.password = password
    }

    public static let name = "etcdserverpb.AuthenticateRequest"
    public static let fields: MessageFields<Self> = [.string(1, "name", \.name), .string(2, "password", \.password)]
}

/// The auth token to send as `token` metadata with every call.
public struct AuthenticateResponse: DescribedMessage {
    public var header: ResponseHeader?
    public var token = ""

    public init() {}

    public init(header: ResponseHeader? = nil, token: String = "") {
        self.header = header
        self.token = token
    }

    public static let name = "etcdserverpb.AuthenticateResponse"
    public static let fields: MessageFields<Self> = [.responseHeader(\.header), .string(2, "token", \.token)]
}
