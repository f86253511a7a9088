internal import Age
internal import BackupArchive
internal import Coordination
internal import EtcdFiles
internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem
internal import MVCC
internal import Server
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// Restores moments before and after changes of users, and backups that are damaged or are etcd's.
struct RestoreScenario {
    private let commands: CommandRunner
    private let identity: AgeIdentity?
    private let site: SpareSite

    init(_ commands: CommandRunner) {
        (self.commands, identity) = (commands, commands.run.world.options.backupIdentity)
        let encryption = identity.map { ["--backup-recipient=\($0.recipient)", "--backup-log-interval=2s"] } ?? []
        site = SpareSite(
            in: commands.run.world, flags: ["--backup-directory=/backups", "--backup-interval=15s"] + encryption)
    }

    func play() async throws {
        try await commands.start(site)
        let directory = "/\(site.name)/backups"
        try await waitForArchive(directory)
        let revisions = try await changeUsers()
        let file = try await commands.saveBackup(of: site.configuration(), site.history)
        try await waitForArchive(directory)
        site.stop()
        try await commands.checkList(of: directory, identity: identity)
        for revision in revisions + [site.revision + 1] {
            let source = try RestoreSource(directory, at: .revision(revision), identity: identity)
            let found = source.stored?.contents.revision.number
            commands.require(
                found == (revision > site.revision ? nil : revision), "revision \(revision) is not restored")
            try await commands.tryRestores(of: source, count: 3)
        }
        try await commands.tryRestores(of: RestoreSource(directory, at: .revision(site.revision)), count: 1)
        let latest = try RestoreSource(directory, identity: identity)
        commands.require(
            latest.stored?.contents.revision.number == site.revision, "the latest moment must have the last write")
        try await commands.tryRestores(of: latest, count: 2)
        try await restoreVariants(of: file)
        try await saveAgain()
    }

    /// A job saves to one path, before and after something happens to its cluster.
    private func saveAgain() async throws {
        let other = SpareSite(in: commands.run.world)
        defer { other.stop() }
        try await commands.start(other)
        let event = commands.pick(SiteEvent.allCases)
        let happen = try await commands.prepare(event, at: other)
        try await other.connected { try await $0.put("saved", "") }
        let file = try await commands.saveBackup(of: other.configuration(), other.history)
        let saved = try StoredBackup(file).contents.digest
        try await happen()
        // A cluster that has lost writes soon has a higher revision.
        for _ in 0..<commands.pick([0, 3]) { try await other.connected { try await $0.put("other", "") } }
        let line = try [file] + other.configuration().flags()
        try await commands.expect(1, "snapshot save", line + ["--rescue"])
        let isLost = event.losesWrites
        let result = try await commands.expect(isLost ? 1 : 0, "snapshot save", line)
        let found = try StoredBackup(file).contents
        commands.require(
            isLost ? found.digest == saved : found.revision.number == other.revision,
            "the file has revision \(found.revision.number) after the event \(event)", result)
    }

    private func waitForArchive(_ directory: String) async throws {
        try await commands.waitUntilNil {
            let ranges = try? RestorableRange.all(at: directory, identities: [identity].compactMap(\.self))
            return ranges?.last?.lastRevision == site.revision ? nil : "the backup directory lacks the last write"
        }
    }

    /// Returns a revision from before, between and after the changes.
    private func changeUsers() async throws -> [Int64] {
        var revisions: [Int64] = []
        try await site.connected { client in
            let lease = try await client.grantLease(timeToLive: .seconds(3_600)).id
            revisions.append(try await client.put("leased", "", lease: lease).number)
        }
        if !commands.happens(oneIn: 4) { try await commands.enableAuthentication(at: site) }
        try await site.connected { client in
            try await client.users.add("guest", password: "guest")
            try await client.users.addRole("guest")
            try await client.users.grant("guest", to: "guest")
            try await client.users.grantPermission(.readAndWrite, on: .prefix("a"), to: "guest")
            revisions.append(try await client.put("between", "").number)
            for _ in 0..<commands.run.choose(below: 4) { try? await changeGuest(client) }
            revisions.append(try await client.put("after", "").number)
        }
        return revisions
    }

    /// A random change of the user `guest`. It fails if an earlier change has made it impossible.
    private func changeGuest(_ client: HoldfastClient) async throws {
        let users = client.users
        switch commands.run.choose(below: 8) {
        case 0: try await users.remove("guest")
        case 1: try await users.addRole("other")
        case 2: try await users.changePassword(of: "guest", to: "new")
        case 3: try await users.revoke("guest", from: "guest")
        case 4: try await users.grantPermission(.read, on: .prefix("a"), to: "guest")
        case 5:
            try await users.grantPermission(.readAndWrite, on: .prefix(commands.pick(["", "ab", "b"])), to: "guest")
        case 6: try await users.revokePermission(on: .prefix("a"), from: "guest")
        default: _ = try await client.change(.certificatesRevoke, .invented(for: "guest"))
        }
    }

    private func restoreVariants(of file: String) async throws {
        let bytes = try File.contents(of: file, bytesMax: .max) ?? []
        let database = Array(bytes.dropLast(32))
        let variants = [bytes, database, database + bytes.suffix(32).map { ~$0 }, Self.asEtcd(database)]
        for (number, variant) in variants.enumerated() {
            let path = "\(file)-\(number)"
            try File.open(path, .createNew).write(variant, at: 0)
            try await commands.checkStatus(of: path)
            try await commands.tryRestores(of: RestoreSource(path), count: 1)
            try await commands.tryRestores(of: RestoreSource(path, skipsHash: true), count: number == 3 ? 5 : 1)
        }
    }

    /// Turns a backup into a snapshot of etcd, by renaming Holdfast's bucket.
    private static func asEtcd(_ database: [UInt8]) -> [UInt8] {
        for range in database.ranges(of: Array("holdfast".utf8)) {
            var renamed = database
            renamed[range.upperBound - 1] += 1
            if (try? BackupFile(FileContents(renamed), .init(hash: .ignored)))?.source == .etcd(.none) {
                return renamed
            }
        }
        return database
    }
}
