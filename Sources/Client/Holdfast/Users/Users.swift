internal import EtcdAPI

/// Manages users, roles and permissions. Get it with ``HoldfastClient/users``. While authentication is enabled, only root can change them.
public struct Users: Sendable {
    let client: HoldfastClient

    /// The kind of access that a permission allows.
    public enum Access: Hashable, Sendable {
        case read
        case write
        case readAndWrite

        var kind: EtcdAPI.Permission.Kind {
            switch self {
            case .read: .read
            case .write: .write
            case .readAndWrite: .readWrite
            }
        }
    }

    /// Adds a user, who has no roles yet.
    ///
    /// - Parameter password: nil for a user who authenticates only with a certificate.
    public func add(_ name: String, password: String?) async throws(HoldfastError) {
        let request =
            if let password {
                AuthUserAddRequest(name: name, password: password)
            } else {
                AuthUserAddRequest(name: name, options: UserAddOptions(noPassword: true))
            }
        _ = try await client.write(.userAdd, request)
    }

    public func remove(_ name: String) async throws(HoldfastError) {
        _ = try await client.write(
            .userDelete, AuthUserDeleteRequest(name: name))
    }

    /// Changes the password of a user, and ends all logins with the old one.
    public func changePassword(of name: String, to password: String) async throws(HoldfastError) {
        _ = try await client.write(
            .userChangePassword, AuthUserChangePasswordRequest(name: name, password: password))
    }

    /// Gives a user a role. The role `root` can do everything.
    public func grant(_ role: String, to name: String) async throws(HoldfastError) {
        _ = try await client.write(
            .userGrantRole, AuthUserGrantRoleRequest(user: name, role: role))
    }

    /// Removes a role from a user.
    public func revoke(_ role: String, from name: String) async throws(HoldfastError) {
        _ = try await client.write(
            .userRevokeRole, AuthUserRevokeRoleRequest(name: name, role: role))
    }

    /// Adds a role, which has no permissions yet.
    public func addRole(_ role: String) async throws(HoldfastError) {
        _ = try await client.write(.roleAdd, AuthRoleAddRequest(name: role))
    }

    /// Allows all users with a role to read or write keys.
    public func grantPermission(_ access: Access, on range: KeyRange, to role: String) async throws(HoldfastError) {
        let range = client.absolute(range)
        let permission = EtcdAPI.Permission(kind: access.kind, key: range.start, rangeEnd: range.end)
        _ = try await client.write(
            .roleGrantPermission, AuthRoleGrantPermissionRequest(name: role, permission: permission))
    }

    /// Removes the permission for exactly this range from a role.
    public func revokePermission(on range: KeyRange, from role: String) async throws(HoldfastError) {
        let range = client.absolute(range)
        let request = AuthRoleRevokePermissionRequest(role: role, key: range.start, rangeEnd: range.end)
        _ = try await client.write(.roleRevokePermission, request)
    }

    /// Deletes a role, and removes it from all users.
    public func removeRole(_ role: String) async throws(HoldfastError) {
        _ = try await client.write(
            .roleDelete, AuthRoleDeleteRequest(role: role))
    }

    /// Enables authentication: clients must then log in. There must be a user `root` with the role `root`.
    public func enableAuthentication() async throws(HoldfastError) {
        _ = try await client.write(.authEnable, AuthEnableRequest())
    }

    /// Disables authentication: all clients can then do everything.
    public func disableAuthentication() async throws(HoldfastError) {
        _ = try await client.write(.authDisable, AuthDisableRequest())
    }
}

extension HoldfastClient {
    /// The users, roles and permissions of the cluster.
    public var users: Users { Users(client: self) }
}

extension Users {
    /// The access that a role has to some keys.
    public struct Permission: Hashable, Sendable {
        public var access: Access
        public var range: KeyRange

        init(_ message: EtcdAPI.Permission) {
            access =
                switch message.kind {
                case .write: .write
                case .readWrite: .readAndWrite
                default: .read
                }
            range = KeyRange(start: message.key, end: message.rangeEnd)
        }
    }
}

extension Users {
    /// Returns the names of all users.
    public func list() async throws(HoldfastError) -> [String] {
        let response: AuthUserListResponse = try await client.read(.userList, AuthUserListRequest())
        return response.users
    }

    /// Returns the roles of a user. Fails with ``HoldfastError/Code/failedPrecondition`` if the user does not exist.
    public func roles(of name: String) async throws(HoldfastError) -> [String] {
        let response: AuthUserGetResponse = try await client.read(.userGet, AuthUserGetRequest(name: name))
        return response.roles
    }

    /// Returns the names of all roles.
    public func roles() async throws(HoldfastError) -> [String] {
        let response: AuthRoleListResponse = try await client.read(.roleList, AuthRoleListRequest())
        return response.roles
    }

    /// Returns the permissions of a role. The role `root` can do everything, whatever this returns.
    public func permissions(of role: String) async throws(HoldfastError) -> [Permission] {
        let response: AuthRoleGetResponse = try await client.read(.roleGet, AuthRoleGetRequest(role: role))
        return response.permissions.compactMap { message in
            var permission = Permission(message)
            guard let range = client.relative(permission.range) else { return nil }
            permission.range = range
            return permission
        }
    }

    /// Returns whether authentication is enabled, and a number that rises with each change of users and roles.
    public func status() async throws(HoldfastError) -> (mustLogIn: Bool, revision: UInt64) {
        let response: AuthStatusResponse = try await client.read(.authStatus, AuthStatusRequest())
        return (response.enabled, response.authRevision)
    }
}
