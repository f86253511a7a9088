// swift-format-ignore-file
// Generated from Definitions/etcd/auth_records.proto. Change that file, and run `swift run APIGenerator`.

public import Protobuf

/// How a new user may authenticate.
public struct UserAddOptions: DescribedMessage {
    /// Whether the user can authenticate only with a certificate.
    public var noPassword: Bool = false

    public init() {}

    public init(
        noPassword: Bool = false
    ) {
        self.noPassword = noPassword
    }

    public static let name = "authpb.UserAddOptions"
    public static let fields: MessageFields<Self> = [
        .bool(1, "no_password", \.noPassword),
    ]
}

/// A user as it is stored.
public struct User: DescribedMessage {
    public var name: [UInt8] = []
    /// The bcrypt hash of the password.
    public var password: [UInt8] = []
    public var roles: [String] = []
    public var options: UserAddOptions?

    public init() {}

    public init(
        name: [UInt8] = [],
        password: [UInt8] = [],
        roles: [String] = [],
        options: UserAddOptions? = nil
    ) {
        self.name = name
        self.password = password
        self.roles = roles
        self.options = options
    }

    public static let name = "authpb.User"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "name", \.name),
        .bytes(2, "password", \.password),
        .strings(3, "roles", \.roles),
        .message(4, "options", \.options),
    ]
}

/// Permission to read or write a key or a half-open range of keys.
public struct Permission: DescribedMessage {
    public var kind: Permission.Kind = .read
    public var key: [UInt8] = []
    /// The exclusive end of the range. Empty: only `key`. One zero byte: all keys from `key` on.
    public var rangeEnd: [UInt8] = []

    public init() {}

    public init(
        kind: Permission.Kind = .read,
        key: [UInt8] = [],
        rangeEnd: [UInt8] = []
    ) {
        self.kind = kind
        self.key = key
        self.rangeEnd = rangeEnd
    }

    public static let name = "authpb.Permission"
    public static let fields: MessageFields<Self> = [
        .enumeration(1, "permType", "authpb.Permission.Type", \.kind),
        .bytes(2, "key", \.key),
        .bytes(3, "range_end", \.rangeEnd),
    ]
}

extension Permission {
    /// The permitted operations.
    public struct Kind: ProtobufEnum {
        public var rawValue: Int32

        @inlinable @inline(__always)
        public init(rawValue: Int32) { self.rawValue = rawValue }

        public static let read = Self(rawValue: 0)
        public static let write = Self(rawValue: 1)
        public static let readWrite = Self(rawValue: 2)

        public static var definedNumbers: ClosedRange<Int32> { 0...2 }
    }
}

/// A named set of permissions.
public struct Role: DescribedMessage {
    public var name: [UInt8] = []
    public var keyPermissions: [Permission] = []

    public init() {}

    public init(
        name: [UInt8] = [],
        keyPermissions: [Permission] = []
    ) {
        self.name = name
        self.keyPermissions = keyPermissions
    }

    public static let name = "authpb.Role"
    public static let fields: MessageFields<Self> = [
        .bytes(1, "name", \.name),
        .messages(2, "keyPermission", \.keyPermissions),
    ]
}
