import EtcdFiles
import Holdfast
import LinuxSystem
import Server
import TestKit
import Testing

@testable import ClientCommands
@testable import CommandCore
@testable import Coordination
@testable import ServerCommands
@testable import ServerConfiguration

/// The command lines of `snapshot`, and its commands that use no cluster.
@Suite struct SnapshotCommandTests {
    private let cluster = ["--name", "m0", "--initial-cluster", "m0=http://127.0.0.1:24690"]
    private let urls = ["--initial-advertise-peer-urls", "http://127.0.0.1:24690"]
    private let folder: TemporaryFolder

    init() throws { folder = try TemporaryFolder() }

    private func run(_ arguments: [String]) async -> Int32 {
        await TestShell(endpoint: "127.0.0.1:1").run(["snapshot"] + arguments).code
    }

    private func parse(
        _ arguments: [String], as program: String = "holdfast", environment: [String: String] = [:]
    ) throws -> ArgumentParser.Request {
        let commands = ProgramCommands(program: program)
        return try ArgumentParser(commands: commands.entries, environment: environment, dialect: commands.dialect)
            .parse(commands.normalized(arguments))
    }

    private func command<Command: LocalCommand>(
        _: Command.Type, _ line: String, as program: String = "holdfast"
    ) throws -> Command {
        guard case .local(let command) = try parse(line.split(separator: " ").map(String.init), as: program) else {
            throw UsageError("it uses a cluster")
        }
        return try #require(command as? Command)
    }

    private func save(_ flags: String..., environment: [String: String] = [:]) throws -> ClientOptions {
        guard case .run(_, let line) = try parse(["snapshot", "save", "f"] + flags, environment: environment) else {
            throw UsageError("it uses no cluster")
        }
        return line.options
    }

    /// Writes a backup of the cluster defined by `cluster` and the token `old`, and returns its path.
    private func makeBackup() throws -> String {
        guard
            case .run(let settings, _) = ServerSettings.parse(
                arguments: cluster + urls + ["--initial-cluster-token", "old"])
        else { throw UsageError("the flags are not valid") }
        var writer = BackupWriter(CoordinationState(), clusterID: settings.initialCluster.clusterID)
        let file = try File.open("\(folder.path)/backup", .create)
        var written = 0
        while case let step = writer.next(bytesMax: 4_096), step != .ended {
            guard case .piece(let bytes, _) = step else { continue }
            try file.write(bytes, at: written)
            written += bytes.count
        }
        return file.path
    }

    private func restore(_ file: String, _ name: String, token: String = "new", _ more: String...) async -> Int32 {
        await run(
            ["restore", file, "--data-dir", "\(folder.path)/\(name)", "--initial-cluster-token", token] + cluster + urls
                + more)
    }

    @Test("an invalid command line exits with code 2")
    func usage() async {
        for arguments in [
            [], ["grow"], ["status"], ["status", "a", "b"], ["status", "a", "--write-out", "yaml"], ["save", ""],
            ["status", "a", "--write-out"], ["save", "a", "--timeout", "0"], ["save", "a", "--endpoint", "nowhere"],
            ["restore", "a", "--bump-revision", "x"], ["restore", "a", "--colour", "red"],
            ["restore", "a", "--name", "m"], ["restore", "a", "--single-member", "--initial-cluster", "m=http://a:1"],
            ["restore", "a", "--single-member", "--keep-revisions", "--bump-revision", "5"],
            ["restore", "a", "--single-member", "--keep-revisions", "--expire-leases"],
            ["restore", "a", "--single-member", "--keep-revisions=perhaps"],
            ["restore", "a", "--name", "m", "--name", "m"], ["restore", "a", "--name", "m", "--initial-cluster", "x"],
            ["save", "a", "-d=a.test", "--insecure-discovery=no"],
        ] {
            await expectEqual(run(arguments), 2, "\(arguments)")
        }
        await expectEqual(run(["help"]), 0)
        await expectEqual(run(["save", "\(folder.path)/a"]), 1)
    }

