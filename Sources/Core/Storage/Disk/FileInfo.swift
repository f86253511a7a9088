/// A file of the data directory, from a listing.
public struct FileInfo: Hashable, Sendable {
    public var name: FileName
    /// The file's length in bytes.
    public var bytes: Int

    public init(name: FileName, bytes: Int) {
        self.name = name
        self.bytes = bytes
    }
}
