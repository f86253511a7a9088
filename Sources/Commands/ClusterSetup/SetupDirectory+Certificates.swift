internal import LinuxSystem
internal import ServerConfiguration
internal import TLS

/// `cert issue` and `cert revoke`: the certificates of one folder.
extension SetupDirectory {
    package enum Owner: Sendable {
        case user(String)
        case member(String)
    }

    /// The directory that this is a folder of, and its owner; nil if it is no folder of `setup`.
    package static func place(of folder: String) -> (path: String, owner: Owner)? {
        guard let absolute = (try? Directory.open(folder))?.absolutePath else { return nil }
        let names = absolute.split(separator: "/").map(String.init)
        let places: [(depth: Int, kind: String, owner: Owner)] = [
            (2, "users", .user(names.last ?? "")), (2, "members", .member(names.last ?? "")),
            (1, "operator", .user("root")),
        ]
        for (depth, kind, owner) in places where names.suffix(depth).first == kind && names.count >= depth {
            let path = "/" + names.dropLast(depth).joined(separator: "/")
            if (try? Directory.exists("\(path)/authority")) == true { return (path, owner) }
        }
        return nil
    }

    /// Whether a client with this CA file connects to this cluster, and not to another. Further CAs in it may be those of others.
    package func isTrusted(by file: String) -> Bool {
        let first = (try? CertificateFields.all(in: CredentialText(file, .certificates)))?.first
        return first.map { clients.keyHashes.contains($0.keyHash) } ?? false
    }

    /// Throws if no certificate can be issued for it.
    package func check(user: String) throws {
        try SetupError.check(name: user)
        _ = try inventory.check(clients: clients, peers: peerCA)
        guard !clients.isReplaced else { throw SetupError(unchanged: "the CA is new. Run `holdfast setup` first.") }
    }

    /// The certificates that were issued to a user and have not expired, the newest last.
    package func certificates(of user: String) throws -> [CertificateFile] {
        try inventory.issued(to: Inventory.folder(ofUser: user)).filter(clients.accepts).map(CertificateFile.init)
    }

    /// Makes or renews the folder of a user, and returns it with the day on which the certificate expires.
    ///
    /// - Parameters:
    ///   - days: also for all later renewals. Nil keeps those of the last call.
    ///   - revokes: whether the members' folders get the earlier certificates as revoked. That outlasts the data of the cluster.
    ///   - isNewUser: whether the earlier certificates were those of another user with this name.
    package func issue(for user: String, days: Int64?, revokes: Bool, isNewUser: Bool = false) throws -> (
        folder: String, expires: String
    ) {
        let lock = try DirectoryLock(Directory.open(path), name: ".lock")
        try check(user: user)
        let earlier = try inventory.copies(of: Inventory.folder(ofUser: user), named: "user")
        let end = try write(user: user, days: days, isNewUser: isNewUser)
        if revokes { try revoke(earlier, by: clients) }
        _ = consume lock
        return ("\(path)/\(Inventory.folder(ofUser: user))", String(SetupTime.day(end)))
    }

    /// Gives a member new keys, and revokes its earlier certificates.
    package func replaceKeys(ofMember name: String) throws {
        let lock = try DirectoryLock(Directory.open(path), name: ".lock")
        try check(user: name)
        guard let member = plan.members.first(where: { $0.name == name }) else {
            throw SetupError(unchanged: "\(name) is not on the list of members.")
        }
        let earlier = try inventory.copies(of: "members/\(name)", named: "peer")
        let forClients = try inventory.copies(of: "members/\(name)", named: "server")
        try keepRevocations()
        try issue(for: member, days: daysOfMembers())
        try revoke(earlier, by: peerCA(ofMember: name))
        try revoke(forClients, by: clients)
        _ = consume lock
    }

    /// Lists the certificate of a client as revoked in the members' folders, if the CA of this directory has issued it.
    package func revoke(file: String) throws {
        let lock = try DirectoryLock(Directory.open(path), name: ".lock")
        let (folder, name) = Self.split(file)
        try revoke([SetupFile(folder, name)], by: clients)
        _ = consume lock
    }

    package static func split(_ file: String) -> (folder: String, name: String) {
        file.lastIndex(of: "/").map { (String(file[...$0]), String(file[$0...].dropFirst())) } ?? (".", file)
    }

    /// The endpoints of each site.
    package var sites: [[String]] { plan.sites.map { plan.members(of: $0).map(\.client.description) } }

    package var isInPlace: Bool { plan.isInPlace }

    private func revoke(_ files: [SetupFile], by authority: Authority) throws {
        try keepRevocations()
        try authority.revoke(files)
        for member in plan.members where [clients.name, member.peerCA].contains(authority.name) {
            let folder = "\(path)/members/\(member.name)"
            if try Directory.exists(folder) { try authority.writeTrusted(in: folder, forMember: true) }
        }
        for user in authority.name == clients.name ? ["root"] + inventory.users : [] {
            let folder = "\(path)/\(Inventory.folder(ofUser: user))"
            if try Directory.exists(folder) { try authority.writeTrusted(in: folder, forMember: false) }
        }
    }
}
