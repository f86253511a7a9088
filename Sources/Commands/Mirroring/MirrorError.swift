/// Why a mirror cannot go on, for the operator.
package struct MirrorError: Error, CustomStringConvertible {
    package let description: String

    init(_ description: String) { self.description = description }

    static let outdatedUsers = MirrorError(
        "the mirror has the first site's users and cannot keep them up to date, because \(lacksRoot). A takeover would enable outdated permissions"
    )

    static let lacksRoot = "the user of the first site lacks the role root"

    static let partOfOtherCluster = MirrorError(
        "the second site has an incomplete copy of another cluster, or of the first site before a restore: delete it with `holdfast mirror drop`, and start again"
    )

    static let sourceDiffers = MirrorError(
        "the first site does not continue the copy: it was rebuilt, restored or set back, or is another cluster. The mirror may be the only copy of the earlier data. To keep that, run `holdfast mirror takeover`; only if it is not needed, `holdfast mirror drop`"
    )
}
