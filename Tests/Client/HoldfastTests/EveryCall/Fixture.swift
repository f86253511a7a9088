import Holdfast
import HoldfastTestServer
import Testing
import TimeTestKit

/// A client that experiences a fault, and another one that checks the result.
struct Fixture: Sendable {
    let client: HoldfastClient
    let observer: HoldfastClient
    /// The name of all resources of this trial.
    let name: String
    let timeToLive = Duration.seconds(1)
    /// How long other clients wait for an abandoned resource. If its session is still renewed, they wait in vain.
    let timeLimit = Duration.testTimeout

    /// Runs the client's part and returns the error. An error that does not state the outcome fails the test.
    func attempt(_ work: @Sendable () async throws -> Void) async -> HoldfastError? {
        do {
            try await work()
        } catch let error as HoldfastError {
            return error
        } catch {
            Issue.record(error, "\(name)")
        }
        return nil
    }

    /// The version of this key is the number of times that the work was done.
    var work: Key { Key("work-\(name)") }

    func expectOnce(_ failure: HoldfastError?) async throws {
        let count = try await observer.get(work).content?.version ?? 0
        #expect(failure == nil ? count == 1 : count <= 1, "\(name)")
    }
}
