import EtcdFiles
import LinuxSystem
import TLS
import Testing

@testable import Coordination
@testable import Server
@testable import ServerConfiguration

@Suite struct SnapshotProgramTests {
    private let cluster = ["--name", "m0", "--initial-cluster", "m0=http://127.0.0.1:24690"]
    private let urls = ["--initial-advertise-peer-urls", "http://127.0.0.1:24690"]

    private func run(_ arguments: [String]) -> Int32 {
        SnapshotProgram.run(arguments: arguments) { _, _, _, _ in "nobody is asked" }
    }

    /// Runs the body with a directory that contains a backup of the cluster defined by `cluster` and the token `old`.
    private func withBackup(_ body: (_ directory: String, _ file: String) throws -> Void) throws {
        try ServedMember.withDirectory { directory in
            _ = try Directory.create(directory)
            guard
                case .run(let settings, _) = ServerSettings.parse(
                    arguments: cluster + urls + ["--initial-cluster-token", "old"])
            else {
                Issue.record("the flags are in order")
                return
            }
            var writer = BackupWriter(CoordinationState(), clusterID: settings.initialCluster.clusterID)
            let file = try File.open("\(directory)/backup", .create)
            var written = 0
            while case let step = writer.next(bytesMax: 4_096), step != .ended {
                guard case .piece(let bytes, _) = step else { continue }
                try file.write(bytes, at: written)
                written += bytes.count
            }
            try body(directory, "\(directory)/backup")
        }
    }

    private func restore(_ file: String, _ directory: String, _ more: [String]) -> Int32 {
        run(["restore", file, "--data-dir", directory] + cluster + urls + more)
    }

    private func names(_ directory: String) throws -> [String] { try Directory.open(directory).items().map(\.name) }

    @Test("an invalid command line exits with code 2")
    func usage() {
        for arguments in [
            [], ["grow"], ["status"], ["status", "a", "b"], ["status", "a", "--write-out", "yaml"],
            ["status", "a", "--write-out"], ["save", "a", "--timeout", "0"], ["save", "a", "--endpoint", "nowhere"],
            ["restore", "a", "--bump-revision", "x"], ["restore", "a", "--colour", "red"],
            ["restore", "a", "--name", "m"], ["restore", "a", "--single-member", "--initial-cluster", "m=http://a:1"],
            ["restore", "a", "--single-member", "--keep-revisions", "--bump-revision", "5"],
            ["restore", "a", "--single-member", "--keep-revisions", "--expire-leases"],
            ["restore", "a", "--single-member", "--keep-revisions=perhaps"],
            ["restore", "a", "--name", "m", "--name", "m"], ["restore", "a", "--name", "m", "--initial-cluster", "x"],
        ] {
            #expect(run(arguments) == 2, "\(arguments)")
        }
        #expect(run(["help"]) == 0)
        #expect(run(["save", "a"]) == 1)
    }

    @Test("an argument that is not understood cannot control the terminal")
    func controlCharacters() {
        for arguments in [["\u{1B}[2J"], ["save", "a", "--\u{1B}[2J"]] {
            let failure = #expect(throws: SnapshotError.self) { try SnapshotCommand(arguments) }
            #expect(failure?.message.unicodeScalars.contains { $0.value < 0x20 } == false)
        }
    }

