/// etcdserverpb.Auth.
extension AnyMethod {
    package static let ofAuth: [AnyMethod] = [
        .authEnable, .authDisable, .authStatus, .authenticate, .userAdd, .userGet, .userList, .userDelete,
        .userChangePassword, .userGrantRole, .userRevokeRole, .roleAdd, .roleGet, .roleList, .roleDelete,
        .roleGrantPermission, .roleRevokePermission,
    ]

    public static let authEnable = Method<AuthEnableRequest, AuthEnableResponse>(
        "/etcdserverpb.Auth/AuthEnable", .unary, json: .etcd(["/v3/auth/enable"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: .write)
    public static let authDisable = Method<AuthDisableRequest, AuthDisableResponse>(
        "/etcdserverpb.Auth/AuthDisable", .unary, json: .etcd(["/v3/auth/disable"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: .write)
    public static let authStatus = Method<AuthStatusRequest, AuthStatusResponse>(
        "/etcdserverpb.Auth/AuthStatus", .unary, json: .etcd(["/v3/auth/status"]), page: .none,
        access: .everybody, effect: .read, needs: [.joined, .voter])
    public static let authenticate = Method<AuthenticateRequest, AuthenticateResponse>(
        "/etcdserverpb.Auth/Authenticate", .unary, json: .etcd(["/v3/auth/authenticate"]), page: .call,
        access: .everybody, effect: .login, needs: [.joined, .current])
    public static let userAdd = Method<AuthUserAddRequest, AuthUserAddResponse>(
        "/etcdserverpb.Auth/UserAdd", .unary, json: .etcd(["/v3/auth/user/add"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: .write)
    public static let userGet = Method<AuthUserGetRequest, AuthUserGetResponse>(
        "/etcdserverpb.Auth/UserGet", .unary, json: .etcd(["/v3/auth/user/get"]), page: .none,
        access: .byContents, effect: .read, needs: .read)
    public static let userList = Method<AuthUserListRequest, AuthUserListResponse>(
        "/etcdserverpb.Auth/UserList", .unary, json: .etcd(["/v3/auth/user/list"]), page: .none,
        access: .byContents, effect: .read, needs: .read)
    public static let userDelete = Method<AuthUserDeleteRequest, AuthUserDeleteResponse>(
        "/etcdserverpb.Auth/UserDelete", .unary, json: .etcd(["/v3/auth/user/delete"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: .write)
    public static let userChangePassword = Method<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse>(
        "/etcdserverpb.Auth/UserChangePassword", .unary, json: .etcd(["/v3/auth/user/changepw"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: .write.subtracting(.noMigration))
    public static let userGrantRole = Method<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse>(
        "/etcdserverpb.Auth/UserGrantRole", .unary, json: .etcd(["/v3/auth/user/grant"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: .write)
    public static let userRevokeRole = Method<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse>(
        "/etcdserverpb.Auth/UserRevokeRole", .unary, json: .etcd(["/v3/auth/user/revoke"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: .write)
    public static let roleAdd = Method<AuthRoleAddRequest, AuthRoleAddResponse>(
        "/etcdserverpb.Auth/RoleAdd", .unary, json: .etcd(["/v3/auth/role/add"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: .write)
    public static let roleGet = Method<AuthRoleGetRequest, AuthRoleGetResponse>(
        "/etcdserverpb.Auth/RoleGet", .unary, json: .etcd(["/v3/auth/role/get"]), page: .none,
        access: .byContents, effect: .read, needs: .read)
    public static let roleList = Method<AuthRoleListRequest, AuthRoleListResponse>(
        "/etcdserverpb.Auth/RoleList", .unary, json: .etcd(["/v3/auth/role/list"]), page: .none,
        access: .byContents, effect: .read, needs: .read)
    public static let roleDelete = Method<AuthRoleDeleteRequest, AuthRoleDeleteResponse>(
        "/etcdserverpb.Auth/RoleDelete", .unary, json: .etcd(["/v3/auth/role/delete"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: .write)
    public static let roleGrantPermission = Method<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse>(
        "/etcdserverpb.Auth/RoleGrantPermission", .unary, json: .etcd(["/v3/auth/role/grant"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: .write)
    public static let roleRevokePermission = Method<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse>(
        "/etcdserverpb.Auth/RoleRevokePermission", .unary, json: .etcd(["/v3/auth/role/revoke"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: .write)
}
