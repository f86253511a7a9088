/// Marks a write that adds items to queues under newly generated IDs. Its retry may then have other such IDs.
package enum NewItems {
    /// The name of the metadata, whose value is 1.
    package static let field = "holdfast-new-items"
}
