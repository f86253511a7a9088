public import Storage

/// Silent damage to a disk: for the trace, and for the oracle that tracks which data is intact.
public struct DiskDamage: Hashable, Sendable, CustomStringConvertible {
    public enum Kind: String, CaseIterable, Hashable, Sendable {
        case bitFlipped = "flipped a bit of"
        case sectorZeroed = "zeroed a sector of"
        /// A sector contains its previous contents instead of the latest ones.
        case sectorStale = "put back an older sector of"
        /// Valid contents were written to the wrong place; the right place keeps its previous contents.
        case sectorMisdirected = "misdirected a sector of"
        /// The same for several consecutive sectors.
        case batchMisdirected = "misdirected a batch of"
        case truncated = "cut off the end of"
        case garbageAppended = "put garbage behind"
        case removed = "removed"
        /// Two names have the same contents.
        case copied = "copied"
        /// A file has the name of another one, whose contents are lost.
        case renamed = "renamed"
    }

    public var kind: Kind
    public var file: FileName
    /// The offset in the file, in bytes.
    public var offset: Int
    /// Number of bytes that are wrong or missing.
    public var count: Int
    /// Where misdirected bytes are now, or the new name of a copied or renamed file.
    public var target: FileName?
    public var targetOffset: Int

    public init(
        _ kind: Kind, _ file: FileName, at offset: Int = 0, count: Int, to target: FileName? = nil,
        targetOffset: Int = 0
    ) {
        self.kind = kind
        self.file = file
        self.offset = offset
        self.count = count
        self.target = target
        self.targetOffset = targetOffset
    }

    public var description: String {
        let place = "\(kind.rawValue) \(file)+\(offset), \(count) B"
        return target.map { "\(place), to \($0)+\(targetOffset)" } ?? place
    }
}

/// Which bytes damage may hit.
public enum DamageAim: Hashable, Sendable {
    /// Any byte of a file.
    case anywhere
    /// Written bytes only: no sector of zeros, and nothing after the last byte of a sector that is not zero.
    case written
}
