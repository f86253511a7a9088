/// One run of a member: one process with one data directory.
public struct MemberIncarnation: Hashable, Sendable {
    /// A random number that the data directory got when it was created.
    public var storeID: UInt64
    /// How many times the directory has been started, including this time. The number is durable before the process takes part.
    public var number: UInt64
    /// A random number of the process. It distinguishes processes that were started from copies of one directory.
    public var nonce: UInt64

    public init(storeID: UInt64, number: UInt64, nonce: UInt64) {
        self.storeID = storeID
        self.number = number
        self.nonce = nonce
    }

    /// Identifies the incarnation in the log. Later incarnations with one data directory have higher numbers,
    /// and those with another directory have different ones.
    ///
    /// The directory matters, because a member that lost its disk before anything about it was recorded starts counting again,
    /// while entries that it proposed are in the log.
    public var id: UInt64 { number << 32 | storeID & 0xffff_ffff }

    /// Whether a member can have the incarnation `other` after this one: with the same data directory,
    /// and in the same process or one that was started later.
    public func mayBecome(_ other: MemberIncarnation) -> Bool {
        storeID == other.storeID && (number < other.number || self == other)
    }
}
