internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica

/// etcdserverpb.Auth. Changes are commands: permissions are checked when they are applied. Reads are checked against the state that is read.
final class AuthService: Service {
    static let methods: [EtcdMethod] = [
        .authEnable, .authDisable, .authStatus, .authenticate, .userAdd, .userGet, .userList, .userDelete,
        .userChangePassword, .userGrantRole, .userRevokeRole, .roleAdd, .roleGet, .roleList, .roleDelete,
        .roleGrantPermission, .roleRevokePermission,
    ]

    unowned let member: ServiceHost
    let tokens: TokenIssuer
    /// Tokens whose validity is being extended through the log.
    var extending: Set<SHA256Digest> = []

    var passwords = PasswordQueue()
    /// The calls of the queued passwords.
    var passwordCalls: [RequestID: Call] = [:]
    /// Checks the passwords. Started for the first one.
    var passwordThread: WorkerThread?
    var failures = LoginFailures()
    var checkedTokens = CheckedTokens()

    init(_ member: ServiceHost) {
        self.member = member
        tokens = member.tokenIssuer
    }

    @_optimize(none)
    func request(_ method: EtcdMethod, _ message: UnsafeRawBufferPointer, _ call: Call) throws(RequestError) {
        switch method {
        case .authenticate: try authenticate(member.decode(message), call)
        case .userAdd: try addUser(member.decode(message), call)
        case .userChangePassword:
            let request: AuthUserChangePasswordRequest = try member.decode(message)
            readAndQueue(PasswordTask(.changePassword(UserName(request.name)), password: request.password), call)
        case .authStatus, .userGet, .userList, .roleGet, .roleList: try read(method, message, call)
        default: try member.write(.auth(try change(method, message, call)), call)
        }
    }

    func cancelled(_ call: Call) {
        passwords.cancel(call.requestID)
        passwordCalls[call.requestID] = nil
    }

    // MARK: Changes

    /// The command of a method that needs only its request.
    @_optimize(none)
    private func change(
        _ method: EtcdMethod, _ message: UnsafeRawBufferPointer, _ call: Call
    ) throws(RequestError) -> AuthCommand {
        switch method {
        case .authEnable: return .enable
        case .authDisable: return .disable
        case .userDelete:
            let request: AuthUserDeleteRequest = try member.decode(message)
            return .deleteUser(UserName(request.name))
        case .userGrantRole:
            let request: AuthUserGrantRoleRequest = try member.decode(message)
            return .grantRole(RoleName(request.role), to: UserName(request.user))
        case .userRevokeRole:
            let request: AuthUserRevokeRoleRequest = try member.decode(message)
            return .revokeRole(RoleName(request.role), from: UserName(request.name))
        case .roleAdd:
            let request: AuthRoleAddRequest = try member.decode(message)
            return .addRole(RoleName(request.name))
        case .roleDelete:
            let request: AuthRoleDeleteRequest = try member.decode(message)
            return .deleteRole(RoleName(request.role))
        case .roleGrantPermission: return try grant(member.decode(message), call)
        case .roleRevokePermission:
            let request: AuthRoleRevokePermissionRequest = try member.decode(message)
            return .revokePermission(KeyRange(key: request.key, end: request.rangeEnd), from: RoleName(request.role))
        default: throw RequestError(.unimplemented, "holdfast: this method is not supported")
        }
    }

    @_optimize(none)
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
        readAndQueue(PasswordTask(.addUser(name), password: request.password), call)
    }

    // MARK: Reads

    @_optimize(none)
    private func read(
        _ method: EtcdMethod, _ message: UnsafeRawBufferPointer, _ call: Call
    ) throws(RequestError) {
        switch method {
        case .userGet:
            let request: AuthUserGetRequest = try member.decode(message)
            read(call) { [unowned member] (auth: AuthStore) throws(RequestError) in
                let name = UserName(request.name)
                try member.requirePermission(call) { $0.visibilityError(name, $1) }
                guard let user = auth[name] else { throw RequestError(EtcdError.userNotFound) }
                call.respond(AuthUserGetResponse(header: member.header(), roles: user.roles.map(\.text)).encoded())
            }
        case .userList:
            read(call) { [unowned member] (auth: AuthStore) throws(RequestError) in
                try member.requireRoot(call)
                let users = auth.users.map(\.name.text)
                call.respond(AuthUserListResponse(header: member.header(), users: users).encoded())
            }
        case .roleGet:
            let request: AuthRoleGetRequest = try member.decode(message)
            read(call) { [unowned member] (auth: AuthStore) throws(RequestError) in
                let name = RoleName(request.role)
                try member.requirePermission(call) { $0.visibilityError(name, $1) }
                guard let role = auth[name] else { throw RequestError(EtcdError.roleNotFound) }
                let permissions = role.permissions.map(Permission.init)
                call.respond(AuthRoleGetResponse(header: member.header(), permissions: permissions).encoded())
            }
        case .roleList:
            read(call) { [unowned member] (auth: AuthStore) throws(RequestError) in
                try member.requireRoot(call)
                let roles = auth.roles.map(\.name.text)
                call.respond(AuthRoleListResponse(header: member.header(), roles: roles).encoded())
            }
        default:
            read(call) { [unowned member] (auth: AuthStore) throws(RequestError) in
                let response = AuthStatusResponse(
                    header: member.header(), enabled: auth.isEnabled, authRevision: auth.revision.number)
                call.respond(response.encoded())
            }
        }
    }

    /// Runs `body` with users and roles that are recent enough.
    private func read(_ call: Call, _ body: @escaping (AuthStore) throws(RequestError) -> Void) {
        member.list(call) { [unowned member] () throws(RequestError) in
            if let auth = member.node?.state.auth { try body(auth) }
        }
    }
}

extension Permission {
    fileprivate init(_ permission: KeyPermission) {
        self.init(
            kind: Kind(rawValue: Int32(permission.access.rawValue)), key: permission.range.key,
            rangeEnd: permission.range.end)
    }
}
