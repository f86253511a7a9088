internal import Age
internal import LinuxSystem
internal import ServerConfiguration
internal import TLS

/// The directory of `holdfast setup`.
package struct SetupDirectory {
    private static let planName = "cluster.txt"
    private static let defaultDays: Int64 = 730

    let path: String
    private(set) var plan: ClusterPlan
    let clients: Authority
    /// By their names.
    private var peers: [String: Authority] = [:]
    let inventory: Inventory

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
        inventory = try Inventory(path)
        for name in Set(plan.members.map(\.peerCA)) { peers[name] = try Authority(name, in: "\(path)/authority") }
    }

    /// Creates or updates the directory, and returns what the operator does next.
    package static func run(_ path: String, _ options: SetupOptions) throws -> String {
        let (site, removing) = (options.site, options.removing)
        if !site.isEmpty { try SetupError.check(name: site) }
        let isNew = try Set(SetupFile.names(in: path)).isDisjoint(with: ["authority", "members", "operator", "users"])
        if isNew, !options.recovers, !options.rebuilds, site.isEmpty {
            try create(path, options, key: options.hasPlainBackups ? nil : newBackupKey())
        }
        let lock = try DirectoryLock(Directory.open(path), name: ".lock")
        if let step = options.replacementStep { try SetupDirectory(path).advanceReplacement(to: step) }
        var directory = try SetupDirectory(path)
        guard !options.isInPlace || directory.plan.isInPlace else {
            throw SetupError("\(path) was made without --in-place")
        }
        guard !options.hasPlainBackups || directory.plan.recipient == nil else {
            throw SetupError(
                unchanged:
                    "\(path) was made without --plain-backups. Remove backup-recipient from each holdfast.yaml, or use a new directory."
            )
        }
        directory.plan.probePort = try directory.inventory.probePort(of: directory.plan.members)
        let (changes, listed) = (try directory.changedSettings(), directory.plan.members)
        var added: [PlannedMember] = []
        if options.recovers {
            try directory.recover(options.members, of: site)
        } else {
            added = try directory.plan.change(adding: options.members, to: site, removing: removing)
            if !isNew { try directory.inventory.check(members: listed.map(\.name), optional: removing) }
        }
        if !isNew { try directory.followConfigurations(adding: added) }
        let opened = try directory.follow(options.balancer, adding: added, recovers: options.recovers)
        let isNewSite = isNew || added.contains { !$0.joins }
        let founding =
            isNewSite
            ? FoundingFile(token: directory.plan.token(of: site), hasRoot: true)
            : options.rebuilds ? try directory.rebuilding(site) : nil
        let removed = listed.filter { removing.contains($0.name) }
        var notes = try directory.renew(removing: removed, days: options.days, recovers: options.recovers)
        notes += try directory.openProbePort(of: opened)
        if let founding { try directory.write(founding, for: site) }
        let replacement = try CAReplacement(in: "\(path)/authority")
        try replacement.finish(directory.authorities)
        _ = consume lock
        return SetupReport(
            path: path, plan: directory.plan,
            end: try directory.end(of: "members/\(directory.plan.members[0].name)/server"),
            hasDroppedCA: directory.authorities.contains(where: \.hasDroppedCA), replacementStep: replacement.step,
            foundedSite: founding == nil ? nil : site, isRebuilt: options.rebuilds, needsRestart: !opened.isEmpty,
            notes: notes
        ).text(isNew: isNew, added: added.filter(\.joins), removed: removed, changes: added.isEmpty ? [] : changes)
    }

    private var authorities: [Authority] { [clients] + peers.keys.sorted().compactMap { peers[$0] } }

    /// The peer CA of a member's site, or that of the first site if the member is not on the list.
    func peerCA(ofMember name: String) -> Authority {
        plan.members.first { $0.name == name }.flatMap { peers[$0.peerCA] } ?? peers["peer-ca"] ?? clients
    }

    private func advanceReplacement(to step: Int) throws {
        try inventory.check(members: plan.members.map(\.name), optional: [])
        _ = try inventory.check(clients: clients, peers: peerCA)
        try checkAddresses(of: plan.members)
        try CAReplacement(in: "\(path)/authority").advance(to: step, authorities, token: Self.newToken())
    }

    /// Nil if no certificate of the user is valid.
    private func lastEnd(ofUser user: String) throws -> Int64? {
        try inventory.issued(to: Inventory.folder(ofUser: user)).filter(clients.accepts).map(\.ends).max()
    }

    private func end(of certificate: String) throws -> Int64 {
        try SetupFile(path, "\(certificate).crt").certificates.first?.ends ?? 0
    }

    func daysOfMembers() throws -> Int64 {
        try inventory.days(of: "members/\(plan.members[0].name)") ?? Self.defaultDays
    }

    /// Returns when the certificate expires.
    func write(user: String, days: Int64?, isNewUser: Bool = false) throws -> Int64 {
        let own = Inventory.folder(ofUser: user)
        let (folder, days) = ("\(path)/\(own)", try days ?? inventory.days(of: own) ?? daysOfMembers())
        var request = CertificateRequest(user, .client)
        request.subjectSerial = String(SystemRandom.seed(), radix: 16)
        // The cluster knows the renewal of an accepted certificate by the same subject, and a begin that is not earlier.
        if let former = try inventory.issued(to: own).last {
            if !isNewUser, !former.subjectSerial.isEmpty { request.subjectSerial = former.subjectSerial }
            request.backdatedSeconds = min(request.backdatedSeconds, max(SetupTime.now - former.issued - 1, 0))
        }
        try clients.issue(request, as: "user", in: folder, days: days)
        for site in plan.sites {
            let variables = try plan.variables(of: user, at: site, in: Self.absolute(folder))
            try SetupFile(folder, ClusterPlan.variablesName(of: site)).write(variables)
        }
        return try end(of: "\(own)/user")
    }

    private static func newToken() -> String { "holdfast-" + String(SystemRandom.seed() >> 16, radix: 16) }

    /// The file for a cluster of all present members. Their own lists are of the times at which they were added.
    private func rebuilding(_ site: String) throws -> FoundingFile {
        let list = try plan.members(of: site).flatMap { member in
            let data = SetupFile("\(path)/members/\(member.name)/data", "member")
            guard try !data.exists else {
                throw SetupError(unchanged: "\(data.path) exists. Stop the member, and move that folder away.")
            }
            let urls = try inventory.urls("initial-advertise-peer-urls", of: member)
            return (urls.isEmpty ? [member.peer] : urls).map { "\(member.name)=\($0)" }
        }
        return FoundingFile(token: Self.newToken(), members: list.joined(separator: ","), hasRoot: true)
    }

    private func write(_ founding: FoundingFile, for site: String) throws {
        for (folder, name) in plan.members(of: site).map(plan.foundingFile) {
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
    private static func create(_ path: String, _ options: SetupOptions, key: AgeIdentity?) throws {
        let token = newToken()
        var plan = ClusterPlan(token: token, recipient: key.map { "\($0.recipient)" }, isInPlace: options.isInPlace)
        _ = try plan.change(adding: options.members, to: "", removing: options.removing)
        plan.probePort = options.balancer.probePort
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

    private mutating func recover(_ members: [PlannedMember], of site: String) throws {
        guard plan.sites.contains(site) else {
            throw SetupError(unchanged: "authority has no site \(site), and not the CA of its peers. Set it up again.")
        }
        plan.probePort = nil
        try plan.replace(members, of: site)
        try inventory.check(members: plan.members.map(\.name), optional: [])
    }

    private func checkAddresses(of members: [PlannedMember]) throws {
        for member in members { try inventory.check(addressOf: member) }
    }

    /// The operator may have edited the configurations, so they count more than the list.
    private mutating func followConfigurations(adding added: [PlannedMember]) throws {
        let present = plan.members.filter { !added.contains($0) }
        try checkAddresses(of: present)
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
    private mutating func renew(removing removed: [PlannedMember], days: Int64?, recovers: Bool) throws -> [String] {
        let removing = removed.map(\.name)
        let unrecorded = try inventory.check(clients: clients, peers: peerCA, except: removing, recovers: recovers)
        for name in removing where try SetupFile("\(path)/members/\(name)/data/member", "lock").exists {
            do { _ = try DirectoryLock(Directory.open("\(path)/members/\(name)/data/member")) } catch {
                throw SetupError("\(error). First run: holdfast member remove \(name)")
            }
        }
        for (folder, file) in unrecorded {
            try clients.record(file.read(), as: String(file.name.dropLast(".crt".count)), of: folder)
        }
        try keepRevocations()
        for member in removed {
            try peers[member.peerCA]?.revoke(inventory.copies(of: "members/\(member.name)", named: "peer"))
            try clients.revoke(inventory.copies(of: "members/\(member.name)", named: "server"))
        }
        for name in Set(plan.members.map(\.peerCA)) where peers[name] == nil {
            // A site that was given up has left its CA.
            if try !SetupFile("\(path)/authority", "\(name).crt").exists {
                try Authority.create(name, of: plan.token, in: "\(path)/authority")
            }
            peers[name] = try Authority(name, in: "\(path)/authority")
        }
        try writeMembers(removing: removing, days: days ?? daysOfMembers())
        var notes = try renewUsers() + checkBackupKey()
        for authority in authorities { try authority.recordTrusted() }
        if !unrecorded.isEmpty {
            notes.append(
                "warning: certificates that are newer than the copy of authority, and in no folder here, are unknown. They are not renewed, and `cert revoke` needs their files."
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
            try issue(for: member, days: days)
        }
    }

    func issue(for member: PlannedMember, days: Int64) throws {
        let folder = "\(path)/members/\(member.name)"
        let hosts = try inventory.hosts("advertise-client-urls", of: member).union(plan.balancerNames)
        // It is not valid for clients, so a member's name gives it no user's permissions.
        let server = CertificateRequest(member.name, .server, hosts: hosts.sorted())
        try clients.issue(server, as: "server", in: folder, days: days)
        let peer = CertificateRequest(
            member.name, .serverAndClient,
            hosts: try inventory.hosts("initial-advertise-peer-urls", of: member).sorted())
        try peerCA(ofMember: member.name).issue(peer, as: "peer", in: folder, days: days)
    }

    func keepRevocations() throws {
        for name in try SetupFile.folders(in: "\(path)/members") {
            for authority in authorities { try authority.keepRevocations(of: "\(path)/members/\(name)") }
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
