import Holdfast
import HoldfastTestServer
import Testing
import TimeTestKit

/// Runs every scope and recipe repeatedly, with a fault at its first call, then at its second, and so on until it makes no more calls.
@Suite(.ownThread, .ownTime(.seconds(600))) struct EveryCallTests {
    @Test(arguments: Scenario.allCases)
    func `a call executes once or fails with the right outcome, and never hangs`(scenario: Scenario)
        async throws
    {
        try await TestServer.run { server in
            try await HoldfastClient.connected(with: .forTests(server.endpoint)) { observer in
                for trouble in Trouble.allCases {
                    var call = 1
                    while try await Self.run(scenario, trouble, at: call, server, observer) { call += 1 }
                }
            }
        }
    }

    /// Returns whether the scenario made that many calls.
    private static func run(
        _ scenario: Scenario, _ trouble: Trouble, at call: Int, _ server: TestServer, _ observer: HoldfastClient
    ) async throws -> Bool {
        let name = "\(scenario)-\(trouble)-\(call)"
        let line = try Line(to: server.endpoint)
        line.plan(trouble.fault(on: server), at: call)
        try await HoldfastClient.connected(with: .forTests(line.endpoint)) { client in
            do {
                try await scenario.run(Fixture(client: client, observer: observer, name: name))
            } catch {
                Issue.record(error, "\(name)")
            }
        }
        let calls = await line.countCalls()
        line.stop()
        return calls >= call
    }

    @Test(arguments: Scope.allCases)
    func `who is cancelled at any call leaves nothing behind, also when its session goes on`(scope: Scope) async throws
    {
        try await TestServer.run { server in
            try await HoldfastClient.connected(with: .forTests(server.endpoint)) { observer in
                let line = try Line(to: server.endpoint)
                try await HoldfastClient.connected(with: .forTests(line.endpoint)) { client in
                    try await client.withSession(timeToLive: .seconds(3_600)) { session in
                        for call in 1... {
                            let name = "\(scope)-\(call)"
                            try await scope.prepare(name, observer)
                            let before = await line.countCalls()
                            let (untilThen, then) = AsyncStream.makeStream(of: Never.self)
                            line.plan(.precede { then.finish() }, at: before + call)
                            await withTaskGroup(of: Void.self) { race in
                                race.addTask { await scope.enter(name, session, client) }
                                race.addTask { for await _ in untilThen {} }
                                await race.next()
                                race.cancelAll()
                            }
                            try await observer.withSession { await scope.enter(name, $0, observer) }
                            guard await line.countCalls() >= before + call else { return }
                        }
                    }
                }
            }
        }
    }
}
