/// A way to corrupt a file of a stopped member. The order matters, because a removed file may stay missing in later cases.
public enum FileCorruption: String, Hashable, Sendable, CaseIterable {
    /// Flips one bit.
    case flip
    /// Fills a page with zeros.
    case zero
    /// Removes the end of the file.
    case truncate
    /// Replaces the file with an earlier copy.
    case stale
    /// Removes the file.
    case missing
}
