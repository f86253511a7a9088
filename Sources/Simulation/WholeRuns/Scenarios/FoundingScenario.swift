internal import ClientCommands
internal import Holdfast
internal import LinuxSystem
internal import ServerConfiguration
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// A cluster is founded once. Members lose their disks, clusters are rebuilt, and new ones become the targets of copies.
struct FoundingScenario {
    private var commands: CommandRunner

    init(_ commands: CommandRunner) {
        self.commands = commands
        self.commands.instruments.standsInForEtcd = true
    }

    func play() async throws {
        try await loseFirstMemberOfGrownCluster()
        let (site, source) = (SpareSite(in: commands.run.world), SpareSite(in: commands.run.world))
        defer { for site in [site, source] { site.stop() } }
        try await commands.start(source)
        let sites = TwoSites(commands: commands, source: source, destination: site)
        try await sites.changeKeys()

        try await found(site)
        let before = try await write(to: site)
        try await commands.expect(1, "migrate", sites.flags())
        site.stop()
        site.deleteMemberFolder()
        try await requireNoCluster(at: site, "a member of `setup` founds a cluster again after it has lost its data")

        try await found(site)
        if commands.happens(oneIn: 2) { try await abortMigration(sites) }
        guard commands.happens(oneIn: 2) else { return try await migrate(sites) }
        let after = try await write(to: site)
        commands.require(after > before, "a rebuilt cluster has revision \(after), and the one before had \(before)")
    }

    /// Runs with etcd's flags, not those of `holdfast setup`.
    private func loseFirstMemberOfGrownCluster() async throws {
        let first = SpareSite(in: commands.run.world)
        let second = SpareSite(in: commands.run.world, joining: first)
        defer { for site in [first, second] { site.stop() } }
        try await commands.start(first)
        try await first.connected { client in
            try await commands.waitUntilNil {
                try await client.members().first?.name == first.name ? nil : "a member has no name"
            }
            try await client.addMember(peerURLs: [second.peerURL], asLearner: true)
            second.start()
            try await commands.waitUntilNil {
                try await client.members().contains { $0.name == second.name } ? nil : "a member does not join"
            }
        }
        first.stop()
        first.wipe()
        try await commands.sleep(for: .milliseconds(commands.run.choose(below: 5_000)))
        try await requireNoCluster(at: first, "a member founds a cluster although its former peer runs")
        second.stop()
        try await requireNoCluster(at: first, "a member founds a cluster once its former peer is down")
    }

    /// Lets the supervisor start the member again and again.
    private func requireNoCluster(at site: SpareSite, _ finding: String) async throws {
        site.mayFail = true
        site.start()
        try await commands.sleep(for: .seconds(6))
        commands.require(site.history == nil, finding)
        commands.require(try await !site.serves(), finding)
        site.stop()
        site.mayFail = false
    }

    /// Founds a cluster, as `holdfast setup` and the first start do.
    private func found(_ site: SpareSite) async throws {
        site.onlyJoin()
        guard let settings = site.wipe() else { return }
        let file = FoundingFile(token: "\(commands.run.choose(below: .max))")
        try Directory.open(settings.dataDirectory)
            .replace(FoundingFile.name, with: Array(file.text.utf8), by: "new", isDurable: true)
        try await commands.start(site)
    }

    /// Returns the revision of the write, once a watch has delivered it.
    @discardableResult
    private func write(to site: SpareSite) async throws -> Int64 {
        try await site.connected { client in
            let (isOpen, delivered) = (Guarded(false), Guarded(false))
            return try await withThrowingTaskGroup(of: Void.self) { group in
                defer { group.cancelAll() }
                group.addTask {
                    try await client.withListAndWatch(of: .key("written")) { _, changes in
                        isOpen.change { $0 = true }
                        for try await batch in changes where !batch.events.isEmpty { delivered.change { $0 = true } }
                    }
                }
                try await commands.waitUntilNil { isOpen.value ? nil : "a watch does not begin" }
                try await commands.sleep(for: .milliseconds(100))
                let revision = try await client.put("written", "")
                try await commands.waitUntilNil { delivered.value ? nil : "a watch does not deliver a write" }
                return revision.number
            }
        }
    }

    private func abortMigration(_ sites: TwoSites) async throws {
        try await commands.running("migrate", sites.flags() + ["--follow-only"]) { _ in
            try await commands.waitUntilNil {
                try await sites.destination.serves() ? "a new cluster does not accept a migration" : nil
            }
        }
        try await commands.expect(0, "migrate", sites.flags() + ["--abort"])
    }

    private func migrate(_ sites: TwoSites) async throws {
        try await commands.expect(0, "migrate", sites.flags())
        let (source, site) = (sites.source, sites.destination)
        commands.require(
            site.contents == source.contents && site.revision == source.revision,
            "a move into a new cluster must keep the keys and the revision")
        try await write(to: site)
    }
}
