import Holdfast
import Synchronization
import Testing

/// Waits until a condition is true. The suite's time limit ends a wait that is too long.
func eventually(isolation: isolated (any Actor)? = #isolation, _ condition: () async throws -> Bool) async throws {
    while try await !condition() { try await Task.sleep(for: .milliseconds(5)) }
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
