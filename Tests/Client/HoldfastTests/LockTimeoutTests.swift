import ClientCore
import EtcdAPI
import Holdfast
import HoldfastAPI
import HoldfastTestServer
import TestKit
import Testing
import TimeTestKit

@Suite(.ownThread, .ownTime(.seconds(600))) struct LockTimeoutTests {
    /// Removes the waiters between the response to a Take and the client's next step.
    private final class EvictionAfterTake: CallFaultSource, CallFaults {
        private let evictor: HoldfastClient

        init(by evictor: HoldfastClient) { self.evictor = evictor }

        func faults(of method: AnyMethod, _ request: [UInt8]) -> (any CallFaults)? { method == .locksTake ? self : nil }

        func isCut(at point: CallPoint) -> Bool { false }

        func wait(at point: CallPoint) async {
            guard case .response = point else { return }
            let waiters = (try? await evictor.lockStatus("job").waiters) ?? []
            for waiter in waiters { try? await evictor.revoke(waiter.lease) }
        }
    }

    @Test func `a request that was removed before its time limit is lost, not timed out`() async throws {
        try await withTestServer { client in
            let configuration = try Instruments.$current.withValue(Instruments(faults: EvictionAfterTake(by: client))) {
                try HoldfastClient.Configuration(endpoints: client.configuration.endpoints)
            }
            let error = try await client.withLock("job", timeToLive: .seconds(600)) { _ in
                try await Task.detachedOnOwnThread {
                    try await HoldfastClient.connected(with: configuration) { waiter in
                        try await failure { try await waiter.withLock("job", timeout: .milliseconds(20)) { _ in } }
                    }
                }.value
            }
            expectEqual(error?.kind, .lost)
        }
    }
}