    @Test("an argument that is not understood cannot control the terminal")
    func controlCharacters() async throws {
        for arguments in [["\u{1B}[2J"], ["save", "a", "--\u{1B}[2J"]] {
            let problem = try #require(ProgramCommands(program: "holdfast").problem(on: ["snapshot"] + arguments))
            #expect(!problem.contains("\u{1B}"))
        }
        let absent = await TestShell().run("snapshot", "status", "\(folder.path)/\u{1B}[2J")
        expectTrue(absent.code == 1 && !absent.errors.contains("\u{1B}"))
    }

    @Test("flags may stand anywhere, with one dash or two, and with a space or an equals sign")
    func flags() throws {
        let type = SnapshotRestoreCommand.self
        let one = try command(type, "snapshot restore f --name=m --bump-revision 7 --single-member --skip-hash-check")
        expectTrue(try one.member.settings().name == "m" && one.file == "f" && one.raise == 7 && !one.checksHash)
        for line in [
            "snapshot restore --skip-hash-check --single-member --bump-revision=7 --name m f",
            "--name m --skip-hash-check --endpoint=x snapshot restore -single-member -bump-revision 7 f",
        ] {
            try expectEqual(command(type, line), one)
        }
        let status = try command(SnapshotStatusCommand.self, "snapshot status f -w json")
        expectTrue(status.file == "f" && status.format == .json)
    }

    @Test("as etcdutl, a restore has etcd's defaults; a flag that is given as false is off")
    func etcdDefaults() throws {
        let line = "snapshot restore f --skip-hash-check=false --keep-revisions=false"
        let restore = try command(SnapshotRestoreCommand.self, line, as: "etcdutl")
        expectTrue(try restore.member.settings().dataDirectory == "default.etcd" && restore.raise == 0)
        expectTrue(restore.checksHash && !restore.keepsRevisions)
        try expectEqual(command(SnapshotStatusCommand.self, "snapshot status f", as: "etcdutl").format, .simple)
    }

    @Test("save has the flags and variables of all commands")
    func source() throws {
        let plain = try save().configuration
        expectTrue(plain.endpoints == ["127.0.0.1:2379"] && !plain.isSecure("127.0.0.1:2379") && plain.user == nil)
        let secure = try save("--endpoint=https://[::1]:1", "--user", "ann:a:b", "--cert", "c", "--cert-key=k")
            .configuration
        expectTrue(secure.certificateName(of: "[::1]:1") == "::1" && secure.user == .init("ann", password: "a:b"))
        expectTrue(secure.tls.certificateFile == "c" && secure.tls.keyFile == "k")
        try expectEqual(save("--cacert=a").security.trustedCAFile, "a")
        expectTrue(try !save("--cacert=a", "--endpoint=http://a:1").configuration.isSecure("a:1"))
        let theirs = ["ETCDCTL_ENDPOINTS": "http://a:1,b:2", "ETCDCTL_USER": "ann:x", "ETCDCTL_CACERT": "f"]
        let named = try save(environment: theirs).configuration
        expectTrue(named.endpoints == ["a:1", "b:2"] && named.user?.name == "ann")
        expectEqual(named.endpoints.map(named.isSecure), [false, true])
        try expectEqual(save(environment: theirs.merging(["HOLDFAST_ENDPOINTS": "c:3"]) { $1 }).endpoints, ["c:3"])
        let found = try save("-d=a.test", "--insecure-discovery=0", "--discovery-srv-name=x")
        expectTrue(found.discovery?.service == "x" && found.security.serverName == "a.test")
    }

    @Test("save has an hour, whatever the variables for requests say")
    func timeouts() throws {
        let usual = try save(environment: ["HOLDFAST_TIMEOUT": "2s", "ETCDCTL_COMMAND_TIMEOUT": "2s"]).configuration
        expectTrue(usual.requestTimeout == .seconds(3_600) && usual.connectTimeout == .seconds(5))
        try expectEqual(save("--command-timeout=2m").timeout, .seconds(120))
        try expectEqual(save("--timeout=90", "--command-timeout=2m").timeout, .seconds(90))
        try expectEqual(save("--timeout=1m30.5s").timeout, .milliseconds(90_500))
        for wrong in ["", "0", "0.5s", "24h1s", "5 s"] {
            #expect(throws: UsageError.self) { try save("--timeout=\(wrong)") }
        }
        expectEqual(usual.keepAliveTimeout, .seconds(3_600))
        try expectEqual(save("--keepalive-timeout=5").configuration.keepAliveTimeout, .seconds(5))
        try expectEqual(save("--dial-timeout=2.5").configuration.connectTimeout, .milliseconds(2_500))
        try expectEqual(save("--dial-timeout=20").configuration.connectTimeout, .seconds(20))
        try expectEqual(save(environment: ["ETCDCTL_DIAL_TIMEOUT": "1s"]).configuration.connectTimeout, .seconds(1))
    }

