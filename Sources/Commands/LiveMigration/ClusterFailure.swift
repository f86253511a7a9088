package import Holdfast

/// Why a call of ``EtcdSource`` or ``HoldfastTarget`` has failed.
package enum ClusterFailure: Error {
    case source(HoldfastError)
    case target(HoldfastError)
    /// The source has responded with something that cannot be migrated, or not in time. The text is for users.
    case unusable(String)
}
