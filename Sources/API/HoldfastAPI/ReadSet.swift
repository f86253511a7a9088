/// A transaction that compares every key that its client has read. `--max-txn-ops` would limit it to 128 of them.
public enum ReadSet {
    /// With this metadata and the value 1, the comparisons of a transaction do not count for `--max-txn-ops`.
    public static let field = "holdfast-read-set"
    /// The limit for them instead.
    public static let comparisonsMax = 16_384
}
