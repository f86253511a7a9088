internal import MVCC

// The texts with which the audit log records changes of access. They are part of the state, so they must not depend on Unicode tables.

extension AuthCommand {
    var auditText: String {
        switch self {
        case .enable: "enabled authentication"
        case .disable: "disabled authentication"
        case .addUser(let user, _): "added the user \(user.utf8.quoted)"
        case .deleteUser(let user): "deleted the user \(user.utf8.quoted)"
        case .changePassword(let user, _): "changed the password of \(user.utf8.quoted)"
        case .grantRole(let role, let user): "granted the role \(role.utf8.quoted) to \(user.utf8.quoted)"
        case .revokeRole(let role, let user): "revoked the role \(role.utf8.quoted) from \(user.utf8.quoted)"
        case .addRole(let role): "added the role \(role.utf8.quoted)"
        case .deleteRole(let role): "deleted the role \(role.utf8.quoted)"
        case .grantPermission(let permission, let role):
            "granted the role \(role.utf8.quoted) \(permission.access.text) for \(permission.range.text)"
        case .revokePermission(let range, let role): "revoked \(range.text) from the role \(role.utf8.quoted)"
        case .revokeCertificate(let certificate): "revoked \(certificate.text)"
        case .acceptCertificate(let certificate): "accepted \(certificate.text)"
        case .authenticate, .extendToken, .noteCertificate: ""
        }
    }
}

extension Quota {
    var auditText: String {
        let subject = "the quota of the \(isOfUser ? "user" : "prefix") \(name.quoted)"
        let limits = [(keys, "keys"), (bytes, "bytes"), (writesPerSecond, "writes per second"), (watchers, "watchers")]
        guard hasLimits else { return "deleted \(subject)" }
        return "set \(subject) to " + limits.filter { $0.0 > 0 }.map { "\($0.0) \($0.1)" }.joined(separator: ", ")
    }
}

extension UserCertificate {
    fileprivate var text: String { "the certificate of \(user.utf8.quoted) with the key \(String(key, radix: 16))" }
}

extension KeyPermission.Access {
    fileprivate var text: String { self == .read ? "read" : self == .write ? "write" : "readwrite" }
}

extension KeyRange {
    fileprivate var text: String {
        if isSingleKey { return "the key \(key.quoted)" }
        return isOpenEnded ? "the keys from \(key.quoted) on" : "the keys from \(key.quoted) to before \(end.quoted)"
    }
}

extension [UInt8] {
    /// The first bytes in quotes. Bytes that are not text, or that could end the quotes, are escaped.
    var quoted: String {
        let shown = prefix(AuthLimits.nameBytesMax)
        let isText = String(validating: shown, as: UTF8.self) != nil
        let escaped = shown.flatMap { byte -> [UInt8] in
            let isPlain = byte >= 0x80 ? isText : (0x20...0x7E).contains(byte) && byte != 0x22 && byte != 0x5C
            return isPlain ? [byte] : Array("\\x".utf8) + String(0x100 + Int(byte), radix: 16).utf8.dropFirst()
        }
        return "\"\(String(decoding: escaped, as: UTF8.self))\"\(shown.count < count ? "…" : "")"
    }
}
