internal import Dispatch
public import Holdfast
internal import LinuxSystem
internal import Server
internal import Synchronization

/// A complete server in the test's process: a cluster with one member. Its temporary directory is removed when it stops.
///
/// ```swift
/// @Test func registers() async throws {
///     try await withTestServer { client in
///         try await Registry(client).register("ann")
///         #expect(try await client.get("people/ann").content != nil)
///     }
/// }
/// ```
public final class TestServer: Sendable {
    struct Parts {
        let member: EmbeddedMember
        let line: Line
    }

    private let directory: String
    let parts: Mutex<Parts?>
    let time = SessionTime()
    /// The server's client address, as `host:port`.
    public let endpoint: String

    private init() throws {
        let directory = "/tmp/holdfast-test-\(String(SystemRandom.seed(), radix: 36))"
        let member = try EmbeddedMember(EmbeddedMember.settings(dataDirectory: directory))
        let line = try Line(to: member.endpoint)
        self.directory = directory
        endpoint = line.endpoint
        parts = Mutex(Parts(member: member, line: line))
    }

    /// Runs a server while `body` runs.
    @discardableResult
    public static func run<Result>(
        isolation: isolated (any Actor)? = #isolation, _ body: (TestServer) async throws -> Result
    ) async throws -> Result {
        let server = try await aside { try TestServer() }
        do {
            // The server does not know the tokens of a lock under which the tests run.
            let result = try await HoldfastClient.Configuration.$replacedEnvironment.withValue([:]) {
                try await SessionTime.$current.withValue(server.time) { try await body(server) }
            }
            try await aside { server.stop() }
            return result
        } catch {
            try await aside { server.stop() }
            throw error
        }
    }

    /// Runs blocking work on a thread that no tasks need.
    private static func aside<Output: Sendable>(_ work: @escaping @Sendable () throws -> Output) async throws -> Output
    {
        try await withCheckedThrowingContinuation { continuation in
            DispatchQueue.global().async { continuation.resume(with: Result(catching: work)) }
        }
    }

    private func stop() {
        if let parts = parts.withLock({ $0.take() }) {
            parts.line.stop()
            parts.member.stop()
        }
        let (parent, name) = ("/tmp", String(directory.dropFirst(5)))
        try? Directory.open(parent).removeTree(DirectoryItem(name: name, kind: .directory, size: 0))
    }
}

/// Runs a server and a client connected to it while `body` runs.
@discardableResult
public func withTestServer<Result>(
    isolation: isolated (any Actor)? = #isolation, _ body: (HoldfastClient) async throws -> Result
) async throws -> Result {
    try await TestServer.run { try await $0.withClient(body) }
}

extension TestServer {
    /// Runs a client of this server while `body` runs.
    @discardableResult
    package func withClient<Result>(
        isolation: isolated (any Actor)? = #isolation, _ body: (HoldfastClient) async throws -> Result
    ) async throws -> Result {
        try await HoldfastClient.connected(with: .forTests(endpoint), body)
    }
}

extension HoldfastClient.Configuration {
    /// A configuration with long timeouts, so that tests do not fail on a busy machine.
    package static func forTests(_ endpoint: String) throws -> Self {
        var configuration = try Self(endpoints: [endpoint])
        configuration.requestTimeout = .seconds(60)
        configuration.connectTimeout = .seconds(60)
        configuration.keepAliveTimeout = .seconds(60)
        return configuration
    }
}
