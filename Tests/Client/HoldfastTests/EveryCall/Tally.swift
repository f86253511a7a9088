import Synchronization

/// A counter for use in tasks.
final class Tally: Sendable {
    private let value = Atomic(0)

    var count: Int { value.load(ordering: .acquiring) }

    @discardableResult
    func add() -> Int { value.wrappingAdd(1, ordering: .acquiringAndReleasing).newValue }
}
