/// The encoding of a store. Integers are varints unless stated otherwise. Lengths are in bytes.
///
///     format (1 byte) · revision · users' floor + 1 · system's floor + 1
///     the items of the users' keyspace · endOfKeyspace
///     those of the system keyspace · endOfKeyspace
///     CRC-32C of everything before (4 bytes, big-endian)
public enum SnapshotFormat: UInt8, Sendable {
    /// The versions that reads at the floor or later can see, in order of keys and versions. The bytes depend only on the state.
    ///
    ///     key:       length · bytes                               each is followed by at least one version or tombstone
    ///     version:   created · modified · order · version · lease · length · value
    ///     tombstone: modified · order
    case byKey = 1

    /// The chunks as they are in memory, and then the newest version of each key. Only for a view that is swept.
    /// The bytes depend on the IDs of the versions, so they differ between members.
    ///
    ///     chunk:     number · slots (8 bytes) · length · versions       in ascending order, each followed by its long values
    ///     longValue: length · bytes
    ///     newest:    ID of a version or tombstone · length · key       in order of keys
    ///
    /// The keys are repeated at the end, so that the work of a decoder is proportional to the bytes that it gets.
    case chunks = 2

    enum Item: UInt8 {
        case key = 1
        case version = 2
        case tombstone = 3
        case endOfKeyspace = 4
        case chunk = 5
        case longValue = 6
        case newest = 7
    }

    /// The largest revision or version that a decoder accepts. It is far enough below the maximum of Int64 that later increments cannot overflow.
    static let numberMax: Int64 = 1 << 62

    /// Maximum length of a key or value that a decoder accepts. Writes have the same limit.
    static let lengthMax = UInt64(StoreLimits.replicated.keyAndValueBytesMax)
}
