/// How an unhealthy member redirects a client to the other members.
package enum Failover {
    /// Metadata with the value 1: the client has other endpoints, so an unhealthy member rejects the call at once with
    /// `UNAVAILABLE`.
    package static let field = "holdfast-failover"
    /// The beginnings of the messages of those errors. The cause follows.
    package static let unablePrefix = "holdfast: this member cannot serve now: "
    package static let slowPrefix = "holdfast: this member is slow: "
    /// The error of a write at a member without disk space, with or without that metadata.
    package static let diskFull = "holdfast: no space left on this member's disk"
}
