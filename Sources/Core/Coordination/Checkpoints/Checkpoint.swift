/// Makes all members compute a hash of their state at the index of this entry.
public struct Checkpoint: Hashable, Sendable {
    /// Counts the checkpoints of one leader. It selects the shard of leases and client requests to read.
    public var round: UInt64
    /// The first key to read; empty for the start of the store.
    public var key: [UInt8]
    /// How many bytes of keys and values to read. With 0, members compare only the hash of what the entries did, which costs nothing.
    public var bytes: UInt64

    public init(round: UInt64, key: [UInt8] = [], bytes: UInt64 = 0) {
        self.round = round
        self.key = key
        self.bytes = bytes
    }

    /// The maximum that a member reads for one checkpoint.
    public static let bytesMax: UInt64 = 1 << 30
}
