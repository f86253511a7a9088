/// An earlier copy of a member's data directory, which replaces the current contents.
public struct EarlierDisk: Hashable, Sendable {
    public let contents: DirectoryContents

    public init(_ contents: DirectoryContents) { self.contents = contents }

    /// Returns the files to restore while the others stay; nil for the whole directory.
    ///
    /// The last segment can be restored alone only if it is still the last one and starts where the previous segment ends.
    ///
    /// - Parameter now: the current contents of the directory.
    public func files(whole: Bool, in now: DirectoryContents) -> [String]? {
        guard !whole, let last = contents.segments.last, contents.segments == now.segments,
            contents.snapshots == now.snapshots
        else { return nil }
        return [last]
    }
}
