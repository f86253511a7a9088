internal import Holdfast
internal import ServerConfiguration
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// The spare clusters of a command that copies from one to the other.
struct TwoSites: Sendable {
    let commands: CommandRunner
    let source: SpareSite
    let destination: SpareSite

    var reversed: TwoSites { TwoSites(commands: commands, source: destination, destination: source) }

    /// The source as its own destination.
    var looped: TwoSites { TwoSites(commands: commands, source: source, destination: source) }

    /// How the destination is reached, apart from its address.
    var login: [String] {
        let forms = destination.user.map {
            [["--dest-user=\($0.name):\($0.password)"], ["--dest-user=\($0.name)", "--dest-password=\($0.password)"]]
        }
        return commands.pick(forms ?? [[]]) + commands.some(of: ["--dest-insecure-transport=true"], oneIn: 8)
    }

    var destinationFlags: [String] { ["--to=\(destination.endpoint)"] + login }

    /// - Parameter name: the flag for the address of the source.
    func flags(from name: String = "from") throws -> [String] {
        try source.configuration().flags(as: name) + destinationFlags
    }

    /// Changes keys below `k/` in the source, and some beside them. The last change is a put of a new value.
    func changeKeys() async throws {
        try await source.connected { client in
            for _ in 0..<6 { try await commands.changeKeys(below: commands.pick(["k/", "k/", "k/", "k"]), client) }
            try await client.put("k/last", Value("\(commands.run.choose(below: .max))"))
        }
    }
}

/// What can happen to a spare cluster.
enum SiteEvent: CaseIterable {
    case restart
    /// A restore with `--keep-revisions` that loses no write.
    case move
    /// A restore of an earlier backup.
    case restore
    /// Its disk goes back to an earlier copy.
    case setBack
    /// The cluster starts again without its data.
    case rebuild

    var losesWrites: Bool { self != .restart && self != .move }
}

extension CommandRunner {
    func withTwoSites(destinationFlags: [String] = [], _ body: (TwoSites) async throws -> Void) async throws {
        let sites = [SpareSite(in: run.world), SpareSite(in: run.world, flags: destinationFlags)]
        defer { for site in sites { site.stop() } }
        for site in sites {
            try await start(site)
            if happens(oneIn: 3) { try await enableAuthentication(at: site) }
        }
        try await body(TwoSites(commands: self, source: sites[0], destination: sites[1]))
    }

    /// Returns when the cluster has applied its log, and has named its history.
    func start(_ site: SpareSite) async throws {
        site.start()
        try await site.connected { client in
            try await waitUntilNil {
                (try? await client.reading(ReaderCursor()).get("any")) != nil ? nil : "\(site.name) does not serve"
            }
        }
    }

    /// Enables authentication. Each site has its own password.
    func enableAuthentication(at site: SpareSite) async throws {
        var typing = self
        typing.password = site.name
        try await site.connected { client in
            let flags = client.configuration.flags()
            guard !happens(oneIn: 3) else {
                return _ = try await typing.expect(0, "auth enable", flags + ["--add-root"])
            }
            try await client.users.add("root", password: site.name)
            guard happens(oneIn: 2) else { return _ = try await expect(0, "auth enable", flags) }
            try await client.users.grant("root", to: "root")
            try await client.users.enableAuthentication()
        }
        require(try await !site.serves(), "a client without a user reads although authentication is enabled")
        site.user = .init("root", password: site.name)
    }

    func disableAuthentication(at site: SpareSite) async throws {
        try await site.connected { client in
            guard happens(oneIn: 2) else { return try await client.users.disableAuthentication() }
            try await expect(0, "auth disable", client.configuration.flags())
        }
        site.user = nil
        require(try await site.serves(), "a client without a user cannot read although authentication is disabled")
    }

    /// Makes the backup or the copy that an event needs, and returns a closure that causes the event.
    func prepare(_ event: SiteEvent, at site: SpareSite) async throws -> () async throws -> Void {
        let earlier = event == .restore ? try await saveBackup(of: site.configuration(), site.history) : nil
        let setBack = site.copyDisk()
        return {
            let backup = event == .move ? try await saveBackup(of: site.configuration(), site.history) : earlier
            site.stop()
            if let backup, let settings = site.wipe() {
                try await restore(
                    RestoreSource(backup), as: settings, flags: event == .move ? ["--keep-revisions"] : [])
            }
            if event == .setBack { setBack() }
            guard event == .rebuild else { return try await start(site) }
            let hadUser = site.user != nil
            site.wipe()
            site.user = nil
            try await start(site)
            if hadUser { try await enableAuthentication(at: site) }
        }
    }
}

extension SpareSite {
    func configuration() throws -> HoldfastClient.Configuration {
        var configuration = try HoldfastClient.Configuration(endpoints: [endpoint])
        configuration.user = user
        return configuration
    }

    @discardableResult
    func connected<Result>(_ body: (HoldfastClient) async throws -> Result) async throws -> Result {
        try await HoldfastClient.connected(with: configuration(), body)
    }

    /// Its latest committed revision.
    var revision: Int64 { history?.keys.last ?? 0 }

    /// Its current keys, apart from those of `make-mirror`.
    var contents: KeyRoute.Contents { history.map { KeyRoute.contents(of: $0.keys, at: $0.keys.last) } ?? [:] }

    /// Whether a client can read there.
    func serves() async throws -> Bool {
        var brief = try configuration()
        brief.requestTimeout = .seconds(1)
        return try await HoldfastClient.connected(with: brief) { (try? await $0.get("any")) != nil }
    }
}
