public import MVCC

/// The decision of a registry.
@usableFromInline
package enum RegistryDecision<Output> {
    case rejected(RegistryError)
    /// These changes and this result. All changes are made at one revision, and no two of them affect the same key.
    case done([MVCC.Operation], Output)

    @inlinable
    package consuming func map<Other>(_ transform: (Output) -> Other) -> RegistryDecision<Other> {
        switch consume self {
        case .rejected(let error): .rejected(error)
        case .done(let changes, let output): .done(changes, transform(output))
        }
    }
}
