extension HoldfastError {
    /// Whether an `Update` method has failed because the cluster is below feature level 7, or the member runs an
    /// earlier release.
    package var lacksUpdates: Bool { code == .unsupported || lacksFeatureLevel }
}
