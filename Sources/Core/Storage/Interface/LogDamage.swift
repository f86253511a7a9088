public import Raft

/// A part of the log where records are lost, from a flipped bit to a missing file.
public struct LogDamage: Hashable, Sendable {
    public var file: FileName
    /// The offset of the first unreadable record, in bytes.
    public var offset: Int
    /// The first entry that may be among the lost ones.
    public var firstLostIndex: LogIndex

    public init(file: FileName, offset: Int, firstLostIndex: LogIndex) {
        self.file = file
        self.offset = offset
        self.firstLostIndex = firstLostIndex
    }
}
