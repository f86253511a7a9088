internal import Age
internal import LinuxSystem
internal import ServerConfiguration
internal import TLS

/// The directory of `holdfast setup`.
package struct SetupDirectory {
    private static let planName = "cluster.txt"

    private let path: String
    private var plan: ClusterPlan
    private let clients: Authority
    private let peers: Authority
    private static let defaultDays: Int64 = 730

    /// Opens one that exists.
    package init(_ path: String) throws {
        let file = SetupFile("\(path)/authority", Self.planName)
        guard try Self.names(in: path).contains("authority") else {
            throw SetupError(
                "\(path)/authority is missing. Name the directory of `holdfast setup`, or put that folder back: new CAs would not match the cluster"
            )
        }
        do { plan = try ClusterPlan(file.read()) } catch let error as SetupError {
            throw SetupError("\(file.path): \(error)")
        }
        self.path = path
        clients = try Authority("client-ca", in: "\(path)/authority")
        peers = try Authority("peer-ca", in: "\(path)/authority")
    }

    /// When a new certificate expires. None outlasts its CA.
    private func end(after days: Int64?) -> Int64 {
        min(SetupTime.now + (days ?? Self.defaultDays) * 86_400, clients.ends, peers.ends)
    }

    /// Creates or updates the directory, and returns what the operator does next.
    package static func run(_ path: String, members: [PlannedMember], removing: [String], days: Int64?, isInPlace: Bool)
        throws -> String
    {
        let isNew = try Set(names(in: path)).isDisjoint(with: ["authority", "members", "operator", "users"])
        if isNew { try create(path, members: members, removing: removing, isInPlace: isInPlace) }
        let lock = try DirectoryLock(Directory.open(path), name: ".lock")
        var directory = try SetupDirectory(path)
        guard !isInPlace || directory.plan.isInPlace else { throw SetupError("\(path) was made without --in-place") }
        let changes = directory.changedSettings()
        let added = try directory.plan.change(adding: members, removing: removing)
        let end = directory.end(after: days)
        if !isNew { try directory.checkFolders(except: added) }
        try directory.checkCopies()
        try directory.write(removing: removing, until: end)
        let notes = try directory.renewUsers(until: end) + directory.checkBackupKey()
        _ = consume lock
        return SetupReport(path: path, plan: directory.plan, end: end, notes: notes)
            .text(
                isNew: isNew, added: added, removed: removing, changes: added.isEmpty ? [] : changes
            )
    }

    /// Makes or renews the folder of a user, and returns it with the day on which the certificate expires.
    ///
    /// - Parameter days: also for all later renewals. Nil keeps those of the last call.
    package func issue(for user: String, days: Int64?) throws -> (folder: String, expires: String) {
        let lock = try DirectoryLock(Directory.open(path), name: ".lock")
        try check(user: user)
        if let days { try SetupFile("\(path)/authority/days", user).write("\(days)\n") }
        let end = end(after: try storedDays(of: user))
        try issue(for: user, until: end)
        _ = consume lock
        return (folder(of: user), String(SetupTime.day(end)))
    }

    /// Throws if no certificate can be issued for it.
    package func check(user: String) throws {
        try SetupError.check(name: user)
        try clients.checkCopy(in: folder(of: user))
    }

    /// Throws if a user with this name has certificates already. They would get the permissions of a new user.
    package func check(newUser user: String) throws {
        let folder = "\(path)/authority/issued/users/\(user)"
        let ends = try Self.names(in: folder).compactMap {
            try? CertificateFields.all(in: CredentialText("\(folder)/\($0)", .certificates))[0].ends
        }
        guard let end = ends.max(), end > SetupTime.now else { return }
        throw SetupError(
            "earlier certificates of \(user) are valid until \(SetupTime.day(end)), and would get the permissions too. Choose another name. If none of their keys has leaked, run `holdfast user add \(user)` first.\nNothing was changed."
        )
    }

    private func folder(of user: String) -> String { user == "root" ? "\(path)/operator" : "\(path)/users/\(user)" }

    private func storedDays(of user: String) throws -> Int64? {
        let file = SetupFile("\(path)/authority/days", user)
        guard file.exists else { return nil }
        guard let days = UInt16(try file.read().filter { !$0.isWhitespace }), days > 0 else {
            throw SetupError("\(file.path) must have a number of days")
        }
        return Int64(days)
    }

    private func issue(for user: String, until end: Int64) throws {
        let folder = folder(of: user)
        try clients.issue(CertificateRequest(user, .client), as: "user", in: folder, until: end)
        try SetupFile(folder, "env").write(plan.variables(of: user, in: Self.absolute(folder)))
    }

    /// Whether a client with this CA file connects to this cluster, and not to another. Further CAs in it may be those of others.
    package func isTrusted(by file: String) -> Bool {
        (try? CertificateFields.all(in: CredentialText(file, .certificates)))?.first?.keyHash == clients.keyHash
    }

    private static func create(_ path: String, members: [PlannedMember], removing: [String], isInPlace: Bool) throws {
        let (key, token) = (try AgeIdentity(), "holdfast-" + String(SystemRandom.seed() >> 16, radix: 16))
        var plan = ClusterPlan(token: token, recipient: "\(key.recipient)", isInPlace: isInPlace)
        _ = try plan.change(adding: members, removing: removing)
        let temporary = "\(path)/.\(token)"
        for name in ["client-ca", "peer-ca"] { try Authority.create(name, of: token, in: temporary) }
        try SetupFile(temporary, "backup.key").write(key.fileText)
        try SetupFile(temporary, planName).write(plan.text)
        let directory = try Directory.open(path)
        try directory.rename(".\(token)", to: "authority")
        try directory.flush()
    }

    /// The lines that the operator has added to the members' files.
    private func changedSettings() -> [String] {
        var changes: [String] = []
        for member in plan.members {
            let folder = "\(path)/members/\(member.name)"
            let written = plan.configuration(of: member, in: (try? Self.absolute(folder)) ?? folder)
            var section: Substring = ""
            for line in ((try? SetupFile(folder, "holdfast.yaml").read()) ?? "").split(separator: "\n")
            where !line.hasPrefix("#") && !line.hasPrefix("initial-") {
                if !line.hasPrefix(" ") { section = line }
                let change = line == section ? String(line) : "\(line)   # below \(section)"
                if !written.contains(line + "\n"), !changes.contains(change) { changes.append(change) }
            }
        }
        return changes
    }

    private func write(removing: [String], until end: Int64) throws {
        for name in removing where SetupFile("\(path)/members/\(name)/data/member", "lock").exists {
            do { _ = try DirectoryLock(Directory.open("\(path)/members/\(name)/data/member")) } catch {
                throw SetupError("\(error). First run: holdfast member remove \(name)")
            }
        }
        for name in try Self.names(in: "\(path)/members") where removing.contains(name) {
            // Not deleted, because with --in-place it has the member's data and backups.
            _ = try Directory.create("\(path)/removed")
            try Directory.open(path).rename("members/\(name)", to: "removed/\(name)-\(Clocks.realtime() / 1_000_000)")
        }
        try SetupFile("\(path)/authority", Self.planName).write(plan.text)
        for member in plan.members {
            let (folder, hosts) = ("\(path)/members/\(member.name)", [member.client.address])
            // It is not valid for clients, so a member's name gives it no user's permissions.
            let server = CertificateRequest(member.name, .server, hosts: hosts)
            try clients.issue(server, as: "server", in: folder, until: end)
            let peer = CertificateRequest(member.name, .serverAndClient, hosts: hosts)
            try peers.issue(peer, as: "peer", in: folder, until: end)
            let settings = SetupFile(folder, "holdfast.yaml")
            if !settings.exists { try settings.write(plan.configuration(of: member, in: Self.absolute(folder))) }
        }
    }

    /// The operator first.
    private func users() throws -> [String] {
        try ["root"] + Self.names(in: "\(path)/users").filter { $0 != "root" && !$0.hasPrefix(".") }.sorted()
    }

    /// A file that is written again would lack the operator's settings, and could form a second cluster.
    private func checkFolders(except added: [PlannedMember]) throws {
        for member in plan.members where !added.contains(member) {
            let file = SetupFile("\(path)/members/\(member.name)", "holdfast.yaml")
            guard !file.exists else { continue }
            throw SetupError(
                "\(file.path) is missing. Copy the whole folder back from the member, or replace the member with --remove and --members. For a cluster that has never started, use a new directory. Nothing was changed"
            )
        }
    }

    private func checkCopies() throws {
        for folder in try plan.members.map({ "\(path)/members/\($0.name)" }) + users().map(folder) {
            for authority in [clients, peers] { try authority.checkCopy(in: folder) }
        }
        for user in try users() { _ = try storedDays(of: user) }
    }

    /// Returns a line for each user whose certificate does not last until `latest`.
    private func renewUsers(until latest: Int64) throws -> [String] {
        try users().compactMap { user in
            let old = try? CertificateFields.all(in: CredentialText("\(folder(of: user))/user.crt", .certificates))[0]
            // A folder that was copied or renamed must not get the certificate of another user.
            guard user == "root" || old?.subject == "CN=\(user)" else {
                return
                    "warning: \(folder(of: user)) has no certificate of that user, and was not renewed. Use `holdfast cert issue`."
            }
            let end = min(latest, try storedDays(of: user).map { self.end(after: $0) } ?? latest)
            try issue(for: user, until: end)
            return end < latest ? "That of the user \(user) expires on \(SetupTime.day(end))." : nil
        }
    }

    private func checkBackupKey() -> [String] {
        let file = SetupFile("\(path)/authority", "backup.key")
        let keys = (try? AgeIdentity.list(Array(file.read().utf8))) ?? []
        return keys.contains { "\($0.recipient)" == plan.recipient }
            ? []
            : [
                "warning: \(file.path) is missing, or is another key. Backups need the private key of \(plan.recipient)."
            ]
    }

    private static func names(in folder: String) throws(SystemError) -> [String] {
        do throws(SystemError) {
            return try Directory.open(folder).items().map(\.name)
        } catch {
            guard error.errno == .noSuchFile else { throw error }
            return []
        }
    }

    private static func absolute(_ folder: String) throws -> String {
        try Directory.open(folder).absolutePath ?? folder
    }
}
