/// The guarantees of a store with revisions.
public enum StoreRule: String, Hashable, Sendable, CaseIterable {
    /// Every response is correct at its revision, and the revisions match real time: the store is linearizable.
    case linearizable = "K1"
    /// Each write creates exactly one revision, and nothing else creates any.
    case revisions = "K2"
    /// A serializable or historical read is correct at its revision, and revisions never decrease within a session.
    case staleReads = "K3"
    /// Acknowledged writes are durable.
    case durable = "K4"
    /// Rejected operations had no effect, and operations with an unknown outcome took effect at most once.
    case rejections = "K5"
    /// Reads of compacted revisions are rejected, and all others are not.
    case compaction = "K7"
}
