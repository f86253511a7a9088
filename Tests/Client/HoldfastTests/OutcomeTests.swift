import Holdfast
import HoldfastTestKit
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
                #expect(error.code == .cancelled)
                let value = try await client.get("k").content?.value
                guard error.outcome == .unknown else {
                    #expect(value != Value("\(number)"))
                    continue
                }
                unknown += 1
                let request = try #require(error.request)
                switch try await client.outcome(of: request) {
                case .applied(let revision):
                    #expect(try await client.get("k", at: revision).content?.value == Value("\(number)"))
                case .notApplied:
                    #expect(try await client.get("k").content?.value != Value("\(number)"))
                case .forgotten: Issue.record("it was asked about at once")
                }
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
            #expect(error?.outcome == .notApplied)
            guard let error, error.code == .unavailable else { return false }
            return error.message.contains("127.0.0.1:1: connection refused") && error.message.contains("127.0.0.1:2: ")
        }
    }

    @Test(arguments: ["", "localhost", "https://a", "a:b", "a:99999"]) func `an invalid endpoint is rejected`(
        text: String
    ) {
        let error = #expect(throws: HoldfastError.self) { try HoldfastClient.Configuration(endpoints: [text]) }
        #expect(error?.code == .invalidArgument)
    }
}
