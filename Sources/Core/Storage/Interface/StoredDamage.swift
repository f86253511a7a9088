/// A position in a stored file that was durable and can no longer be read.
public struct StoredDamage: Hashable, Sendable {
    public var file: FileName
    /// The offset of the first unreadable record or piece, in bytes.
    public var offset: Int

    public init(file: FileName, offset: Int) {
        self.file = file
        self.offset = offset
    }
}
