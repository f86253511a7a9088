/// What one run of `setup` is asked to do.
package struct SetupOptions: Sendable {
    /// The site of ``members``, and the one that is recovered or rebuilt; empty for the first.
    package var site = ""
    package var members: [PlannedMember] = []
    package var removing: [String] = []
    package var balancer: Balancer
    package var days: Int64?
    package var isInPlace = false
    package var hasPlainBackups = false
    /// Accepts folders that are newer than `authority`. ``members`` is then the whole list.
    package var recovers = false
    /// Lets the present members found a new, empty cluster.
    package var rebuilds = false
    /// The step of a replacement of the CAs.
    package var replacementStep: Int?

    package init(_ balancer: Balancer) { self.balancer = balancer }
}
