import Foundation
import Holdfast
import HoldfastTestServer

/// A real etcd server, if the machine has one. Tests how the library works with servers without Holdfast's own services.
enum EtcdServer {
    static let program = ["/usr/bin/etcd", "/usr/local/bin/etcd"].first(
        where: FileManager.default.isExecutableFile(atPath:))

    /// Runs a server and a client connected to it while `body` runs.
    static func run(_ body: (HoldfastClient) async throws -> Void) async throws {
        let directory = "/tmp/holdfast-etcd-\(UInt64.random(in: 0 ... .max))"
        defer { try? FileManager.default.removeItem(atPath: directory) }
        // Uses ports below the range for outgoing connections, and tries another one if a port is in use.
        while true {
            let port = Int.random(in: 10_000..<30_000)
            let server = try start(directory, port)
            defer {
                server.terminate()
                server.waitUntilExit()
            }
            guard try await serves(server, port) else { continue }
            return try await HoldfastClient.connected(with: .forTests("127.0.0.1:\(port)"), body)
        }
    }

    private static func start(_ directory: String, _ port: Int) throws -> Process {
        let (client, peer) = ("http://127.0.0.1:\(port)", "http://127.0.0.1:\(port + 1)")
        let server = Process()
        server.executableURL = program.map { URL(fileURLWithPath: $0) }
        server.arguments = [
            "--data-dir", directory, "--listen-client-urls", client, "--advertise-client-urls", client,
            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", "default=\(peer)",
        ]
        server.standardOutput = FileHandle.nullDevice
        server.standardError = FileHandle.nullDevice
        try server.run()
        return server
    }

    private static func serves(_ server: Process, _ port: Int) async throws -> Bool {
        try await HoldfastClient.connected(to: ["127.0.0.1:\(port)"]) { client in
            while server.isRunning {
                if let status = try? await client.status(), status.leader != nil { return true }
                try await Task.sleep(for: .milliseconds(20))
            }
            return false
        }
    }
}
