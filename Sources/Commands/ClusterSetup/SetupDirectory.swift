internal import Age
internal import LinuxSystem
internal import ServerConfiguration
internal import TLS

/// The directory of `holdfast setup`.
package struct SetupDirectory {
    private static let planName = "cluster.txt"
    private static let defaultDays: Int64 = 730

    private let path: String
    private var plan: ClusterPlan
    private let clients: Authority
    private let peers: Authority
    private let inventory: Inventory

    /// Opens one that exists.
    package init(_ path: String) throws {
        let file = SetupFile("\(path)/authority", Self.planName)
        guard try SetupFile.names(in: path).contains("authority") else {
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
        inventory = try Inventory(path)
    }

    /// Creates or updates the directory, and returns what the operator does next.
    ///
    /// - Parameter recovers: accepts folders that are newer than `authority`. `members` is then the whole list.
    /// - Parameter rebuilds: lets the present members found a new, empty cluster.
    package static func run(
        _ path: String, members: [PlannedMember], removing: [String], balancer: Balancer, days: Int64?, isInPlace: Bool,
        hasPlainBackups: Bool, recovers: Bool, rebuilds: Bool
    ) throws -> String {
        let isNew = try Set(SetupFile.names(in: path)).isDisjoint(with: ["authority", "members", "operator", "users"])
        if isNew, !recovers, !rebuilds {
            try create(
                path, members: members, removing: removing, probePort: balancer.probePort, isInPlace: isInPlace,
                key: hasPlainBackups ? nil : newBackupKey())
        }
        let lock = try DirectoryLock(Directory.open(path), name: ".lock")
        var directory = try SetupDirectory(path)
        guard !isInPlace || directory.plan.isInPlace else { throw SetupError("\(path) was made without --in-place") }
        guard !hasPlainBackups || directory.plan.recipient == nil else {
            throw SetupError(
                unchanged:
                    "\(path) was made without --plain-backups. Remove backup-recipient from each holdfast.yaml, or use a new directory."
            )
        }
        directory.plan.probePort = try directory.inventory.probePort(of: directory.plan.members)
        let (changes, listed) = (try directory.changedSettings(), directory.plan.members.map(\.name))
        var added: [PlannedMember] = []
        if recovers {
            try directory.recover(members)
        } else {
            added = try directory.plan.change(adding: members, removing: removing)
            if !isNew { try directory.inventory.check(members: listed, optional: removing) }
        }
        if !isNew { try directory.followConfigurations(adding: added) }
        let opened = try directory.follow(balancer, adding: added, recovers: recovers)
        let founding = isNew ? FoundingFile(token: directory.plan.token) : rebuilds ? try directory.rebuilding() : nil
        var notes = try directory.renew(removing: removing, days: days, recovers: recovers)
        notes += try directory.openProbePort(of: opened)
        if let founding { try directory.write(founding) }
        _ = consume lock
        return SetupReport(
            path: path, plan: directory.plan,
            end: try directory.end(of: "members/\(directory.plan.members[0].name)/server"),
            hasDroppedCA: directory.clients.hasDroppedCA || directory.peers.hasDroppedCA, isRebuilt: rebuilds,
            notes: notes
        ).text(isNew: isNew, added: added, removed: removing, changes: added.isEmpty ? [] : changes)
    }

    /// Makes or renews the folder of a user, and returns it with the day on which the certificate expires.
    ///
    /// - Parameter days: also for all later renewals. Nil keeps those of the last call.
    package func issue(for user: String, days: Int64?) throws -> (folder: String, expires: String) {
        let lock = try DirectoryLock(Directory.open(path), name: ".lock")
        try check(user: user)
        let end = try write(user: user, days: days)
        _ = consume lock
        return ("\(path)/\(Inventory.folder(ofUser: user))", String(SetupTime.day(end)))
    }

    /// Throws if no certificate can be issued for it.
    package func check(user: String) throws {
        try SetupError.check(name: user)
        _ = try inventory.check(clients: clients, peers: peers)
        guard !clients.isReplaced else { throw SetupError(unchanged: "the CA is new. Run `holdfast setup` first.") }
    }

    /// Throws if a user with this name has certificates already. They would get the permissions of a new user.
    package func check(newUser user: String) throws {
        guard let end = try lastEnd(ofUser: user) else { return }
        throw SetupError(
            unchanged:
                "earlier certificates of \(user) are valid until \(SetupTime.day(end)), and would get the permissions too. Choose another name. If none of their keys has leaked, run `holdfast user add \(user)` first."
        )
    }

    /// Nil if no certificate of the user is valid.
    private func lastEnd(ofUser user: String) throws -> Int64? {
        try inventory.issued(to: Inventory.folder(ofUser: user)).filter(clients.accepts).map(\.ends).max()
    }

    private func end(of certificate: String) throws -> Int64 {
        try SetupFile(path, "\(certificate).crt").certificates.first?.ends ?? 0
    }

    private func daysOfMembers() throws -> Int64 {
        try inventory.days(of: "members/\(plan.members[0].name)") ?? Self.defaultDays
    }

    /// Returns when the certificate expires.
    private func write(user: String, days: Int64?) throws -> Int64 {
        let own = Inventory.folder(ofUser: user)
        let (folder, days) = ("\(path)/\(own)", try days ?? inventory.days(of: own) ?? daysOfMembers())
        try clients.issue(CertificateRequest(user, .client), as: "user", in: folder, days: days)
        try SetupFile(folder, "env").write(plan.variables(of: user, in: Self.absolute(folder)))
        return try end(of: "\(own)/user")
    }

    /// Whether a client with this CA file connects to this cluster, and not to another. Further CAs in it may be those of others.
    package func isTrusted(by file: String) -> Bool {
        (try? CertificateFields.all(in: CredentialText(file, .certificates)))?.first?.keyHash == clients.keyHash
    }

    private static func newToken() -> String { "holdfast-" + String(SystemRandom.seed() >> 16, radix: 16) }

    /// The file for a cluster of all present members. Their own lists are of the times at which they were added.
    private func rebuilding() throws -> FoundingFile {
        let list = try plan.members.flatMap { member in
            let data = SetupFile("\(path)/members/\(member.name)/data", "member")
            guard try !data.exists else {
                throw SetupError(unchanged: "\(data.path) exists. Stop the member, and move that folder away.")
            }
            let urls = try inventory.urls("initial-advertise-peer-urls", of: member)
            return (urls.isEmpty ? [member.peer] : urls).map { "\(member.name)=\($0)" }
        }
        return FoundingFile(token: Self.newToken(), members: list.joined(separator: ","))
    }

    private func write(_ founding: FoundingFile) throws {
        for (folder, name) in plan.members.map(plan.foundingFile) {
            try SetupFile("\(path)/\(folder)", name).write(founding.text)
        }
    }

    private static func newBackupKey() throws -> AgeIdentity {
        // If OpenSSL is missing or has no keys for TLS either, the flag would not help.
        _ = try CertificateRequest.newKey()
        do throws(AgeError) {
            try AgeIdentity.requireSupport()
            return try AgeIdentity()
        } catch {
            throw SetupError(unchanged: "\(error). For a cluster whose backups are not encrypted, add --plain-backups.")
        }
    }

    /// - Parameter key: of the backups; nil if they are not encrypted.
    private static func create(
        _ path: String, members: [PlannedMember], removing: [String], probePort: UInt16?, isInPlace: Bool,
        key: AgeIdentity?
    ) throws {
        let token = newToken()
        var plan = ClusterPlan(token: token, recipient: key.map { "\($0.recipient)" }, isInPlace: isInPlace)
        _ = try plan.change(adding: members, removing: removing)
        plan.probePort = probePort
        try plan.checkProbePort()
        let temporary = "\(path)/.\(token)"
        for name in ["client-ca", "peer-ca"] { try Authority.create(name, of: token, in: temporary) }
        if let key { try SetupFile(temporary, "backup.key").write(key.fileText) }
        try SetupFile(temporary, planName).write(plan.text)
        let directory = try Directory.open(path)
        try directory.rename(".\(token)", to: "authority")
        try directory.flush()
    }

    /// The lines that the operator has added to the members' files.
    private func changedSettings() throws -> [String] {
        var changes: [String] = []
        for member in plan.members {
            let folder = "\(path)/members/\(member.name)"
            guard try SetupFile(folder, "holdfast.yaml").exists else { continue }
            let written = plan.configuration(of: member, in: try Self.absolute(folder))
            var section: Substring = ""
            for line in try SetupFile(folder, "holdfast.yaml").read().split(separator: "\n")
            where !line.hasPrefix("#") && !line.hasPrefix("initial-") {
                if !line.hasPrefix(" ") { section = line }
                let change = line == section ? String(line) : "\(line)   # below \(section)"
                if !written.contains(line + "\n"), !changes.contains(change) { changes.append(change) }
            }
        }
        return changes
    }

    private mutating func recover(_ members: [PlannedMember]) throws {
        let names = plan.balancerNames
        plan = ClusterPlan(token: plan.token, recipient: plan.recipient, isInPlace: plan.isInPlace)
        plan.balancerNames = names
        _ = try plan.change(adding: members, removing: [])
        try inventory.check(members: members.map(\.name), optional: [])
    }

    /// The operator may have edited the configurations, so they count more than the list.
    private mutating func followConfigurations(adding added: [PlannedMember]) throws {
        let present = plan.members.filter { !added.contains($0) }
        for member in present { try inventory.check(addressOf: member) }
        guard !added.isEmpty else { return }
        let settings = Set(try present.map { try inventory.setting("backup-recipient", of: $0) }).subtracting([""])
        guard Set(settings.map { Set(Inventory.values(in: $0)) }).count <= 1 else {
            throw SetupError(
                unchanged: "the members differ in backup-recipient. Give all the setting that a new member is to get.")
        }
        plan.recipientSetting = settings.min()
    }

    /// Returns the present members whose configurations get the port for probes.
    private mutating func follow(_ balancer: Balancer, adding added: [PlannedMember], recovers: Bool) throws
        -> [PlannedMember]
    {
        if let names = balancer.names {
            plan.balancerNames = names
        } else if recovers {
            for member in plan.members { try inventory.check(namesOf: member, balancer: plan.balancerNames) }
        }
        plan.probePort = balancer.probePort ?? (added.isEmpty ? nil : plan.probePort)
        try plan.checkProbePort()
        let present = plan.members.filter { !added.contains($0) }
        return try plan.probePort.map { try inventory.lacking(probePort: $0, among: present) } ?? []
    }

    /// Returns notes for the operator.
    private func openProbePort(of members: [PlannedMember]) throws -> [String] {
        guard let port = plan.probePort else { return [] }
        for member in members { try inventory.configuration(of: member).append(plan.probeSetting(of: member)) }
        let names = members.map(\.name).joined(separator: ", ")
        return [
            "The port \(port) shows all metrics without a login. Let only the balancer and your monitoring reach it."
        ]
            + (members.isEmpty
                ? [] : ["It opens at the next start of \(names). Restart them one by one with their new folders."])
    }

    /// Returns notes for the operator.
    private func renew(removing: [String], days: Int64?, recovers: Bool) throws -> [String] {
        let unrecorded = try inventory.check(clients: clients, peers: peers, except: removing, recovers: recovers)
        for name in removing where try SetupFile("\(path)/members/\(name)/data/member", "lock").exists {
            do { _ = try DirectoryLock(Directory.open("\(path)/members/\(name)/data/member")) } catch {
                throw SetupError("\(error). First run: holdfast member remove \(name)")
            }
        }
        for (folder, file) in unrecorded {
            try clients.record(file.read(), as: String(file.name.dropLast(".crt".count)), of: folder)
        }
        try writeMembers(removing: removing, days: days ?? daysOfMembers())
        var notes = try renewUsers() + checkBackupKey()
        for authority in [clients, peers] { try authority.recordTrusted() }
        if !unrecorded.isEmpty {
            notes.append(
                "warning: certificates that are newer than the copy of authority, and in no folder here, are unknown. They are not renewed, and would work for a new user with their name."
            )
        }
        return notes
    }

    private func writeMembers(removing: [String], days: Int64) throws {
        for name in try SetupFile.names(in: "\(path)/members") where removing.contains(name) {
            // Not deleted, because with --in-place it has the member's data and backups.
            _ = try Directory.create("\(path)/removed")
            try Directory.open(path).rename("members/\(name)", to: "removed/\(name)-\(Clocks.realtime() / 1_000_000)")
        }
        try SetupFile("\(path)/authority", Self.planName).write(plan.text)
        for member in plan.members {
            let folder = "\(path)/members/\(member.name)"
            let settings = SetupFile(folder, "holdfast.yaml")
            _ = try Directory.create(folder)
            if try !settings.exists { try settings.write(plan.configuration(of: member, in: Self.absolute(folder))) }
            let hosts = try inventory.hosts("advertise-client-urls", of: member).union(plan.balancerNames)
            // It is not valid for clients, so a member's name gives it no user's permissions.
            let server = CertificateRequest(member.name, .server, hosts: hosts.sorted())
            try clients.issue(server, as: "server", in: folder, days: days)
            let peer = CertificateRequest(
                member.name, .serverAndClient,
                hosts: try inventory.hosts("initial-advertise-peer-urls", of: member).sorted())
            try peers.issue(peer, as: "peer", in: folder, days: days)
        }
    }

    /// Returns a line for each user whose certificate is not renewed, or has other days than the members'.
    private func renewUsers() throws -> [String] {
        let known = try SetupFile.folders(in: "\(path)/authority/issued/users")
        return try (["root"] + known).compactMap { user in
            guard user == "root" || inventory.users.contains(user) else {
                let state = try lastEnd(ofUser: user).map { "expires by \(SetupTime.day($0))" }
                guard state != nil || clients.isReplaced else { return nil }
                return
                    "warning: the user \(user) has no folder here, and its certificate \(state ?? "is of the old CA"). If it is still in use, run `holdfast cert issue`."
            }
            let end = try write(user: user, days: nil)
            return try inventory.days(of: Inventory.folder(ofUser: user)) == daysOfMembers()
                ? nil : "That of the user \(user) expires on \(SetupTime.day(end)). `cert issue --days` changes that."
        }
    }

    private func checkBackupKey() throws -> [String] {
        let file = SetupFile("\(path)/authority", "backup.key")
        let keys = (try? AgeIdentity.list(Array(file.read().utf8))) ?? []
        let others = try plan.members.filter { member in
            let setting = try inventory.setting("backup-recipient", of: member)
            guard plan.recipient != nil || !setting.isEmpty else { return false }
            return !keys.contains { setting.contains("\($0.recipient)") }
        }
        guard !others.isEmpty else { return [] }
        let names = others.map(\.name).joined(separator: ", ")
        return [
            "warning: \(file.path) is missing, or backup-recipient of \(names) does not name its key. Make sure that you have the private key of their backups."
        ]
    }

    private static func absolute(_ folder: String) throws -> String {
        try Directory.open(folder).absolutePath ?? folder
    }
}
