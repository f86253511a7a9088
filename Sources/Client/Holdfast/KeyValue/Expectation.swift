/// The state that a key must have for ``HoldfastClient/compareAndSet(_:expected:to:lease:id:)`` to change it.
public enum Expectation: Hashable, Sendable {
    /// The key does not exist.
    case missing
    /// The key was last changed at this revision.
    case revision(Revision)
    /// The key has this value.
    case value(Value)
}

/// The result of ``HoldfastClient/compareAndSet(_:expected:to:lease:id:)``.
public enum CompareAndSetOutcome: Hashable, Sendable {
    /// The key was changed, at this revision.
    case set(Revision)
    /// The key was not as expected, and nothing was changed. This is its current state; nil if it does not exist.
    case otherwise(KeyValue?)
}
