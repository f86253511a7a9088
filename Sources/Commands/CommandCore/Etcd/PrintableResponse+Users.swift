internal import EtcdAPI

extension AuthRoleGetResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.AuthRoleGetResponse"

    func write(to fields: inout ResponseFields) {
        fields.add(header)
        for permission in permissions {
            let kind = permission.kind == .read ? "READ" : permission.kind == .write ? "WRITE" : "READWRITE"
            // etcdctl prints a second space here.
            fields.add("PermType", " \(kind)")
            fields.add("Key", quoted: permission.key)
            fields.add("RangeEnd", quoted: permission.rangeEnd)
        }
    }
}

extension AuthRoleListResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.AuthRoleListResponse"

    func write(to fields: inout ResponseFields) {
        fields.add(header)
        fields.add("Roles", names: roles)
    }
}

extension AuthUserListResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.AuthUserListResponse"

    func write(to fields: inout ResponseFields) {
        fields.add(header)
        fields.add("Users", names: users)
    }
}

extension AuthUserGetResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.AuthUserGetResponse"

    func write(to fields: inout ResponseFields) {
        fields.add(header)
        fields.add("Roles", names: roles)
    }
}

extension AuthStatusResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.AuthStatusResponse"

    func write(to fields: inout ResponseFields) {
        fields.add(header)
        fields.add("Enabled", enabled)
        fields.add("AuthRevision", authRevision)
    }
}

extension AuthRoleAddResponse: PrintableResponse { static let schemaName = "etcdserverpb.AuthRoleAddResponse" }
extension AuthRoleDeleteResponse: PrintableResponse { static let schemaName = "etcdserverpb.AuthRoleDeleteResponse" }
extension AuthRoleGrantPermissionResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.AuthRoleGrantPermissionResponse"
}
extension AuthRoleRevokePermissionResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.AuthRoleRevokePermissionResponse"
}
extension AuthUserAddResponse: PrintableResponse { static let schemaName = "etcdserverpb.AuthUserAddResponse" }
extension AuthUserDeleteResponse: PrintableResponse { static let schemaName = "etcdserverpb.AuthUserDeleteResponse" }
extension AuthUserChangePasswordResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.AuthUserChangePasswordResponse"
}
extension AuthUserGrantRoleResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.AuthUserGrantRoleResponse"
}
extension AuthUserRevokeRoleResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.AuthUserRevokeRoleResponse"
}
extension AuthEnableResponse: PrintableResponse { static let schemaName = "etcdserverpb.AuthEnableResponse" }
extension AuthDisableResponse: PrintableResponse { static let schemaName = "etcdserverpb.AuthDisableResponse" }

extension ResponseFields {
    /// All names on one line: `"Roles" : "a" "b"`.
    fileprivate mutating func add(_ name: String, names: [String]) {
        lines.add("\"\(name)\" :" + names.map { " \(Escapes.quoted(Array($0.utf8)))" }.joined())
    }
}
