// The limits and special values of fields that both members and clients use.

extension ListedRevision {
    /// The maximum number of keys in each of the two lists.
    public static let keysMax = 5
}

extension ListedLockEntry {
    /// The mode of a key below the name of an etcd lock that is not in its queue. etcd's clients wait for it nevertheless.
    public static let otherKey = "other key"
}

extension Remedy {
    package init(_ purpose: String, _ command: String) {
        self.init()
        self.purpose = purpose
        self.command = command
    }
}

extension ReportLoadsRequest {
    /// The maximum number of partitions in one request.
    public static let loadsMax = 512
}

extension PartitionLoadMessage {
    public static let keysMax = 16

    /// A load in thousandths. Negative numbers and NaN are 0.
    public static func milli(_ load: Double) -> UInt64 { load > 0 ? UInt64(min(load * 1_000, 0x1p63).rounded()) : 0 }
}
