public import Registries

/// A user, with its credential and its roles.
public struct AuthUser: Hashable, Sendable {
    /// How a user authenticates.
    public enum Credential: Hashable, Sendable {
        /// With a password, of which this is the hash.
        case password(hash: [UInt8])
        /// Without a password. Such a user cannot get an auth token.
        case noPassword

        /// No password matches it, but one can be set.
        public static let unsetPassword = password(hash: [])
    }

    public var name: UserName
    public var credential: Credential
    /// In ascending order.
    public internal(set) var roles: [RoleName]

    /// - Parameter roles: in ascending order.
    public init(_ name: UserName, _ credential: Credential, roles: [RoleName] = []) {
        self.name = name
        self.credential = credential
        self.roles = roles
    }

    package var isRoot: Bool { roles.contains(.root) }

    var recordBytes: Int {
        var bytes = AuthLimits.recordOverheadBytes + name.utf8.count
        if case .password(let hash) = credential { bytes += hash.count }
        return roles.reduce(bytes) { $0 + AuthLimits.recordOverheadBytes + $1.utf8.count }
    }
}