    @Test("save ignores settings that do not apply to it, and rejects invalid ones")
    func tolerance() throws {
        let environment = ["ETCDCTL_API": "2", "HOLDFAST_WRITE_OUT": "fields"]
        try expectEqual(save("-w", "yaml", "--password=x", "--discovery-srv-name=x", environment: environment), save())
        for flag in ["--dial-timeout=x", "--keepalive-time=x", "--endpoints=nowhere,a:1"] {
            #expect(throws: (any Error).self, "\(flag)") { try save(flag) }
        }
        try expectEqual(save("--endpoints=a:1", "--endpoint=b:2").endpoints, ["b:2"])
    }

    @Test("a restore replaces no member's data, and leaves other files as they are")
    func places() async throws {
        let file = try makeBackup()
        await expectEqual(restore("\(file)-absent", "data"), 1)
        try expectEqual(folder.names(), ["backup"])
        _ = try Directory.create("\(folder.path)/full/something")
        await expectEqual(restore(file, "full", token: "old"), 0)
        try expectEqual(folder.names(in: "full"), ["identity", "member", "something"])
        await expectEqual(restore(file, "backup"), 1)
        _ = try Directory.create("\(folder.path)/empty")
        await expectEqual(restore(file, "empty/"), 0)
        await expectEqual(restore(file, "deep/data"), 0)
        try expectEqual(folder.names(), ["backup", "deep", "empty", "full"])
        try expectEqual(folder.names(in: "empty"), folder.names(in: "deep/data"))
        await expectEqual(restore(file, "empty"), 1)
    }

    @Test("a file that is no whole backup is rejected, and nothing is made")
    func damaged() async throws {
        let path = try makeBackup()
        let file = try File.open(path, .readWrite)
        let size = try file.size()
        let last = try file.read(1, at: size - 1)
        try file.write([last[0] ^ 1], at: size - 1)
        await expectEqual(run(["status", path]), 1)
        await expectEqual(restore(path, "data"), 1)
        try expectEqual(folder.names(), ["backup"])
        await expectEqual(restore(path, "data", "--skip-hash-check"), 0)
        try file.truncate(to: size - 512)
        await expectEqual(restore(path, "more", "--skip-hash-check"), 1)
        try expectEqual(folder.names(), ["backup", "data"])
        await expectEqual(run(["status", "\(folder.path)/absent"]), 1)
    }

    @Test("status prints hash, revision, keys and size, as a table and as JSON")
    func summary() async throws {
        let file = try makeBackup()
        let summary = BackupSummary(try StoredBackup(file).contents)
        expectEqual(summary.totalBytes, 544)
        #expect(summary.json.hasPrefix("{\"hash\":\(summary.hash),\"revision\":1,\"totalKey\":0,\"totalSize\":544,"))
        let lines = summary.table.split(separator: "\n")
        expectEqual(lines.count, 5)
        expectEqual(Set(lines.map(\.count)).count, 1)
        #expect(lines[1].contains("TOTAL KEYS"))
        #expect(lines[3].contains("544 B"))
        expectEqual(SizeText.decimal(1_250), "1.2 kB")
        expectEqual(SizeText.decimal(94_000_000), "94.0 MB")
        expectEqual(SizeText.decimal(3 << 40), "3.2 TB")
        // It reads no variables, so it needs no password.
        let shell = TestShell(environment: ["ETCDCTL_USER": "ann", "ETCDCTL_WRITE_OUT": "json", "ETCDCTL_PEERS": "a"])
        await expectEqual(shell.run("snapshot", "status", file), .init(code: 0, output: summary.table))
    }
}
