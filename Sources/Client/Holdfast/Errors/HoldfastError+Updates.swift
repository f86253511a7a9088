extension HoldfastError {
    /// Whether a method `Update` has failed because the cluster is below feature level 7, or its member of an earlier release.
    package var lacksUpdates: Bool { code == .unsupported || lacksFeatureLevel }
}
