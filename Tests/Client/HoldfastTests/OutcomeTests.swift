import Holdfast
import HoldfastTestServer
import TestKit
import Testing
import TimeTestKit

@Suite(.ownThread, .ownTime(.seconds(600))) struct OutcomeTests {
    @Test func `the outcome of a cancelled write can be queried`() async throws {
        try await withTestServer { client in
            try await client.put("k", "0")
            var (number, unknown) = (0, 0)
            // The scheduler decides whether a write is cancelled while it is in flight.
            while number < 50 || unknown == 0 {
                number += 1
                let task = Task.onOwnThread { [number] in try await client.put("k", Value("\(number)")) }
                // Sometimes before the request is sent, sometimes after.
                if number % 2 == 0 { try await Task.sleep(for: .microseconds(20 * (number % 50))) }
                task.cancel()
                guard case .failure(let failure) = await task.result else { continue }
                let error = try #require(failure as? HoldfastError)
                expectEqual(error.code, .cancelled)
                let value = try await client.get("k").content?.value
                guard error.outcome == .unknown else {
                    #expect(value != Value("\(number)"))
                    continue
                }
                unknown += 1
                let request = try #require(error.request)
                switch try await client.outcome(of: request) {
                case .applied(let revision):
                    try await expectEqual(client.get("k", at: revision).content?.value, Value("\(number)"))
                case .notApplied:
                    #expect(try await client.get("k").content?.value != Value("\(number)"))
                case .forgotten: Issue.record("it was asked about at once")
                }
            }
        }
    }

    /// The scheduler decides whether a write is cancelled while it is in flight, so it is tried until some were.
    private func outcomes(_ client: HoldfastClient, of write: @escaping @Sendable (Int) async throws -> Void)
        async throws -> [Int: RequestOutcome]
    {
        var outcomes: [Int: RequestOutcome] = [:]
        for number in 0... {
            guard outcomes.count < 10 else { break }
            let task = Task.onOwnThread { try await write(number) }
            try await Task.sleep(for: .microseconds(40 * (number % 100)))
            task.cancel()
            guard case .failure(let error as HoldfastError) = await task.result, error.outcome == .unknown else {
                continue
            }
            outcomes[number] = try await client.outcome(of: try #require(error.request))
        }
        return outcomes
    }

    @Test func `a comparison that has lost is not applied, also in a queue's worker`() async throws {
        try await withTestServer { client in
            try await client.queue("q").put("item")
            let isComplete = try await client.withSession(timeToLive: .seconds(600)) { session in
                try await client.queue("q").workOnce(in: session) { _ in
                    let found = try await outcomes(client) { _ in
                        _ = try await client.compareAndSet("k", expected: .value("other"), to: "v")
                    }
                    expectEqual(Set(found.values), [.notApplied])
                }
            }
            expectTrue(isComplete)
        }
    }

    @Test func `a name that looks as if it had an expiry is one request ID`() async throws {
        try await withTestServer { client in
            let id = RequestID("order;expires=1")
            let revision = try await client.put("order", "paid", id: id)
            try await expectEqual(client.put("order", "paid", id: id), revision)
            try await expectEqual(client.outcome(of: id), .applied(revision))
        }
    }

    @Test func `an item is in its queue if the outcome says so`() async throws {
        try await withTestServer { client in
            let found = try await outcomes(client) {
                try await client.queue("q\($0)").put("item", id: RequestID("item \($0)"))
            }
            for (number, outcome) in found {
                try await expectEqual(client.queue("q\(number)").status().waiting, (outcome == .notApplied ? 0 : 1))
            }
        }
    }

    @Test func `an unreachable endpoint is named in time, and nothing is applied`() async throws {
        try await retryWithLongerTimes(from: .milliseconds(250)) { timeout in
            var configuration = try HoldfastClient.Configuration(endpoints: ["127.0.0.1:1", "127.0.0.1:2"])
            configuration.requestTimeout = timeout
            let error = try await failure {
                try await HoldfastClient.connected(with: configuration) { _ = try await $0.put("k", "v") }
            }
            expectEqual(error?.outcome, .notApplied)
            guard let error, error.code == .unavailable else { return false }
            return error.message.contains("127.0.0.1:1: connection refused") && error.message.contains("127.0.0.1:2: ")
        }
    }

    @Test(arguments: ["", "localhost", "https://a", "a:b", "a:99999"]) func `an invalid endpoint is rejected`(
        text: String
    ) {
        let error = #expect(throws: HoldfastError.self) { try HoldfastClient.Configuration(endpoints: [text]) }
        expectEqual(error?.code, .invalidArgument)
    }
}
