import HoldfastTestServer
import TestKit
import Testing
import TimeTestKit

@testable import Holdfast
@testable import ClientEngine

/// The moment at which the user's code ends decides the result of a scope.
@Suite(.ownThread, .ownTime(.seconds(600))) struct ScopeResultTests {
    private static let timeToLive = Duration.seconds(600)

    enum Scope: CaseIterable {
        case session, lock, locks, leadership, campaign

        func run(_ client: HoldfastClient, _ body: @escaping @Sendable () async throws -> Int) async throws -> Int {
            switch self {
            case .session: try await client.withSession(timeToLive: timeToLive) { _ in try await body() }
            case .lock:
                try await client.withLock("a", timeToLive: timeToLive, lockDelay: .seconds(1)) { _ in try await body() }
            case .locks: try await client.withLocks(["a", "b"], timeToLive: timeToLive) { _ in try await body() }
            case .leadership:
                try await client.withLeadership(of: "a", announcing: "", timeToLive: timeToLive) { _ in try await body()
                }
            case .campaign:
                try await client.campaign(in: "a", announcing: "", timeToLive: timeToLive) { _ in try await body() }
            }
        }
    }

    @Test func `a double barrier does not deny finished work`() async throws {
        try await withTestServer { client in
            try await client.withSession(timeToLive: Self.timeToLive) { session in
                let work = Task {
                    try await session.withDoubleBarrier(count: 1, at: "b") { withUnsafeCurrentTask { $0?.cancel() } }
                }
                let error = await #expect(throws: HoldfastError.self) { try await work.value }
                expectEqual(error?.outcome, .unknown)
            }
        }
    }

    @Test(arguments: [Scope.session, .lock, .locks, .leadership])
    func `code that ends directly after a long pause fails`(scope: Scope) async throws {
        try await withTestServer { client in
            let error = await #expect(throws: HoldfastError.self) {
                try await scope.run(client) {
                    client.configuration.time.advance(by: Self.timeToLive)
                    return 7
                }
            }
            expectEqual(error?.code, .sessionExpired)
        }
    }

    @Test(arguments: [Scope.lock, .locks, .leadership, .campaign])
    func `a loss during the release does not fail or repeat finished work`(scope: Scope) async throws {
        try await TestServer.run { server in
            let (runs, time) = (Record<Bool>(), SessionTime.current)
            let began = time.now
            var configuration = try HoldfastClient.Configuration.forTests(server.endpoint)
            configuration.hooks.trace = { method in
                let isRelease = method.hasSuffix("Release") || method.hasSuffix("Txn")
                if isRelease, runs.all.count == 1 { time.advance(by: Self.timeToLive) }
                return nil
            }
            let result = try await HoldfastClient.connected(with: configuration) { client in
                try await scope.run(client) {
                    runs.add(true)
                    return runs.all.count
                }
            }
            expectTrue(result == 1 && time.now - began >= Self.timeToLive.nanoseconds)
        }
    }

    @Test func `the body of a cancelled cache decides its result`() async throws {
        try await withTestServer { client in
            let (begun, signal) = AsyncStream.makeStream(of: Never.self)
            let task = Task {
                try await client.withCache(of: .all) { _ in
                    signal.finish()
                    try? await Task.sleep(for: .forever)
                    return try await Task { try await client.count(.all).content }.value
                }
            }
            for await _ in begun {}
            task.cancel()
            let count = try await task.value
            expectEqual(count, 0)
        }
    }

    @Test func `local reads need the revision of any response, until the cluster no longer has it`() async throws {
        try await withTestServer { client in
            try await client.topic("t").createIfMissing()
            try await client.topic("t").publish("m")
            let seen = client.runtime.lastSeen
            try await expectEqual(client.count(.all).revision, seen)
            var configuration = client.configuration
            configuration.requestTimeout = .seconds(1)
            try await HoldfastClient.connected(with: configuration) { old in
                // A header with revision 100.
                old.runtime.saw([0x0A, 2, 0x18, 100])
                expectEqual(old.runtime.lastSeen, Revision(100))
                try await eventually { (try? await old.get("k", .local)) != nil }
                expectEqual(old.runtime.lastSeen, seen)
            }
        }
    }
}
