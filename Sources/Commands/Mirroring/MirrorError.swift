internal import HoldfastAPI

/// Why a mirror cannot go on, for the operator.
package struct MirrorError: Error, CustomStringConvertible {
    package let description: String

    init(_ description: String) { self.description = description }

    static let outdatedUsers = MirrorError(
        "the mirror has the first site's users and cannot keep them up to date, because \(lacksRoot). A takeover would enable outdated permissions"
    )

    static let lacksRoot = "the user of the first site lacks the role root"

    private static let partOfOtherCluster = MirrorError(
        "the second site has an incomplete copy of another cluster, or of the first site before a restore: delete it with `holdfast mirror drop`, and start again"
    )

    private static let onlyCopy =
        "The mirror may be the only copy of the earlier data. To keep that, run `holdfast mirror takeover`; only if it is not needed, `holdfast mirror drop`"

    static let sourceWasRebuilt = MirrorError(
        "the first site was rebuilt, or is another cluster: its data does not continue that of its mirror. \(onlyCopy)"
    )

    static let sourceWentBack = MirrorError(
        "the first site has gone back to an earlier state than its mirror has seen: it has lost data. \(onlyCopy)"
    )

    /// For a first site with another ID than that from which the copy is.
    static func otherSource(than copy: MigrationResponse) -> MirrorError {
        guard copy.revision > 0 else { return partOfOtherCluster }
        guard copy.sourceHistory == 0 else { return sourceWasRebuilt }
        return MirrorError(
            "the first site is another cluster. The copy is from etcd or an old release, so nothing shows whether its data was moved there. \(onlyCopy)"
        )
    }
}
