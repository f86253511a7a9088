import Holdfast
import HoldfastTestServer
import Synchronization
import Testing
import TimeTestKit

/// An event for which tasks can wait.
final class Gate: Sendable {
    private let isOpen = Atomic(false)

    func open() { isOpen.store(true, ordering: .releasing) }

    func wait() async throws { try await eventually { isOpen.load(ordering: .acquiring) } }
}

/// The error with which `body` fails; nil if it does not.
func failure(isolation: isolated (any Actor)? = #isolation, of body: () async throws -> Void) async throws
    -> HoldfastError?
{
    do {
        try await body()
        return nil
    } catch let error as HoldfastError {
        return error
    }
}

/// A list for use in tasks.
final class Record<Element: Sendable>: Sendable {
    private let elements = Mutex<[Element]>([])

    var all: [Element] { elements.withLock { $0 } }

    func add(_ element: Element) { elements.withLock { $0.append(element) } }
}

/// Runs `work` in the background while `body` runs. It must not end before.
func during(
    _ work: @escaping @Sendable () async throws -> Void, isolation: isolated (any Actor)? = #isolation,
    _ body: () async throws -> Void
) async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask {
            do { try await work() } catch { if !Task.isCancelled { Issue.record(error) } }
        }
        defer { group.cancelAll() }
        try await body()
    }
}

extension HoldfastClient {
    /// The keys of a range with their values, as `key=value`.
    func pairs(_ range: KeyRange) async throws -> [String] {
        try await list(range).content.map { "\($0.key)=\($0.value)" }
    }
}

/// For thousands of requests at once, of which the last waits for all others. The time limit of the test is their deadline.
func withPatientClient(_ body: (HoldfastClient) async throws -> Void) async throws {
    try await TestServer.run { server in
        var configuration = try HoldfastClient.Configuration.forTests(server.endpoint)
        configuration.requestTimeout = .forever
        try await HoldfastClient.connected(with: configuration, body)
    }
}
