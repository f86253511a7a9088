internal import Bytes
internal import Coordination
internal import Credentials
internal import EtcdAPI
internal import GRPC
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica
internal import ServerConfiguration
package import ServiceCore

/// etcdserverpb.Auth. Changes are commands: permissions are checked when they are applied. Reads are checked against the state that is read.
package final class AuthService: Service {
    unowned let member: ServiceHost
    let tokens: TokenIssuer

    var passwords = PasswordQueue()
    /// The calls of the queued passwords.
    var passwordCalls: [RequestID: Call] = [:]
    /// The thread that checks passwords. It is started for the first one.
    var passwordThread: WorkerThread?
    var failures = LoginFailures()

    package init(_ member: ServiceHost) {
        self.member = member
        tokens = member.tokenIssuer
    }

    package var routes: [Route] {
        [
            Route(.authenticate, authenticate), Route(.userAdd, addUser),
            Route(.userChangePassword) { [self] request, call throws(RequestError) in
                if let hash = try Self.hash(request.hashedPassword, insteadOf: request.password) {
                    return member.read(call) { [unowned self] () throws(RequestError) in
                        try member.requireRoot(call)
                        try requirePassword(of: UserName(request.name))
                        try write(.changePassword(UserName(request.name), hash: hash), call)
                    }
                }
                readAndQueue(PasswordTask(.changePassword(UserName(request.name)), password: request.password), call)
            },
            change(.authEnable) { _ in .enable },
            change(.authDisable) { _ in .disable },
            change(.userDelete) { .deleteUser(UserName($0.name)) },
            change(.userGrantRole) { .grantRole(RoleName($0.role), to: UserName($0.user)) },
            change(.userRevokeRole) { .revokeRole(RoleName($0.role), from: UserName($0.name)) },
            change(.roleAdd) { .addRole(RoleName($0.name)) },
            change(.roleDelete) { .deleteRole(RoleName($0.role)) },
            change(.roleRevokePermission) {
                .revokePermission(KeyRange(key: $0.key, end: $0.rangeEnd), from: RoleName($0.role))
            },
            Route(.roleGrantPermission) { [self] request, call throws(RequestError) in
                try member.write(.auth(grant(request, call)), call)
            },
            member.listing(.authStatus, status), member.listing(.userGet, user), member.listing(.userList, users),
            member.listing(.roleGet, role), member.listing(.roleList, roles),
        ] + routesOfCertificates
    }

    package func stop() { passwordThread?.stop() }

    package func cancelled(_ call: Call) {
        passwords.cancel(call.requestID)
        passwordCalls[call.requestID] = nil
    }

    // MARK: Changes

    /// For a method whose command needs only its request.
    private func change<Request, Response>(
        _ method: Method<Request, Response>, _ command: @escaping (Request) -> AuthCommand
    ) -> Route {
        Route(method) { [self] request, call throws(RequestError) in try member.write(.auth(command(request)), call) }
    }

    private func grant(
        _ request: AuthRoleGrantPermissionRequest, _ call: Call
    ) throws(RequestError) -> AuthCommand {
        guard let permission = request.permission else {
            try member.requireRoot(call)
            throw RequestError(EtcdError.permissionNotGiven)
        }
        guard let access = UInt8(exactly: permission.kind.rawValue).flatMap(KeyPermission.Access.init(rawValue:)) else {
            try member.requireRoot(call)
            throw RequestError(EtcdError.invalidAuthManagement)
        }
        let range = KeyRange(key: permission.key, end: permission.rangeEnd)
        return .grantPermission(KeyPermission(access, range), to: RoleName(request.name))
    }

    private func addUser(_ request: AuthUserAddRequest, _ call: Call) throws(RequestError) {
        let name = UserName(request.name)
        if request.options?.noPassword == true {
            return try member.write(.auth(.addUser(name, .noPassword)), call)
        }
        if let hash = try Self.hash(request.hashedPassword, insteadOf: request.password) {
            return try write(.addUser(name, .password(hash: hash)), call)
        }
        readAndQueue(PasswordTask(.addUser(name), password: request.password), call)
    }

    /// Decodes a password hash that the client has sent. Nil if it has sent a plain password, or no hash.
    private static func hash(_ text: String, insteadOf password: String) throws(RequestError) -> [UInt8]? {
        guard password.isEmpty, !text.isEmpty else { return nil }
        guard let hash = Base64.standard.decode(Array(text.utf8)), let cost = BcryptHash(text: hash)?.cost else {
            throw RequestError(.invalidArgument, "holdfast: hashedPassword is not a bcrypt hash in base64")
        }
        // Limit the cost, because all logins share one thread.
        guard cost.exponent <= SettingsLimits.bcryptCost.upperBound else {
            throw RequestError(
                .invalidArgument,
                "holdfast: the bcrypt cost of hashedPassword must be at most \(SettingsLimits.bcryptCost.upperBound)")
        }
        return hash
    }

    // MARK: Reads

    private var auth: AuthStore { member.node.state.auth }

    private func status(_: AuthStatusRequest, _ call: Call) -> AuthStatusResponse {
        AuthStatusResponse(header: member.header(), enabled: auth.isEnabled, authRevision: auth.revision.number)
    }

    private func user(_ request: AuthUserGetRequest, _ call: Call) throws(RequestError) -> AuthUserGetResponse {
        let name = UserName(request.name)
        try member.requirePermission(call) { $0.visibilityError(name, $1) }
        guard let user = auth[name] else { throw RequestError(EtcdError.userNotFound) }
        return AuthUserGetResponse(header: member.header(), roles: user.roles.map(\.text))
    }

    private func users(_: AuthUserListRequest, _ call: Call) throws(RequestError) -> AuthUserListResponse {
        try member.requireRoot(call)
        return AuthUserListResponse(header: member.header(), users: auth.users.map(\.name.text))
    }

    private func role(_ request: AuthRoleGetRequest, _ call: Call) throws(RequestError) -> AuthRoleGetResponse {
        let name = RoleName(request.role)
        try member.requirePermission(call) { $0.visibilityError(name, $1) }
        guard let role = auth[name] else { throw RequestError(EtcdError.roleNotFound) }
        return AuthRoleGetResponse(header: member.header(), permissions: role.permissions.map(Permission.init))
    }

    private func roles(_: AuthRoleListRequest, _ call: Call) throws(RequestError) -> AuthRoleListResponse {
        try member.requireRoot(call)
        return AuthRoleListResponse(header: member.header(), roles: auth.roles.map(\.name.text))
    }
}

extension Permission {
    fileprivate init(_ permission: KeyPermission) {
        self.init(
            kind: Kind(rawValue: Int32(permission.access.rawValue)), key: permission.range.key,
            rangeEnd: permission.range.end)
    }
}