    @Test("flags may stand before and behind the file, with a space or an equals sign")
    func flags() throws {
        let one = try SnapshotCommand([
            "restore", "f", "--name=m", "--bump-revision", "7", "--single-member", "--skip-hash-check",
        ])
        let other = try SnapshotCommand([
            "restore", "--skip-hash-check", "--single-member", "--bump-revision=7", "--name", "m", "f",
        ])
        #expect(one == other)
        #expect(
            one == .restore(.init(file: "f", serveFlags: ["--name", "m"], raise: 7, checksHash: false)))
        #expect(try SnapshotCommand(["status", "f", "-w", "json"]) == .status(file: "f", .json))
    }

    @Test("as etcdutl, a restore has etcd's defaults; a flag that is given as false is off")
    func etcdDefaults() throws {
        let arguments = ["restore", "f", "--skip-hash-check=false", "--keep-revisions=false"]
        #expect(
            try SnapshotCommand(arguments, hasEtcdDefaults: true)
                == .restore(.init(file: "f", serveFlags: ["--data-dir", "default.etcd"], raise: 0, checksHash: true)))
        #expect(try SnapshotCommand(["status", "f"], hasEtcdDefaults: true) == .status(file: "f", .simple))
    }

    @Test("a backup request supports TLS and authentication")
    func source() throws {
        func source(_ flags: String..., environment: [String: String] = [:]) throws -> BackupSource? {
            guard case .save(file: "f", let sources) = try SnapshotCommand(["save", "f"] + flags, environment) else {
                return nil
            }
            return sources.first
        }
        let plain = try #require(try source())
        #expect(plain.endpoint == "127.0.0.1:2379" && plain.security == nil && plain.user == nil)
        let secure = try #require(
            try source("--endpoint=https://[::1]:1", "--user", "ann:a:b", "--cert", "c", "--cert-key=k"))
        #expect(secure.host == "::1" && secure.user == "ann" && secure.password == "a:b")
        #expect(secure.security?.certificateFile == "c" && secure.security?.keyFile == "k")
        #expect(try source("--cacert=a")?.security?.trustedCAFile == "a")
        #expect(try source("--cacert=a", "--endpoint=http://a:1")?.security == nil)
        #expect(throws: SnapshotError.self) { try source("--user=ann") }
        let theirs = ["ETCDCTL_ENDPOINTS": "http://a:1,b:2", "ETCDCTL_USER": "ann:x", "ETCDCTL_CACERT": "f"]
        let named = try #require(try source(environment: theirs))
        #expect(named.endpoint == "a:1" && named.user == "ann" && named.security == nil)
        #expect(try source(environment: theirs.merging(["HOLDFAST_ENDPOINTS": "c:3"]) { $1 })?.endpoint == "c:3")
        #expect(try source("--endpoints=d:4", "--command-timeout=2m", environment: theirs)?.seconds == 120)
        #expect(try source("--timeout=1m30.5s")?.seconds == 91)
        for wrong in ["", "0", "0.5s", "24h1s", "5 s"] {
            #expect(throws: SnapshotError.self) { try source("--timeout=\(wrong)") }
        }
    }

    @Test("members are found by SRV records")
    func discovery() throws {
        func endpoints(_ flags: String...) throws -> [BackupSource] {
            let given = try GivenArguments(
                flags, valued: BackupSource.flags, bare: BackupSource.bareFlags, short: BackupSource.shortFlags)
            return try BackupSource.all(given, [:]) { name in
                switch name {
                case "_etcd-client-ssl._tcp.a.test": .success([ServiceRecord(host: "m1.a.test", port: 1)])
                case "_etcd-client._tcp.a.test": .success([ServiceRecord(host: "m2.a.test", port: 2)])
                case "_etcd-client-x._tcp.a.test": .success([ServiceRecord(host: "m3.a.test", port: 3)])
                default: .failure(ResolveError(name, "unknown"))
                }
            }
        }
        let both = try endpoints("-d", "a.test")
        #expect(
            both.map(\.endpoint) == ["m1.a.test:1", "m2.a.test:2"] && both.map { $0.security != nil } == [true, false])
        let secure = try endpoints("-d=a.test", "--insecure-discovery=0")
        #expect(throws: SnapshotError.self) { try endpoints("-d=a.test", "--insecure-discovery=no") }
        #expect(secure.map(\.endpoint) == ["m1.a.test:1"] && secure[0].certificateName == "a.test")
        #expect(try endpoints("--discovery-srv=a.test", "--discovery-srv-name=x").map(\.endpoint) == ["m3.a.test:3"])
        for wrong in [["-d", "b.test"], ["-d", "a.test", "--discovery-srv-name=x", "--insecure-discovery=false"]] {
            let given = try GivenArguments(
                wrong, valued: BackupSource.flags, bare: BackupSource.bareFlags, short: BackupSource.shortFlags)
            #expect(throws: SnapshotError.self) {
                try BackupSource.all(given, [:]) { name in
                    name == "_etcd-client-x._tcp.a.test"
                        ? .success([ServiceRecord(host: "m", port: 3)]) : .failure(ResolveError(name, "unknown"))
                }
            }
        }
    }

    @Test("a directory is made for a new cluster only, and only where there is nothing")
    func places() throws {
        try withBackup { directory, file in
            #expect(restore(file, "\(directory)/data", ["--initial-cluster-token", "old"]) == 1)
            #expect(try names(directory) == ["backup"])
            _ = try Directory.create("\(directory)/full/something")
            #expect(restore(file, "\(directory)/full", ["--initial-cluster-token", "new"]) == 1)
            #expect(try names("\(directory)/full") == ["something"])
            #expect(restore(file, file, ["--initial-cluster-token", "new"]) == 1)
            _ = try Directory.create("\(directory)/empty")
            #expect(restore(file, "\(directory)/empty/", ["--initial-cluster-token", "new"]) == 0)
            #expect(restore(file, "\(directory)/deep/data", ["--initial-cluster-token", "new"]) == 0)
            #expect(try names(directory) == ["backup", "deep", "empty", "full"])
            #expect(try names("\(directory)/empty") == names("\(directory)/deep/data"))
            #expect(restore(file, "\(directory)/empty", ["--initial-cluster-token", "new"]) == 1)
        }
    }

    @Test("a file that is no whole backup is rejected, and nothing is made")
    func damaged() throws {
        try withBackup { directory, path in
            let file = try File.open(path, .readWrite)
            let size = try file.size()
            let last = try file.read(1, at: size - 1)
            try file.write([last[0] ^ 1], at: size - 1)
            let data = "\(directory)/data"
            #expect(run(["status", path]) == 1)
            #expect(restore(path, data, ["--initial-cluster-token", "new"]) == 1)
            #expect(try names(directory) == ["backup"])
            #expect(restore(path, data, ["--initial-cluster-token", "new", "--skip-hash-check"]) == 0)
            try file.truncate(to: size - 512)
            #expect(restore(path, "\(directory)/more", ["--initial-cluster-token", "new", "--skip-hash-check"]) == 1)
            #expect(try names(directory) == ["backup", "data"])
            #expect(run(["status", "\(directory)/absent"]) == 1)
        }
    }

    @Test("status prints hash, revision, keys and size, as a table and as JSON")
    func summary() throws {
        try withBackup { _, file in
            let summary = BackupSummary(try StoredBackup(file).contents)
            #expect(summary.totalBytes == 544)
            #expect(
                summary.json.hasPrefix("{\"hash\":\(summary.hash),\"revision\":1,\"totalKey\":0,\"totalSize\":544,"))
            let lines = summary.table.split(separator: "\n")
            #expect(lines.count == 5)
            #expect(Set(lines.map(\.count)).count == 1)
            #expect(lines[1].contains("TOTAL KEYS"))
            #expect(lines[3].contains("544 B"))
        }
        #expect(BackupSummary.size(1_250) == "1.2 kB")
        #expect(BackupSummary.size(94_000_000) == "94.0 MB")
        #expect(BackupSummary.size(3 << 40) == "3.2 TB")
    }
}
