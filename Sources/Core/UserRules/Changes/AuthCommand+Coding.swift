package import Bytes
internal import MVCC
package import Registries

/// Encodes changes of users, roles and auth tokens, for commands and for snapshots.
extension AuthCommand {
    package func encodeBody(to bytes: inout [UInt8]) {
        switch self {
        case .enable, .disable: break
        case .addUser(let name, let credential):
            bytes.appendLengthPrefixed(name.utf8)
            bytes.append(credential)
        case .deleteUser(let name): bytes.appendLengthPrefixed(name.utf8)
        case .changePassword(let name, let hash):
            bytes.appendLengthPrefixed(name.utf8)
            bytes.appendLengthPrefixed(hash)
        case .grantRole(let role, let user), .revokeRole(let role, let user):
            bytes.appendLengthPrefixed(user.utf8)
            bytes.appendLengthPrefixed(role.utf8)
        case .addRole(let name), .deleteRole(let name): bytes.appendLengthPrefixed(name.utf8)
        case .grantPermission(let permission, let role):
            bytes.appendLengthPrefixed(role.utf8)
            bytes.append(permission)
        case .revokePermission(let range, let role):
            bytes.appendLengthPrefixed(role.utf8)
            bytes.appendLengthPrefixed(range.key)
            bytes.appendLengthPrefixed(range.end)
        case .authenticate(let user, let checked, let token):
            bytes.appendLengthPrefixed(user.utf8)
            bytes.appendVarint(checked.number)
            bytes.append(token == nil ? 0 : 1)
            if let token {
                bytes += token.digest.bytes
                bytes.appendVarint(token.lifetime)
            }
        case .extendToken(let digest): bytes += digest.bytes
        case .revokeCertificate(let certificate), .acceptCertificate(let certificate),
            .noteCertificate(let certificate):
            certificate.encode(to: &bytes)
        }
    }
}

extension [UInt8] {
    mutating func append(_ user: AuthUser) {
        appendLengthPrefixed(user.name.utf8)
        append(user.credential)
        appendVarint(UInt64(user.roles.count))
        for role in user.roles { appendLengthPrefixed(role.utf8) }
    }

    mutating func append(_ role: AuthRole) {
        appendLengthPrefixed(role.name.utf8)
        appendVarint(UInt64(role.permissions.count))
        for permission in role.permissions { append(permission) }
    }

    fileprivate mutating func append(_ credential: AuthUser.Credential) {
        switch credential {
        case .noPassword: append(0)
        case .password(let hash):
            append(1)
            appendLengthPrefixed(hash)
        }
    }

    fileprivate mutating func append(_ permission: KeyPermission) {
        append(permission.access.rawValue)
        appendLengthPrefixed(permission.range.key)
        appendLengthPrefixed(permission.range.end)
    }
}

extension CommandReader {
    mutating func user() throws(Malformed) -> AuthUser {
        var user = AuthUser(try userName(), try credential())
        for _ in 0..<(try varint()) { user.roles.append(try roleName()) }
        return user
    }

    mutating func role() throws(Malformed) -> AuthRole {
        let name = try roleName()
        var permissions: [KeyPermission] = []
        for _ in 0..<(try varint()) {
            let permission = try permission()
            guard permission.isValid else { throw Malformed() }
            permissions.append(permission)
        }
        return AuthRole(name, permissions: permissions)
    }

    package mutating func userName() throws(Malformed) -> UserName { UserName(utf8: try bytes()) }

    package mutating func roleName() throws(Malformed) -> RoleName { RoleName(utf8: try bytes()) }

    package mutating func digest() throws(Malformed) -> SHA256Digest {
        guard let bytes = cursor.readBytes(SHA256Digest.byteCount), let digest = SHA256Digest(bytes) else {
            throw Malformed()
        }
        return digest
    }

    package mutating func credential() throws(Malformed) -> AuthUser.Credential {
        try flags(1) == 0 ? .noPassword : .password(hash: try bytes())
    }

    package mutating func permission() throws(Malformed) -> KeyPermission {
        guard let access = KeyPermission.Access(rawValue: try byte()) else { throw Malformed() }
        return KeyPermission(access, try range())
    }
}
