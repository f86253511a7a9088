import Bytes
import Coordination
import EtcdAPI
import EtcdFiles
import Holdfast
import HoldfastTestServer
import LinuxSystem
import MVCC
import Server
import TestKit
import Testing

@testable import ClientCommands
@testable import OperatorCommands

extension ServedCommands {
    @Suite struct SnapshotSaveTests {
        private let folder: TemporaryFolder
        private var file: String { "\(folder.path)/backup" }

        init() throws { folder = try TemporaryFolder() }

        @Test func `a backup is what the member sent, and it stays when a later save fails`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                for key in 0..<10 { _ = await shell.run("put", "key\(key)", String(repeating: "v", count: 50_000)) }
                await expectEqual(
                    shell.run("snapshot", "save", file), .init(code: 0, output: "Snapshot saved at \(file)\n"))
            }
            let backup = try StoredBackup(file).contents
            expectEqual(backup.state.view.keyCount, 10)
            let failed = await TestShell(endpoint: "127.0.0.1:1").run("snapshot", "save", file)
            expectTrue(failed.code == 1 && failed.errors.contains("127.0.0.1:1: connection refused"))
            try expectEqual(StoredBackup(file).contents.digest, backup.digest)
            try expectEqual(folder.names(), ["backup"])
        }

        @Test func `a backup replaces an earlier one of its cluster, and no other`() async throws {
            let earlier = "\(file)-earlier"
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                for (number, path) in [earlier, file, file].enumerated() {
                    _ = await shell.run("put", "key\(number)", String(repeating: "v", count: 50_000))
                    await expectEqual(shell.run("snapshot", "save", path).code, 0)
                }
            }
            let bytes = try #require(try File.contents(of: earlier, bytesMax: .max))
            let error = await #expect(throws: CommandError.self) {
                try await BackupOutput.write(to: file) { add in
                    for piece in [bytes.dropLast(32), bytes.suffix(32)] { try add(Array(piece)) }
                }
            }
            #expect("\(error as Any)".contains("revision 4, and the cluster is only at 2"))
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                for _ in 0..<5 { _ = await shell.run("put", "key", "value") }
                let result = await shell.run("snapshot", "save", file)
                expectTrue(result.code == 1 && result.errors.contains("another cluster"))
            }
            try expectEqual(StoredBackup(file).contents.state.view.keyCount, 3)
            try expectEqual(folder.names().sorted(), ["backup", "backup-earlier"])
        }

        @Test func `a corrupt member gives a backup only when asked to ignore its alarm`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                try await server.withClient { client in
                    let raise = AlarmRequest(
                        action: .activate, memberID: try await client.status().id.number, alarm: .corrupt)
                    let _: AlarmResponse = try await client.change(.alarm, raise)
                    await #expect(throws: HoldfastError.self) { try await client.downloadSnapshot { _ in } }
                }
                let refused = await shell.run("snapshot", "save", file)
                expectTrue(refused.code == 1 && refused.errors.contains("--ignore-alarm"))
                let names = try folder.names()
                expectEqual(names, [])
                await expectEqual(shell.run("snapshot", "save", file, "--ignore-alarm").code, 0)
            }
        }

        @Test func `an operator's alarm for all members prevents no backup`() async throws {
            try await TestServer.run { server in
                try await server.withClient { client in
                    let _: AlarmResponse = try await client.change(
                        .alarm, AlarmRequest(action: .activate, alarm: .corrupt))
                }
                let saved = await TestShell(endpoint: server.endpoint).run("snapshot", "save", file)
                expectEqual(saved, .init(code: 0, output: "Snapshot saved at \(file)\n"))
            }
        }

        /// Two backups of one cluster, each in the pieces of a download.
        private func downloads() async throws -> (earlier: [[UInt8]], later: [[UInt8]]) {
            let other = try TemporaryFolder()
            let paths = ["earlier", "later"].map { "\(other.path)/\($0)" }
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint)
                for path in paths {
                    _ = await shell.run("put", "key", path)
                    await expectEqual(shell.run("snapshot", "save", path).code, 0)
                }
            }
            let pieces = try paths.map { path -> [[UInt8]] in
                let bytes = try File.contents(of: path, bytesMax: .max) ?? []
                return [Array(bytes.dropLast(32)), Array(bytes.suffix(32))]
            }
            try expectEqual(other.names().count, 2)
            return (pieces[0], pieces[1])
        }

        @Test func `a backup with a wrong hash replaces nothing`() async throws {
            let (earlier, later) = try await downloads()
            try await BackupOutput.write(to: file) { for piece in earlier { try $0(piece) } }
            await #expect(throws: HoldfastError.self) {
                try await BackupOutput.write(to: file) { for piece in [later[0], earlier[1]] { try $0(piece) } }
            }
            try expectEqual(File.contents(of: file, bytesMax: .max), Array(earlier.joined()))
            try expectEqual(folder.names(), ["backup"])
        }

        @Test func `saves to one path do not mix, and remove what a killed one has left`() async throws {
            for name in ["8000000000000000", "1"] { _ = try File.open("\(file).\(name).part", .create) }
            let (earlier, later) = try await downloads()
            try await BackupOutput.write(to: file) { add in
                try add(later[0])
                try await BackupOutput.write(to: file) { for piece in earlier { try $0(piece) } }
                try add(later[1])
            }
            try expectEqual(File.contents(of: file, bytesMax: .max), Array(later.joined()))
            try expectEqual(folder.names().sorted(), ["backup", "backup.1.part"])
        }

        @Test func `a user without a password is asked for it`() async throws {
            try await TestServer.run { server in
                let shell = TestShell(endpoint: server.endpoint, secrets: ["wrong", "secret"])
                for line in ["user add root:x", "user add ann:secret", "user grant-role ann root", "auth enable"] {
                    await expectEqual(shell.run(line.split(separator: " ").map(String.init)).code, 0)
                }
                await expectEqual(shell.run("snapshot", "save", file, "--user", "ann").code, 1)
                let names = try folder.names()
                expectEqual(names, [])
                await expectEqual(shell.run("snapshot", "save", file, "--user", "ann").code, 0)
                let withoutTerminal = await shell.run("snapshot", "save", file, "--user", "ann")
                expectTrue(withoutTerminal.code == 2 && withoutTerminal.errors.contains("missing password of ann"))
            }
        }

        @Test func `the next endpoint is tried if one is down, or silent`() async throws {
            let silent = try Socket.listen(on: .loopback(port: 0))
            let address = try silent.localAddress()
            try await TestServer.run { server in
                let shell = TestShell(endpoint: "127.0.0.1:1,\(address),\(server.endpoint)")
                await expectEqual(shell.run("snapshot", "save", file, "--dial-timeout=1h").code, 0)
            }
            _ = consume silent
        }

        @Test(.enabled(if: isLongRun, "only in the long run"))
        func `a silent endpoint is given up after the dial timeout`() async throws {
            let silent = try Socket.listen(on: .loopback(port: 0))
            let shell = TestShell(endpoint: "\(try silent.localAddress())")
            // Longer than the default, so that the lower bound shows that the flag counts.
            let start = ContinuousClock.now
            await expectEqual(shell.run("snapshot", "save", file, "--dial-timeout=6s").code, 1)
            #expect(start.duration(to: .now) >= .seconds(6))
            _ = consume silent
        }

        @Test func `the timeout ends a download that does not complete`() async throws {
            let silent = try Socket.listen(on: .loopback(port: 0))
            let shell = TestShell(endpoint: "\(try silent.localAddress())")
            let result = await shell.run("snapshot", "save", file, "--timeout=1s", "--dial-timeout=1h")
            expectTrue(result.code == 1 && result.output.isEmpty)
            try expectEqual(folder.names(), [])
            _ = consume silent
        }
    }
}
