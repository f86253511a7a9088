internal import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// The permissions of a role, in all output formats.
struct RolePermissions: Sendable {
    let role: String
    let response: AuthRoleGetResponse

    func lines(in context: CommandContext) -> Lines {
        let notation = context.dialect == .etcdctl ? ByteNotation.text : context.notation
        let (resources, others) =
            context.dialect == .etcdctl ? ([], response.permissions) : ProtectedResource.recognize(response.permissions)
        var lines = Lines("Role \(role)")
        for (title, kind) in [("KV Read:", Permission.Kind.read), ("KV Write:", .write)] {
            lines.add(title)
            // This role has all permissions, but a Holdfast cluster does not list them.
            if role == "root", response.permissions.isEmpty, context.dialect == .holdfast {
                lines.add("\t[, <open ended>")
            }
            for (resource, access) in resources where [kind, .readWrite].contains(access) {
                lines.add("\t\(resource.description(notation))")
            }
            for permission in others where [kind, .readWrite].contains(permission.kind) {
                lines.add("\t\(notation.text(permission))\(Self.prefix(of: permission, notation))")
            }
        }
        return lines
    }

    private static func prefix(of permission: Permission, _ notation: ByteNotation) -> String {
        guard !permission.rangeEnd.isEmpty, permission.rangeEnd == KeyRange.prefix(Key(permission.key)).bounds.end
        else { return "" }
        return " (prefix \(notation.text(key: permission.key)))"
    }

    var json: JSONValue {
        guard case .object(let members) = response.json else { return response.json }
        return .object([("role", .text(role))] + members.filter { $0.name != "header" })
    }

    static func table(_ roles: [RolePermissions], _ notation: ByteNotation) -> TextTable {
        TextTable(
            ["role", "access", "keys"],
            roles.flatMap { role in
                let (resources, others) = ProtectedResource.recognize(role.response.permissions)
                return resources.map { [role.role, $0.access.name, $0.resource.description(notation)] }
                    + others.map { [role.role, $0.kind.name, notation.text($0)] }
            })
    }
}

extension Permission.Kind {
    /// The name that commands accept.
    var name: String { self == .read ? "read" : self == .write ? "write" : "readwrite" }
}

extension ByteNotation {
    /// The keys of a permission in etcdctl's format.
    func text(_ permission: Permission) -> String {
        text(permission.key, permission.rangeEnd)
    }

    func text(_ key: [UInt8], _ end: [UInt8]) -> String {
        guard !end.isEmpty else { return text(key: key) }
        return end == [0] ? "[\(text(key: key)), <open ended>" : "[\(text(key: key)), \(text(key: end)))"
    }
}
